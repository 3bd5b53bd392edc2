import type { Cancel, Clock } from './clock.js';
import type { ProtocolCore } from './core/protocol-core.js';
import { sharedWakeMs } from './core/shared-wake.js';

export interface DriverOptions<Input, Effect> {
  readonly core: ProtocolCore<Input, Effect>;
  readonly clock: Clock;
  /** The input that tells the core that its deadline is reached. */
  readonly tick: Input;
  /** Executes one effect. Must not call the core and must not block. */
  readonly execute: (effect: Effect) => void;
  /** Called after each turn, when all its effects are executed. */
  readonly afterTurn?: () => void;
  /**
   * Let timers fire a little late, so that the cores of one process wake together. The delay is at
   * most an eighth of the remaining time, and at most 64 ms. This saves CPU: with a hundred
   * protocol cores in a process, waking up is half of their cost. Default false.
   */
  readonly areWakesShared?: boolean;
  /**
   * Called if the core or `execute` has thrown an error, which is a defect. The driver has already
   * stopped.
   */
  readonly onFault: (error: unknown) => void;
}

/**
 * Runs one core: collects the inputs of a turn of the event loop, passes them to the core, executes
 * the effects in order, and keeps one timer for the core's next deadline.
 *
 * @remarks After the process was suspended, the waiting inputs are handled before the overdue tick.
 * Otherwise a member that slept would declare its peers dead, although their messages have already
 * arrived.
 */
export class Driver<Input, Effect> {
  readonly #options: DriverOptions<Input, Effect>;
  #queue: Input[] = [];
  #isDrainScheduled = false;
  #isDraining = false;
  #isStopped = false;
  #armedForMs: number | undefined;
  #cancelTimer: Cancel | undefined;
  /**
   * The callback for the end of a turn. It is created once and reused, since it is passed to the
   * clock in every turn.
   */
  readonly #onTurnEnd = (): void => {
    this.#isDrainScheduled = false;
    this.#drain();
  };
  readonly #onTimer = (): void => {
    this.#cancelTimer = undefined;
    this.#scheduleDrain();
  };

  constructor(options: DriverOptions<Input, Effect>) {
    this.#options = options;
    this.#arm();
  }

  /** Queues an input. It is handled at the end of this turn of the event loop. */
  input(input: Input): void {
    if (this.#isStopped) return;
    this.#queue.push(input);
    this.#scheduleDrain();
  }

  /**
   * Handles the queued inputs at once, for a caller that needs the result in this turn of the event
   * loop. Has no effect while effects are being executed; the queued inputs are then handled in the
   * next turn.
   */
  settle(): void {
    if (!this.#isDraining) this.#drain();
  }

  /** Drops queued inputs and never calls the core again. */
  stop(): void {
    this.#isStopped = true;
    this.#queue = [];
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
  }

  #scheduleDrain(): void {
    if (this.#isDrainScheduled) return;
    this.#isDrainScheduled = true;
    this.#options.clock.defer(this.#onTurnEnd);
  }

  #drain(): void {
    if (this.#isStopped) return;
    this.#isDraining = true;
    try {
      this.#runTurn();
      if (!this.#isStopped) this.#arm();
    } catch (error) {
      this.stop();
      this.#options.onFault(error);
    } finally {
      this.#isDraining = false;
    }
  }

  #runTurn(): void {
    const { core, clock, tick, afterTurn } = this.#options;
    const nowMs = clock.nowMs();
    const inputs = this.#queue;
    this.#queue = [];
    for (const input of inputs) {
      this.#execute(core.step(input, nowMs));
      // If an effect has stopped the driver, do not call the core again.
      if (this.#isStopped) return;
    }
    const deadlineMs = core.nextDeadlineMs();
    if (deadlineMs !== undefined && deadlineMs <= nowMs) this.#execute(core.step(tick, nowMs));
    if (this.#isStopped) return;
    if (core.flush !== undefined) this.#execute(core.flush(nowMs));
    if (!this.#isStopped) afterTurn?.();
  }

  #execute(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (this.#isStopped) return;
      this.#options.execute(effect);
    }
  }

  #arm(): void {
    const deadlineMs = this.#options.core.nextDeadlineMs();
    if (deadlineMs === this.#armedForMs && this.#cancelTimer !== undefined) return;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#armedForMs = deadlineMs;
    if (deadlineMs === undefined) return;
    const { clock, areWakesShared = false } = this.#options;
    const wakeMs = areWakesShared ? sharedWakeMs(deadlineMs, clock.nowMs()) : deadlineMs;
    this.#cancelTimer = clock.schedule(wakeMs, this.#onTimer);
  }
}

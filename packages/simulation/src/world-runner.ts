import type { Interception } from './node-apis/interception.js';
import { inTick, nextTurn } from './node-apis/real-turns.js';
import type { Programs } from './programs/programs.js';
import type { RealWork } from './real-work.js';
import { SimulationError } from './simulation-error.js';
import { watchUncaught } from './uncaught-watch.js';
import type { VirtualClock } from './virtual-clock.js';
import { requireInstant, requirePromise, requireWait } from './world-checks.js';
import type { WorldGuards } from './world-guards.js';
import type { WorldVerdict } from './world-verdict.js';

/** A subclass of `World` or a spy may replace these methods, so they call each other through the world. */
type RunMethods = Pick<WorldRunner<never>, 'run' | 'runAsync' | 'runUntilAsync' | 'settle'>;

interface WorldRunnerParts<Subject> {
  /** The world, which is also the argument of the checkers. */
  readonly subject: Subject & RunMethods;
  readonly clock: VirtualClock;
  readonly guards: WorldGuards;
  readonly verdict: WorldVerdict<Subject>;
  readonly realWork: RealWork;
  readonly interception: Interception | undefined;
  readonly programs: Programs | undefined;
  readonly where: () => string;
}

/** Runs the events of a world. The methods of `World` with the same names state the contracts. */
export class WorldRunner<Subject> {
  readonly #parts: WorldRunnerParts<Subject>;
  readonly #runNext = (): void => void this.#parts.clock.runNext();

  constructor(parts: WorldRunnerParts<Subject>) {
    this.#parts = parts;
  }

  run(untilMs: number): void {
    const { clock, guards, verdict } = this.#parts;
    guards.allowSynchronous('run');
    requireInstant(untilMs, clock.nowMs());
    while (this.#isDue(untilMs)) this.#step();
    clock.moveTo(untilMs);
    verdict.throwFailure();
  }

  runUntil(predicate: () => boolean, withinMs: number): boolean {
    const { clock, guards, verdict } = this.#parts;
    guards.allowSynchronous('runUntil');
    requireWait(predicate, withinMs);
    const untilMs = clock.nowMs() + withinMs;
    while (!verdict.holds(predicate)) {
      if (!this.#isDue(untilMs)) {
        if (untilMs < Number.POSITIVE_INFINITY) this.#parts.subject.run(untilMs);
        return verdict.holds(predicate);
      }
      this.#step();
    }
    return true;
  }

  async runAsync(untilMs: number): Promise<void> {
    const { clock, verdict } = this.#parts;
    requireInstant(untilMs, clock.nowMs());
    await this.#parts.subject.settle();
    while (this.#isDue(untilMs)) await this.#stepAndSettle();
    clock.moveTo(untilMs);
    verdict.throwFailure();
  }

  async runUntilAsync(predicate: () => boolean, withinMs: number): Promise<boolean> {
    const { clock, verdict } = this.#parts;
    requireWait(predicate, withinMs);
    const untilMs = clock.nowMs() + withinMs;
    await this.#parts.subject.settle();
    while (!verdict.holds(predicate)) {
      if (!this.#isDue(untilMs)) {
        // Another caller may have moved the time further during the `await`.
        const endMs = Math.max(untilMs, clock.nowMs());
        if (endMs < Number.POSITIVE_INFINITY) await this.#parts.subject.runAsync(endMs);
        return verdict.holds(predicate);
      }
      await this.#stepAndSettle();
    }
    return true;
  }

  async complete<T>(promise: Promise<T>, withinMs: number): Promise<T> {
    const { verdict } = this.#parts;
    requirePromise(promise);
    let isSettled = false;
    const note = (): void => {
      isSettled = true;
    };
    promise.then(note, note);
    const isDone = await this.#parts.subject.runUntilAsync(() => isSettled, withinMs);
    if (!isDone)
      throw verdict.error('PROMISE_STUCK', `not settled after ${withinMs} ms`, undefined);
    return await promise;
  }

  async settle(): Promise<void> {
    const { clock, guards, verdict, realWork, interception, programs, where } = this.#parts;
    const unwatch = watchUncaught(where);
    try {
      guards.runPromises();
      // Node empties its microtask queue before it runs an immediate.
      await (interception?.turns.finish() ?? nextTurn());
      if (realWork.isWaiting) await realWork.finish();
      programs?.endIdle(clock);
    } finally {
      unwatch();
    }
    verdict.throwFailure();
  }

  #isDue(untilMs: number): boolean {
    this.#parts.verdict.throwFailure();
    const nextMs = this.#parts.clock.nextEventMs();
    return nextMs !== undefined && nextMs <= untilMs;
  }

  #stepAndSettle(): Promise<void> {
    if (this.#parts.interception !== undefined)
      return inTick(() => this.#step()).then(() => this.#parts.subject.settle());
    this.#step();
    return this.#parts.subject.settle();
  }

  #step(): void {
    const { subject, guards, verdict } = this.#parts;
    try {
      guards.run(this.#runNext);
    } catch (error) {
      const isLivelock = error instanceof SimulationError && error.code === 'LIVELOCK';
      verdict.fail(isLivelock ? 'LIVELOCK' : 'NODE_FAULT', 'an event threw', error);
    }
    verdict.runCheckers(subject);
    verdict.throwFailure();
  }
}

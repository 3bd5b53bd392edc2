import type { CommandProcess, ProcessSignal } from '@konsul/runtime/command-line';

/** Catches signals while the agent starts, and holds them until it can handle them. */
export class HeldSignals {
  readonly #host: Pick<CommandProcess, 'onSignal'>;
  readonly #held: ProcessSignal[] = [];
  readonly #cancels: (() => void)[] = [];
  #listener = (signal: ProcessSignal): void => void this.#held.push(signal);

  constructor(host: Pick<CommandProcess, 'onSignal'>) {
    this.#host = host;
  }

  /** Begins to catch these signals. */
  catch(only: readonly ProcessSignal[]): void {
    const options = { only, isDaemon: true };
    this.#cancels.push(this.#host.onSignal((signal) => this.#listener(signal), options));
  }

  /** Passes the held signals to `listener` at once, and later ones as they arrive. */
  deliverTo(listener: (signal: ProcessSignal) => void): void {
    this.#listener = listener;
    for (const signal of this.#held.splice(0)) listener(signal);
  }

  /** Gives all signals their default effect back. */
  close(): void {
    for (const cancel of this.#cancels.splice(0)) cancel();
  }
}

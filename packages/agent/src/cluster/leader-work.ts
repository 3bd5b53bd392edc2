import { createRepeater, type Repeater, type RepeaterOptions } from './repeater.js';

export interface LeaderWorkOptions extends Omit<RepeaterOptions, 'onError'> {
  /** Called when the task fails while this server leads. */
  readonly onError: (error: unknown) => void;
}

/** Runs a task again and again while this server leads. */
export class LeaderWork {
  readonly #repeater: Repeater;
  #isLeading = false;

  constructor(options: LeaderWorkOptions) {
    this.#repeater = createRepeater({
      ...options,
      task: async () => {
        if (this.#isLeading) await options.task();
      },
      onError: (error) => {
        // Ignore errors after the leadership is lost: the work is then expected to fail, and the
        // next leader does it.
        if (this.#isLeading) options.onError(error);
      },
    });
  }

  /** Whether this server leads. A long task should stop when this turns false. */
  get isLeading(): boolean {
    return this.#isLeading;
  }

  /** Called when this server becomes the leader. */
  begin(): void {
    this.#isLeading = true;
    this.#repeater.trigger();
  }

  /** Called when this server is no longer the leader. */
  end(): void {
    this.#isLeading = false;
  }

  /** Runs the task soon, if this server leads. */
  trigger(): void {
    if (this.#isLeading) this.#repeater.trigger();
  }

  stop(): void {
    this.end();
    this.#repeater.stop();
  }
}

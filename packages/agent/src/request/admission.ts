/**
 * Tracks whether the servers accept calls from this agent. They refuse calls while the agent lacks
 * a certificate that they require. In that state a call waits briefly, and then fails with the
 * reason.
 */
export class Admission {
  readonly #listeners = new Set<() => void>();
  #objection: string | undefined;

  /** The reason why calls cannot be sent at the moment. Undefined if they can. */
  get objection(): string | undefined {
    return this.#objection;
  }

  grant(): void {
    this.#set(undefined);
  }

  deny(objection: string): void {
    this.#set(objection);
  }

  /**
   * Calls back when calls can be sent again, and when they no longer can.
   *
   * @returns a function that removes the listener.
   */
  readonly onChanged = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  #set(objection: string | undefined): void {
    const isOther = (objection === undefined) !== (this.#objection === undefined);
    this.#objection = objection;
    if (isOther) for (const listener of [...this.#listeners]) listener();
  }
}

interface Waiting<Outcome> {
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Gives callers a promise for each command that they send to a core (a protocol's state machine).
 * Each command has an id, which the core reports when the command has ended. `Outcome` is the
 * result of a successful command.
 */
export class PendingCommands<Outcome> {
  readonly #waiting = new Map<number, Waiting<Outcome>>();
  #idNext = 1;

  /**
   * Runs one command.
   *
   * @param send - passes the command with its id to the core. If it throws, the promise rejects
   * with the error.
   * @param onSuccess - called synchronously when the command succeeds. Use it for work that cannot
   * wait until the promise's callbacks run.
   */
  run(send: (commandId: number) => void, onSuccess?: (outcome: Outcome) => void): Promise<Outcome> {
    const commandId = this.#idNext;
    this.#idNext += 1;
    return new Promise((resolve, reject) => {
      const succeed = (outcome: Outcome): void => {
        onSuccess?.(outcome);
        resolve(outcome);
      };
      this.#waiting.set(commandId, { resolve: succeed, reject });
      try {
        send(commandId);
      } catch (error) {
        this.#waiting.delete(commandId);
        throw error;
      }
    });
  }

  /**
   * Settles a command: an `Error` rejects its promise, any other value resolves it. Unknown ids are
   * ignored.
   */
  complete(commandId: number, result: Outcome | Error): void {
    const waiting = this.#waiting.get(commandId);
    this.#waiting.delete(commandId);
    if (result instanceof Error) waiting?.reject(result);
    else waiting?.resolve(result);
  }

  /** Rejects all pending commands. */
  abort(error: Error): void {
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const { reject } of waiting) reject(error);
  }
}

import { type Clock, turnsOf } from '@konsul/runtime/internal';
import { RaftError, reasonOf } from '../errors.js';
import { type Call, openCall } from './call.js';
import type { StateMachine } from './state-machine.js';

/** Lets a state machine test whether it could restore a backup, while the node keeps working. */
export class BackupCheck {
  readonly #stateMachine: StateMachine<unknown>;
  readonly #clock: Clock;
  #call: Call<void> | undefined;
  /** Settles when the state machine has stopped reading. Never rejects. */
  #reading: Promise<void> = Promise.resolve();

  constructor(stateMachine: StateMachine<unknown>, clock: Clock) {
    this.#stateMachine = stateMachine;
    this.#clock = clock;
  }

  /**
   * Resolves when the state machine could restore these chunks.
   *
   * @throws RaftError REFUSED with the reason `unreadable` when it could not; the error given to
   * `end` when that was called first.
   */
  run(chunks: readonly Uint8Array[]): Promise<void> {
    const call = openCall<void>(undefined);
    this.#call = call;
    const before = this.#reading;
    this.#reading = this.#read(chunks)
      .then(call.resolve, (cause: unknown) => call.reject(unreadable(cause)))
      .then(() => before);
    return call.promise;
  }

  /** Ends the check: the caller of `run` gets this error. */
  end(error: RaftError): void {
    this.#call?.reject(error);
  }

  /** Resolves when the state machine has stopped reading. */
  settled(): Promise<void> {
    return this.#reading;
  }

  async #read(chunks: readonly Uint8Array[]): Promise<void> {
    await this.#stateMachine.checkBackup?.(this.#unhurried(chunks));
  }

  /**
   * Yields to the event loop before each chunk. A leader that blocks the loop sends no heartbeats
   * and loses its leadership.
   */
  async *#unhurried(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
    for (const chunk of chunks) {
      await turnsOf(this.#clock).next('background');
      yield chunk;
    }
  }
}

function unreadable(cause: unknown): RaftError {
  const message = `the state machine cannot read the backup: ${reasonOf(cause)}`;
  return new RaftError('REFUSED', message, { reason: 'unreadable', cause });
}

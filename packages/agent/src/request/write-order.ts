import type { PendingWrite } from './call-rule.js';
import { RequestError } from './request-error.js';

interface Line {
  /** The end of the last exclusive write; undefined once it has ended. */
  exclusive: Promise<void> | undefined;
  /** The end of all writes so far. */
  all: Promise<unknown> | undefined;
}

/**
 * Orders the writes of each name, as a fair lock of readers and writers would. An exclusive write
 * runs alone. The others run together, and at once unless an exclusive one came before them.
 */
export class WriteOrder {
  readonly #lines = new Map<string, Line>();

  run<Result>(
    name: string,
    isExclusive: boolean,
    write: (hasWaited: boolean) => Promise<Result>,
  ): Promise<Result> {
    const line = this.#lines.get(name) ?? { exclusive: undefined, all: undefined };
    const turn = isExclusive ? line.all : line.exclusive;
    const running = turn?.then(() => write(true)) ?? write(false);
    const release = (): void => {
      if (line.exclusive === ended) line.exclusive = undefined;
    };
    const ended: Promise<void> = running.then(release, release);
    const all: Promise<unknown> = Promise.all([line.all, ended]).then(() => {
      if (line.all === all) this.#lines.delete(name);
    });
    line.all = all;
    if (isExclusive) line.exclusive = ended;
    this.#lines.set(name, line);
    return running;
  }
}

/** Checks a write after a wait. @throws RequestError if its caller is gone or has lost a right. */
export function requireWanted({ call, checkAgain }: PendingWrite): void {
  if (call.signal?.aborted === true) throw new RequestError('CANCELLED', 'the caller gave up');
  checkAgain();
}

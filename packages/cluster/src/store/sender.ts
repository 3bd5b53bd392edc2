import type { Clock } from '@konsul/runtime';
import { STORE_VERSION } from '../core/group-kind.js';
import { ClusterError } from '../errors.js';
import type { Replica } from '../node/group/replica.js';
import type { WaitOptions } from '../wait-options.js';
import type { Answer, Operation } from './core/commands.js';
import type { Outcome } from './core/outcome.js';
import { OPERATION_BYTES_MAX } from './limits.js';
import type { LocalCopy } from './local-copy.js';

/** A command is applied in one turn of the event loop, so it ends at either of these. */
const BATCH_COUNT_MAX = 128;
const BATCH_LENGTH = 64 * 1024;

export interface Result {
  readonly outcome: Outcome;
  /** The revision of the operation. */
  readonly revision: number;
}

interface Batch {
  readonly texts: string[];
  length: number;
  readonly answer: Promise<Answer>;
}

export interface SenderParts {
  readonly replica: Replica;
  readonly copy: LocalCopy;
  readonly clock: Clock;
  readonly bytesMax: number;
}

/** Submits operations. Those of one turn of the event loop share a command, and so an entry of the log. */
export class Sender {
  readonly #parts: SenderParts;
  /** The open batch for each `timeoutMs`. */
  readonly #batches = new Map<number | undefined, Batch>();

  constructor(parts: SenderParts) {
    this.#parts = parts;
  }

  /**
   * Resolves once this member's copy holds the operation, too, unless that takes long.
   *
   * @throws ClusterError TOO_LARGE, and the errors of `submit`
   */
  async send(operation: Operation, { timeoutMs, signal }: WaitOptions = {}): Promise<Result> {
    const text = JSON.stringify(operation);
    if (3 * text.length > OPERATION_BYTES_MAX) checkSize(text);
    if (signal !== undefined) return resultOf(await this.#submit([text], { timeoutMs, signal }), 0);
    const batch = this.#batches.get(timeoutMs) ?? this.#open(timeoutMs);
    const place = batch.texts.push(text) - 1;
    batch.length += text.length;
    // A sweep or a claim is short, but may change hundreds of rows.
    const isHeavy = operation[0] === 'sweep' || operation[0] === 'work';
    if (isHeavy || batch.length >= BATCH_LENGTH || batch.texts.length >= BATCH_COUNT_MAX)
      this.#batches.delete(timeoutMs);
    return resultOf(await batch.answer, place);
  }

  #open(timeoutMs: number | undefined): Batch {
    const answer = new Promise<Answer>((resolve) => {
      this.#parts.clock.defer(() => {
        if (this.#batches.get(timeoutMs) === batch) this.#batches.delete(timeoutMs);
        resolve(this.#submit(batch.texts, { timeoutMs }));
      });
    });
    const batch: Batch = { texts: [], length: 0, answer };
    this.#batches.set(timeoutMs, batch);
    return batch;
  }

  async #submit(texts: readonly string[], options: WaitOptions): Promise<Answer> {
    const { replica, copy, bytesMax } = this.#parts;
    const text = `[[${STORE_VERSION},${bytesMax},${texts.join(',')}]]`;
    const command = { text, hasMarks: false, bytes: text.length };
    const answer = (await replica.submitEncoded(command, options)) as Answer;
    await copy.awaitOwnWrite(answer[0]);
    return answer;
  }
}

function resultOf(answer: Answer, place: number): Result {
  return { outcome: answer[place + 1] as Outcome, revision: answer[0] + place };
}

function checkSize(text: string): void {
  const bytes = Buffer.byteLength(text);
  if (bytes <= OPERATION_BYTES_MAX) return;
  const detail = `the transaction has ${bytes} bytes of JSON; the limit is ${OPERATION_BYTES_MAX}`;
  throw new ClusterError('TOO_LARGE', detail);
}

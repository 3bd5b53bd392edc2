import { ClusterError } from '../../errors.js';
import type { Submission } from '../../node/group/submitter.js';
import { abortedError } from '../../node/waiting.js';
import type { WriteLimits } from '../api/deadline.js';
import { OPERATION_BYTES_MAX } from '../api/limits.js';
import type { Operation } from '../core/commands.js';
import { decodeOutcome, encodeOperation, type OutcomeOf } from '../core/log-format.js';
import { type Admission, Batch, type BatchParts } from './batch.js';
import type { Fences } from './fences.js';
import { UnsettledKeys } from './unsettled-keys.js';

/** A command is applied in one turn of the event loop, so it ends at either of these. */
const BATCH_COUNT_MAX = 128;
const BATCH_LENGTH = 64 * 1024;

export interface Result<Type extends Operation['type'] = Operation['type']> {
  readonly outcome: OutcomeOf<Type>;
  /** The revision of the operation. */
  readonly revision: number;
}

/** An operation on its way. */
export interface Sending<Type extends Operation['type']> {
  readonly result: Promise<Result<Type>>;
  /** The next operation joins this batch for as long as it is open. */
  readonly batch: Pick<Batch, 'isOpen' | 'ended' | 'withdraw'>;
}

export interface SendOptions extends WriteLimits {
  /** Counts instead of this member's bound, for the whole command. The operation is sent alone. */
  readonly bytesMax?: number | undefined;
}

/** The way of a process's commands into the log. */
export interface CommandRoute extends BatchParts {
  /** False if the store is known to have no fences. */
  readonly hasFences: boolean;
  /**
   * Calls `send` as soon as a command may be submitted.
   *
   * @param operations - may lose those that the disks have no room for. Undefined if no bound counts.
   */
  admit(operations: Admission | undefined, send: () => void): void;
  /** @param bytesMax - counts instead of the member's bound. */
  submit(texts: readonly string[], bytesMax?: number): Submission;
}

/** Submits operations. Those of one turn of the event loop share a command, and so an entry of the log. */
export class Sender {
  readonly #route: CommandRoute;
  readonly #fences: Fences;
  readonly #unsettled = new UnsettledKeys();
  #batch: Batch | undefined;

  constructor(route: CommandRoute, fences: Fences) {
    this.#route = route;
    this.#fences = fences;
  }

  /**
   * Resolves once this member's replica holds the operation, too, unless that takes long. With the signal of
   * a lock or a job, the operation is fenced.
   *
   * @throws ClusterError TOO_LARGE, and the errors of `submit`
   */
  async send<Sent extends Operation>(
    operation: Sent,
    options: SendOptions = {},
  ): Promise<Result<Sent['type']>> {
    return this.begin(operation, options).result;
  }

  /** As `send`, but it throws at once if the operation is not taken. */
  begin<Sent extends Operation>(operation: Sent, options: SendOptions): Sending<Sent['type']> {
    const { signal, bytesMax } = options;
    if (signal?.aborted === true) throw abortedError(signal);
    const isFenced = this.#route.hasFences && operation.type !== 'sweep';
    const text = encodeOperation(operation, isFenced ? this.#fences.of(options) : undefined);
    if (3 * text.length > OPERATION_BYTES_MAX) checkSize(text);
    if (bytesMax !== undefined && this.#batch !== undefined) this.#batch.isOpen = false;
    const batch = this.#batch?.isOpen === true ? this.#batch : this.#open(bytesMax);
    const type: Sent['type'] = operation.type;
    const result = new Promise<Result<Sent['type']>>((resolve, reject) => {
      batch.add({
        operation,
        text,
        options,
        resolve: (encoded, revision) => {
          const outcome = decodeOutcome(type, encoded);
          if (outcome.refusal === 'not-held') this.#fences.noteRefusal(options);
          resolve({ outcome, revision });
        },
        reject,
      });
    });
    const isFull = batch.length >= BATCH_LENGTH || batch.count >= BATCH_COUNT_MAX;
    if (isFull || endsBatch(operation) || bytesMax !== undefined) batch.isOpen = false;
    return { result, batch };
  }

  #open(bytesMax: number | undefined): Batch {
    const route = this.#route;
    const batch = new Batch(route, this.#unsettled);
    const send = (): void => batch.send((texts) => route.submit(texts, bytesMax));
    route.clock.defer(() => {
      batch.isOpen = false;
      if (this.#batch === batch) this.#batch = undefined;
      batch.afterAbandoned(() => route.admit(bytesMax === undefined ? batch : undefined, send));
    });
    this.#batch = batch;
    return batch;
  }
}

/**
 * A sweep or a claim is short, but may change hundreds of rows. A repeated commit ends reservations, so a
 * write behind it could pass an earlier write of the same key that they have refused.
 */
function endsBatch(operation: Operation): boolean {
  const { type } = operation;
  if (type === 'commit') return operation.ticket > 0;
  return type === 'sweep' || type === 'work' || type === 'advance' || type === 'clear';
}

function checkSize(text: string): void {
  const bytes = Buffer.byteLength(text);
  if (bytes <= OPERATION_BYTES_MAX) return;
  const detail = `the transaction has ${bytes} bytes of JSON; the limit is ${OPERATION_BYTES_MAX}`;
  throw new ClusterError('TOO_LARGE', detail);
}

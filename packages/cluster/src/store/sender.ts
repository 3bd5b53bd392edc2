import type { Clock } from '@konsul/runtime';
import { ClusterError } from '../errors.js';
import type { Replica } from '../node/group/replica.js';
import type { Submission } from '../node/group/submitter.js';
import { abortedError } from '../node/waiting.js';
import type { WaitOptions } from '../wait-options.js';
import { Batch, type BatchParts } from './batch.js';
import type { Operation } from './core/commands.js';
import {
  decodeOutcome,
  encodeCommand,
  encodeOperation,
  type OutcomeOf,
} from './core/log-format.js';
import type { Fences } from './fences.js';
import { OPERATION_BYTES_MAX } from './limits.js';
import type { LocalCopy } from './local-copy.js';
import type { StoreVersion } from './store-version.js';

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
  readonly batch: Pick<Batch, 'isOpen' | 'ended'>;
}

export interface SendOptions extends WaitOptions {
  /** Counts instead of this member's bound, for the whole command. The operation is sent alone. */
  readonly bytesMax?: number | undefined;
}

export interface SenderParts {
  readonly replica: Replica;
  readonly copy: LocalCopy;
  readonly clock: Clock;
  readonly version: StoreVersion;
  readonly fences: Fences;
  /** Calls `send` when the voters' disks have room for the batch. */
  readonly admit: (batch: Batch, send: () => void) => void;
  readonly bytesMax: () => number;
}

/** Submits operations. Those of one turn of the event loop share a command, and so an entry of the log. */
export class Sender {
  readonly #parts: SenderParts;
  readonly #batchParts: BatchParts;
  #batch: Batch | undefined;

  constructor(parts: SenderParts) {
    const { replica, copy, clock } = parts;
    this.#parts = parts;
    this.#batchParts = {
      clock,
      problem: () => replica.problem,
      awaitCopy: (revision) => copy.awaitOwnWrite(revision),
    };
  }

  /**
   * Resolves once this member's copy holds the operation, too, unless that takes long. With the signal of
   * a lock, the operation is fenced.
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
    const { fences, copy } = this.#parts;
    if (signal?.aborted === true) throw abortedError(signal);
    const isFenced = copy.state.version > 1 && operation.type !== 'sweep';
    const text = encodeOperation(operation, isFenced ? fences.of(signal) : undefined);
    if (3 * text.length > OPERATION_BYTES_MAX) checkSize(text);
    if (bytesMax !== undefined && this.#batch !== undefined) this.#batch.isOpen = false;
    const batch = this.#batch?.isOpen === true ? this.#batch : this.#open(bytesMax);
    const type: Sent['type'] = operation.type;
    const result = new Promise<Result<Sent['type']>>((resolve, reject) => {
      batch.add({
        operation,
        text,
        options,
        resolve: (outcome, revision) =>
          resolve({ outcome: decodeOutcome(type, outcome), revision }),
        reject,
      });
    });
    const isFull = batch.length >= BATCH_LENGTH || batch.count >= BATCH_COUNT_MAX;
    if (isFull || endsBatch(operation) || bytesMax !== undefined) batch.isOpen = false;
    return { result, batch };
  }

  #open(bytesMax: number | undefined): Batch {
    const { clock, admit } = this.#parts;
    const batch = new Batch(this.#batchParts);
    const send = (): void => batch.send((texts) => this.#submit(texts, bytesMax));
    clock.defer(() => {
      batch.isOpen = false;
      if (this.#batch === batch) this.#batch = undefined;
      if (bytesMax === undefined) admit(batch, send);
      else send();
    });
    this.#batch = batch;
    return batch;
  }

  #submit(texts: readonly string[], bytesMax: number = this.#parts.bytesMax()): Submission {
    const { replica, version } = this.#parts;
    const text = `[${encodeCommand(version.ofCommands, bytesMax, texts)}]`;
    return replica.beginCommand({ text, hasMarks: false, bytes: text.length });
  }
}

/**
 * A sweep or a claim is short, but may change hundreds of rows. A repeated commit ends reservations, so a
 * write behind it could pass an earlier write of the same key that they have refused.
 */
function endsBatch(operation: Operation): boolean {
  const { type } = operation;
  return type === 'sweep' || type === 'work' || (type === 'commit' && operation.ticket > 0);
}

function checkSize(text: string): void {
  const bytes = Buffer.byteLength(text);
  if (bytes <= OPERATION_BYTES_MAX) return;
  const detail = `the transaction has ${bytes} bytes of JSON; the limit is ${OPERATION_BYTES_MAX}`;
  throw new ClusterError('TOO_LARGE', detail);
}

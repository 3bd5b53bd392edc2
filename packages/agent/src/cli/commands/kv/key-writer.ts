import { Buffer } from 'node:buffer';
import type * as api from '@konsul/client/api';
import type { OrUndefined } from '@konsul/client/fetch';
import { AgentError } from '../../../errors.js';
import type { CommandClient } from '../../http-client.js';
import { isGlobalKey } from './pair.js';

/** A change to one key. */
export interface KeyWrite {
  readonly key: string;
  /** The new value, or undefined to delete the key. */
  readonly value: Buffer | undefined;
  readonly flags?: api.Uint64;
  /** Write only if the key was last changed at this index; 0: only if the key does not exist. */
  readonly expectedIndex?: number;
}

/** The result of a change. */
export interface KeyOutcome {
  readonly key: string;
  /** Whether the change was made. False if its condition was not met. */
  readonly isDone: boolean;
}

const OPERATIONS_MAX = 128;
/** Maximum number of operations in a transaction of Consul's older releases. */
const OLD_OPERATIONS_MAX = 64;
/** Maximum size of the encoded keys and values in one request. The server's limit is 512 KiB. */
const BATCH_BYTES_MAX = 393_216;
/** The size of an operation without its key and value. */
const OPERATION_BYTES = 128;

/** Statuses of a server that does not support transactions. */
const UNKNOWN: readonly number[] = [404, 405];
/**
 * If a transaction fails with one of these statuses, its changes are sent one by one: the server
 * may accept some of them, or the individual errors show the cause.
 */
const REFUSED: readonly number[] = [400, 401, 403, 409, 413, 429];

/** Changes many keys. If the server supports transactions, many keys are changed by one request. */
export class KeyWriter {
  readonly #client: CommandClient;
  #hasTransactions = true;
  #operationsMax = OPERATIONS_MAX;
  #openCount = 0;

  constructor(client: CommandClient) {
    this.#client = client;
  }

  /**
   * The number of changes in a transaction that got no answer. Either all of them were applied, or
   * none.
   */
  get openCount(): number {
    return this.#openCount;
  }

  /** Makes the changes in order. @returns the keys whose condition was not met. */
  async write(writes: readonly KeyWrite[]): Promise<readonly string[]> {
    const missed: string[] = [];
    for await (const { key, isDone } of this.outcomes(writes)) if (!isDone) missed.push(key);
    return missed;
  }

  /**
   * Makes the changes like {@link write}, and yields the result of each in order. If this throws,
   * the error belongs to the first change whose result was not yielded.
   */
  async *outcomes(writes: readonly KeyWrite[]): AsyncGenerator<KeyOutcome> {
    let doneCount = 0;
    while (doneCount < writes.length) {
      const batch = batchFrom(writes, doneCount, this.#operationsMax);
      const areDone = batch.length > 1 && (await this.#writeTogether(batch));
      // Retry with a smaller batch: this server has a lower limit on operations per transaction.
      if (!areDone && batch.length > this.#operationsMax) continue;
      for (const write of batch) {
        yield { key: write.key, isDone: areDone || (await this.#writeOne(write)) };
      }
      doneCount += batch.length;
    }
  }

  /**
   * Sends changes as one transaction.
   * @returns true if all of them were made, false if none was because the server refused the
   * transaction or does not support transactions.
   */
  async #writeTogether(batch: readonly KeyWrite[]): Promise<boolean> {
    if (!this.#hasTransactions) return false;
    const body = batch.map((write) => ({ KV: operationOf(write) }));
    const accepts = [...UNKNOWN, ...REFUSED];
    this.#openCount = batch.length;
    try {
      const { status } = await this.#client.request('PUT /v1/txn', { body, accepts });
      this.#openCount = 0;
      if (UNKNOWN.includes(status)) this.#hasTransactions = false;
      if (status === 413) this.#operationsMax = OLD_OPERATIONS_MAX;
      return status === 200;
    } catch (error) {
      if (isNeverSent(error)) this.#openCount = 0;
      throw error;
    }
  }

  async #writeOne({ key, value, flags, expectedIndex }: KeyWrite): Promise<boolean> {
    const [params, cas] = [{ key }, expectedIndex];
    const isDone =
      value === undefined
        ? await this.#client.call('DELETE /v1/kv/*key', { params, query: { cas } })
        : await this.#client.call('PUT /v1/kv/*key', {
            params,
            query: { flags, cas },
            body: value,
          });
    if (isDone || expectedIndex !== undefined) return isDone;
    throw new AgentError('UNEXPECTED_RESPONSE', `"${key}" was not written`);
  }
}

/** A change as an operation of a transaction. */
export function operationOf({
  key,
  value,
  flags = 0,
  expectedIndex,
}: KeyWrite): OrUndefined<api.KvTxnOp> {
  const isConditional = expectedIndex !== undefined;
  const change = { Key: key, Index: expectedIndex } satisfies OrUndefined<Partial<api.KvTxnOp>>;
  if (value === undefined) return { Verb: isConditional ? 'delete-cas' : 'delete', ...change };
  return {
    Verb: isConditional ? 'cas' : 'set',
    ...change,
    Value: value.toString('base64'),
    Flags: flags,
  };
}

function isNeverSent(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof Error && 'code' in cause && cause.code === 'ECONNREFUSED';
}

/**
 * The changes for the next request, at least one. Global keys and other keys are never in the same
 * request.
 */
function batchFrom(
  writes: readonly KeyWrite[],
  start: number,
  countMax: number,
): readonly KeyWrite[] {
  const candidates = writes.slice(start, start + countMax);
  const isGlobal = candidates[0] !== undefined && isGlobalKey(candidates[0].key);
  let bytes = 0;
  const end = candidates.findIndex(({ key, value }, at) => {
    bytes += OPERATION_BYTES + Buffer.byteLength(key) + (value?.length ?? 0) * (4 / 3);
    return at > 0 && (bytes > BATCH_BYTES_MAX || isGlobalKey(key) !== isGlobal);
  });
  return end < 0 ? candidates : candidates.slice(0, end);
}

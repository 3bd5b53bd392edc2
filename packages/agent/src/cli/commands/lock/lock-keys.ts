import type { QueryOf } from '@konsul/client/fetch';
import { type ApiKvPair, pairsOf } from '../kv/pair.js';
import { type LockWorld, WRITE_TIMEOUT_MS } from './lock-session.js';

/** The longest time that a blocking query waits for a change. */
export const WAIT_MS = 30_000;
/**
 * Maximum time to wait for an answer to a blocking query. The agent may wait a sixteenth longer
 * than requested.
 */
const WAIT_TIMEOUT_MS: number = WAIT_MS + WAIT_MS / 16 + WRITE_TIMEOUT_MS;

/** The state of keys at one time. */
export interface KeysSeen {
  readonly pairs: readonly ApiKvPair[];
  /** The index to pass to the next blocking query. */
  readonly index: number;
}

/**
 * Reads and writes the keys of a lock. Reads are consistent by default, because a server that is behind
 * may not know the present holder.
 */
export class LockKeys {
  readonly #world: LockWorld;

  constructor(world: LockWorld) {
    this.#world = world;
  }

  /**
   * Reads a key, or all keys below it. With an index, first waits for a change after it, but at
   * most half a minute.
   */
  async read(
    key: string,
    {
      isTree = false,
      isConsistent = true,
      index,
    }: {
      readonly isTree?: boolean;
      readonly isConsistent?: boolean;
      readonly index?: number | string | undefined;
    } = {},
  ): Promise<KeysSeen> {
    const { client, signal } = this.#world;
    const response = await client.request('GET /v1/kv/*key', {
      params: { key },
      query: {
        consistent: isConsistent,
        recurse: isTree,
        ...(index === undefined ? {} : { index, wait: `${WAIT_MS}ms` }),
      },
      accepts: [404],
      timeoutMs: index === undefined ? WRITE_TIMEOUT_MS : WAIT_TIMEOUT_MS,
      signal,
    });
    return { pairs: pairsOf(response), index: response.index };
  }

  /** Writes a key under the conditions in `query`. @returns whether the conditions were met. */
  write(
    key: string,
    query: QueryOf<'PUT /v1/kv/*key'>,
    body: Uint8Array | string = '',
  ): Promise<boolean> {
    const options = { params: { key }, query, body, timeoutMs: WRITE_TIMEOUT_MS };
    return this.#world.client.call('PUT /v1/kv/*key', options);
  }

  delete(key: string, modifyIndex: number): Promise<boolean> {
    return this.#world.client.call('DELETE /v1/kv/*key', {
      params: { key },
      query: { cas: modifyIndex },
      timeoutMs: WRITE_TIMEOUT_MS,
    });
  }
}

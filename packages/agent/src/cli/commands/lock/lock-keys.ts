import { readJson } from '../../http-client.js';
import { JsonView } from '../../json-view.js';
import { type ApiKvPair, kvPath, readPair } from '../kv/pair.js';
import { type LockWorld, WRITE_TIMEOUT_MS } from './lock-session.js';

const WAIT_MS = 30_000;
/**
 * Maximum time to wait for an answer to a blocking query. The agent may wait a sixteenth longer
 * than requested.
 */
const WAIT_TIMEOUT_MS: number = WAIT_MS + WAIT_MS / 16 + WRITE_TIMEOUT_MS;

/** The state of keys at one time. */
export interface KeysSeen {
  readonly pairs: readonly ApiKvPair[];
  /** The index to pass to the next blocking query. */
  readonly index: string;
}

/**
 * Reads and writes the keys of a lock. All reads are consistent, because a server that is behind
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
    { isTree = false, index }: { readonly isTree?: boolean; readonly index?: string } = {},
  ): Promise<KeysSeen> {
    const { client, signal } = this.#world;
    const response = await client.sendUntyped({
      path: kvPath(key),
      query: {
        consistent: true,
        recurse: isTree ? true : undefined,
        ...(index === undefined ? {} : { index, wait: `${WAIT_MS}ms` }),
      },
      accepts: [404],
      timeoutMs: index === undefined ? WRITE_TIMEOUT_MS : WAIT_TIMEOUT_MS,
      signal,
    });
    const pairs = response.status === 404 ? [] : new JsonView(readJson(response)).items();
    return { pairs: pairs.map(readPair), index: String(response.headers['x-consul-index'] ?? '') };
  }

  /** Writes a key under the conditions in `query`. @returns whether the conditions were met. */
  async write(
    key: string,
    query: Readonly<Record<string, string>>,
    body: Uint8Array | string = '',
  ): Promise<boolean> {
    const response = await this.#world.client.sendUntyped({
      method: 'PUT',
      path: kvPath(key),
      query,
      body,
      timeoutMs: WRITE_TIMEOUT_MS,
    });
    return new JsonView(readJson(response)).isTrue();
  }

  async delete(key: string, modifyIndex: string): Promise<boolean> {
    const query = { cas: modifyIndex };
    const response = await this.#world.client.sendUntyped({
      method: 'DELETE',
      path: kvPath(key),
      query,
      timeoutMs: WRITE_TIMEOUT_MS,
    });
    return new JsonView(readJson(response)).isTrue();
  }
}

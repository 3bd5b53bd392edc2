import { createHash } from 'node:crypto';
import type { CommandClient } from '../../../http-client.js';
import { type KeyWrite, KeyWriter } from '../key-writer.js';
import { pairsOf } from '../pair.js';
import type { MirrorMemory } from './mirror-plan.js';

/** Prefix of the keys in which mirrors store their own data. They are never copied. */
export const STATUS_ROOT = 'konsul-mirror/';

/** The data that a mirror stores about its own work. */
export interface MirrorStatus extends MirrorMemory {
  readonly written: Map<string, string>;
}

/**
 * Stores in the target which values the mirror has written. This data is divided into up to 256
 * keys by a hash of the copied key, so that a change rewrites little and no key exceeds its size
 * limit.
 */
export class StatusStore {
  readonly #client: CommandClient;
  readonly #writer: KeyWriter;
  readonly #path: string;

  /** @param path - the prefix below which this mirror stores its status and hashes. */
  constructor(client: CommandClient, path: string) {
    this.#client = client;
    this.#writer = new KeyWriter(client);
    this.#path = path;
  }

  async load(): Promise<MirrorStatus> {
    const answer = await this.#client.request('GET /v1/kv/*key', {
      params: { key: `${this.#path}/` },
      query: { recurse: true },
      accepts: [404],
    });
    const written = new Map<string, string>();
    let index = 0;
    for (const { key, value } of pairsOf(answer)) {
      const content: Readonly<Record<string, unknown>> = JSON.parse(value.toString()) ?? {};
      if (key.endsWith('/status')) index = Number(content['Index']) || 0;
      else for (const [name, mark] of Object.entries(content)) written.set(name, String(mark));
    }
    return { index, written };
  }

  /** Saves the hashes of `keys`, which it looks up in `written`. */
  async saveMarks(keys: readonly string[], written: ReadonlyMap<string, string>): Promise<void> {
    const buckets = new Map(keys.map((key) => [bucketOf(key), {} as Record<string, string>]));
    if (buckets.size === 0) return;
    for (const [key, mark] of written) {
      const bucket = buckets.get(bucketOf(key));
      // Define the property instead of assigning it, since a key may be named `__proto__`.
      if (bucket !== undefined)
        Object.defineProperty(bucket, key, { value: mark, enumerable: true });
    }
    await this.#writer.write(
      [...buckets].map(([name, marks]) => this.#writeOf(`written/${name}`, marks)),
    );
  }

  async saveIndex(source: string, index: number): Promise<void> {
    await this.#writer.write([this.#writeOf('status', { Source: source, Index: index })]);
  }

  #writeOf(name: string, content: object): KeyWrite {
    return { key: `${this.#path}/${name}`, value: Buffer.from(JSON.stringify(content)) };
  }
}

function bucketOf(key: string): string {
  return createHash('sha256').update(key).digest('hex').slice(0, 2);
}

import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  createWalLogStore,
  type Entry,
  type KnownLogs,
  type LogBatch,
  type LogRange,
  type LogState,
  type LogStore,
} from '@konsul/raft';
import { logStoreContract } from '@konsul/raft/testing';

/** A log that is encrypted on disk. Each entry has its own nonce. */
class SealedLogStore implements LogStore {
  readonly #inner: LogStore;
  readonly #key: Uint8Array;

  constructor(inner: LogStore, key: Uint8Array) {
    this.#inner = inner;
    this.#key = key;
  }

  async open(): Promise<LogState> {
    const state = await this.#inner.open();
    const configurationEntries = state.configurationEntries.map((entry) => this.#unsealed(entry));
    return { ...state, configurationEntries };
  }

  append(batch: LogBatch): Promise<void> {
    return this.#inner.append({
      ...batch,
      entries: batch.entries.map((entry) => this.#sealed(entry)),
    });
  }

  async read(range: LogRange): Promise<readonly Entry[]> {
    return (await this.#inner.read(range)).map((entry) => this.#unsealed(entry));
  }

  async saveKnownLogs(logs: KnownLogs): Promise<void> {
    await this.#inner.saveKnownLogs?.(logs);
  }

  compact(throughIndex: number): Promise<void> {
    return this.#inner.compact(throughIndex);
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  #sealed(entry: Entry): Entry {
    const nonce = randomBytes(12);
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce);
    const sealed = [nonce, cipher.update(entry.data), cipher.final(), cipher.getAuthTag()];
    return { ...entry, data: new Uint8Array(Buffer.concat(sealed)) };
  }

  #unsealed(entry: Entry): Entry {
    const { data } = entry;
    const decipher = createDecipheriv('aes-256-gcm', this.#key, data.subarray(0, 12));
    decipher.setAuthTag(data.subarray(-16));
    const parts = [decipher.update(data.subarray(12, -16)), decipher.final()];
    return { ...entry, data: new Uint8Array(Buffer.concat(parts)) };
  }
}

// Each case gets an empty directory and a function that opens a store there.
const root = await mkdtemp(join(tmpdir(), 'raft-own-store-'));
let heldCount = 0;
for (const [at, { name, run }] of logStoreContract.entries()) {
  const key = randomBytes(32);
  const options = { directory: join(root, String(at)), clusterId: 'example', nodeId: 'a' };
  const outcome = await run({
    connect: () => new SealedLogStore(createWalLogStore({ ...options, segmentBytes: 65_536 }), key),
  });
  // Cases that need a hook, such as a simulated power failure, report `not-applicable`.
  if (outcome.type === 'holds') heldCount += 1;
  else console.log(`not checked: ${name}: ${outcome.reason}`);
}
await rm(root, { recursive: true });
console.log(`${heldCount} of ${logStoreContract.length} rules hold`);

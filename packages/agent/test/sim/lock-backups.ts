import type { Rng } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import { kvTable } from '../../src/features/data/kv/table.js';
import { treeOf } from '../../src/store/state.js';
import { stateOfBackup } from '../support/backup-state.js';
import { heldOf, type LockClients, TTL_MS } from './lock-clients.js';
import { lostIn } from './locked-key-model.js';

const RESTORE_TIMEOUT_MS = 20_000;

/** Takes a backup now and then, and restores it some time later. */
export class LockBackups {
  readonly #clients: LockClients;
  readonly #rng: Rng;
  readonly #keys: readonly string[];
  /** The number of restores that succeeded. */
  restoreCount = 0;

  constructor(clients: LockClients, rng: Rng, keys: readonly string[]) {
    this.#clients = clients;
    this.#rng = rng;
    this.#keys = keys;
  }

  async restoreUntil(untilMs: number): Promise<void> {
    const clients = this.#clients;
    let first: Uint8Array | undefined;
    for (let count = 1; clients.nowMs() < untilMs; count += 1) {
      await clients.pause(first === undefined ? 0 : randomBetween(this.#rng, 1000, 15_000));
      const saved = await clients.call('GET', 'snapshot');
      const image = saved?.status === 200 ? saved.bytes : undefined;
      await clients.pause(randomBetween(this.#rng, 0, 10_000));
      if (image === undefined || clients.nowMs() >= untilMs) continue;
      first ??= image;
      await this.#restore(clients.draw(2) === 0 ? first : image, `r${count}`);
    }
  }

  async #restore(bytes: Uint8Array, cause: string): Promise<void> {
    const clients = this.#clients;
    const calledAtMs = clients.nowMs();
    const answer = await clients.call('PUT', 'snapshot', {
      body: bytes,
      timeoutMs: RESTORE_TIMEOUT_MS,
    });
    const output = answer?.status === 200 ? { isDone: true } : undefined;
    if (output !== undefined) this.restoreCount += 1;
    const state = stateOfBackup(bytes);
    for (const key of this.#keys) {
      const held = heldOf(treeOf(state, kvTable).get(key), clients.owners);
      clients.note(key, { type: 'restore', held, cause }, calledAtMs, output);
      for (const owner of clients.owners.values()) {
        const freeAtMs = calledAtMs + owner.lockDelayMs;
        clients.note(key, { type: 'free', cause: lostIn(cause, owner) }, freeAtMs);
      }
      const { owner } = held;
      if (owner === undefined || clients.living.has(owner.session)) continue;
      // The restore brings back a session that nobody renews, so the session ends after its TTL.
      const fromMs = calledAtMs + 2 * TTL_MS;
      const again = `${cause}/again/${owner.session}`;
      clients.note(key, { type: 'end', owner, cause: again }, fromMs);
      clients.note(key, { type: 'free', cause: again }, fromMs + owner.lockDelayMs);
    }
  }
}

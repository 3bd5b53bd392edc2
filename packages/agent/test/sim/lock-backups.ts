import { type Rng, randomBetween } from '@konsul/runtime';
import { kvTable } from '../../src/features/kv/table.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { SnapshotReader } from '../../src/store/snapshot-reader.js';
import { type State, treeOf } from '../../src/store/state.js';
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
      const image = await clients.call(async ({ images }) =>
        Buffer.concat(Array.from(images.save(), ({ bytes }) => bytes)),
      );
      await clients.pause(randomBetween(this.#rng, 0, 10_000));
      if (image === undefined || clients.nowMs() >= untilMs) continue;
      first ??= image;
      await this.#restore(clients.draw(2) === 0 ? first : image, `r${count}`);
    }
  }

  async #restore(bytes: Uint8Array, cause: string): Promise<void> {
    const clients = this.#clients;
    const calledAtMs = clients.nowMs();
    const piece = { id: cause, offset: 0, index: 0, sizeBytes: bytes.length, bytes };
    const answer = await clients.call(({ images }) => images.take(piece), RESTORE_TIMEOUT_MS);
    const output = answer === undefined ? undefined : { isDone: true };
    if (output !== undefined) this.restoreCount += 1;
    const state = stateOf(bytes);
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

function stateOf(bytes: Uint8Array): State {
  const reader = new SnapshotReader(stateSchema);
  reader.push(bytes);
  const state = reader.finish();
  if ('message' in state) throw new Error(state.message);
  return state;
}

import { createReplicator, MemoryPeers, type Replicator } from '@konsul/replicator';
import { seededRng, silentLogger, systemClock, TurnQueue } from '@konsul/runtime/internal';
import { afterEach, describe, expect, test } from 'vitest';
import { ReplicatedState } from '../src/cluster/replicated-state.js';
import { kvTable } from '../src/features/data/kv/table.js';
import { FederationStore } from '../src/features/global/federation/server/federation-store.js';
import { setAsideTable } from '../src/features/global/federation/table.js';
import { openImage, packImage } from '../src/features/operations/snapshots/archive.js';
import {
  StateImages,
  type StateImagesOptions,
} from '../src/features/operations/snapshots/server/state-images.js';
import { stateRules, stateSchema } from '../src/features/state-machine.js';
import type { CommandResult } from '../src/store/command-failure.js';
import { encodeSnapshot } from '../src/store/snapshot.js';
import { treeOf } from '../src/store/state.js';
import { HttpHarness } from './http/http-harness.js';
import { encodeCommand } from './support/commands.js';
import { mostMovedInOneTurn } from './support/moved-bytes.js';

const COUNT = 40;
const VALUE_BYTES = 524_288;
/**
 * Limit on the bytes copied in one turn of the event loop. One turn may copy a few values several
 * times, but not all values, which total 20 MiB. `replicated-state.test.ts` tests the same for the
 * log.
 */
const BYTES_MAX = 12 * 1024 * 1024;
const COPIES_MAX = 20_000;

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** A datacenter with one server. */
class Site {
  readonly replicated: ReplicatedState = new ReplicatedState(stateRules, new TurnQueue());
  readonly store: FederationStore;
  readonly name: string;
  #last: Promise<unknown> = Promise.resolve();

  constructor(name: string) {
    this.name = name;
    this.store = new FederationStore({
      datacenter: name,
      holder: this.replicated.holder,
      propose: (data) => this.propose(data),
      clock: systemClock,
    });
  }

  propose(data: Uint8Array): Promise<CommandResult> {
    const applied = this.#last.then(async () => {
      const index = this.replicated.holder.appliedIndex + 1;
      const [result] = await this.replicated.apply([{ index, term: 1, data }]);
      return result as CommandResult;
    });
    this.#last = applied;
    return applied;
  }

  lead(peers: MemoryPeers): Replicator {
    const { name: datacenter, store } = this;
    const replicator = createReplicator({
      datacenter,
      store,
      peers: peers.of(datacenter),
      mayJoin: () => true,
      config: { beatIntervalMs: 100, pullIntervalMs: 0 },
      rng: seededRng(datacenter.charCodeAt(2)),
    });
    peers.attach(datacenter, replicator);
    closing.push(() => replicator.stop());
    return replicator;
  }

  get valueCount(): number {
    return treeOf(this.replicated.holder.state, kvTable).size;
  }

  async until(isSo: () => boolean): Promise<void> {
    while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

const entriesOf = (fill: number): { index: number; term: number; data: Uint8Array }[] =>
  Array.from({ length: COUNT }, (_, at) => {
    const value = new Uint8Array(VALUE_BYTES).fill(fill + at);
    const data = encodeCommand({ type: 'kv-set', key: `global/${at}`, value, flags: 0n });
    return { index: at + 1, term: 1, data };
  });

async function filledSite(name: string, fill = 0): Promise<Site> {
  const site = new Site(name);
  await site.replicated.apply(entriesOf(fill));
  return site;
}

async function expectSmallTurns(work: () => unknown): Promise<void> {
  const { bytes, count } = await mostMovedInOneTurn(work);
  expect(bytes).toBeLessThanOrEqual(BYTES_MAX);
  expect(count).toBeLessThanOrEqual(COPIES_MAX);
}

describe('no turn of the event loop handles more than a few large values', () => {
  test('when a snapshot is written, and read by a restarted server', async () => {
    const source = await filledSite('dc1');
    const chunks: Uint8Array[] = [];
    await expectSmallTurns(async () => {
      for await (const chunk of source.replicated.snapshot().data) chunks.push(chunk);
    });
    const target = new Site('dc1');
    async function* data(): AsyncGenerator<Uint8Array> {
      yield* chunks;
    }
    await expectSmallTurns(() => target.replicated.restore({ id: 'image', index: 99 }, data()));
    expect(target.valueCount).toBe(COUNT);
  });

  test('when a backup is packed, opened and restored', async () => {
    const source = await filledSite('dc1');
    const state = [...encodeSnapshot(stateSchema, source.replicated.holder.state)];
    const origin = { datacenter: 'dc1', clusterId: '', index: 64, term: 1, madeAt: '' };
    let image: Uint8Array = new Uint8Array();
    await expectSmallTurns(async () => {
      ({ state: image } = await openImage(await packImage({ origin, state })));
    });
    const target = new Site('dc1');
    let sentBytes = 0;
    const images = new StateImages({
      logger: silentLogger,
      datacenter: 'dc1',
      clusterId: () => undefined,
      formatBlocker: () => undefined,
      schema: stateRules.schema,
      raft: {
        status: () => ({ term: 1 }),
        async restore(_: unknown, data: AsyncIterable<Uint8Array>): Promise<void> {
          for await (const chunk of data) sentBytes += chunk.length;
        },
      } as unknown as StateImagesOptions['raft'],
      holder: target.replicated.holder,
      turns: new TurnQueue(),
      clock: systemClock,
      drawId: () => '00000000000000ff',
      possibleMembers: () => [],
      awaitMember: async () => undefined,
    });
    const sizeBytes = image.length;
    await expectSmallTurns(() =>
      images.take({ id: 'a', offset: 0, index: 0, sizeBytes, bytes: image }),
    );
    expect(sentBytes).toBeGreaterThan(COUNT * VALUE_BYTES);
  });

  test('when a leader takes over, other datacenters join, one of them with its own values, and all are deleted', async () => {
    const peers = new MemoryPeers();
    const [first, second, third] = [
      await filledSite('dc1'),
      new Site('dc2'),
      await filledSite('dc3', 7),
    ];
    const leader = first.lead(peers);
    await expectSmallTurns(async () => {
      await leader.found();
      await first.until(() => leader.status().lastError === undefined);
    });
    const isInSync = (site: Site): boolean =>
      String(site.store.state.line.at(-1)?.end) === String(first.store.state.line.at(-1)?.end) &&
      site.valueCount === first.valueCount;
    await expectSmallTurns(async () => {
      await second.lead(peers).join('dc1');
      await second.until(() => isInSync(second));
    });
    await expectSmallTurns(async () => {
      const replicator = third.lead(peers);
      expect((await replicator.preview('dc1')).replaced.count).toBe(COUNT);
      await replicator.join('dc1');
      await third.until(() => isInSync(third));
    });
    expect(treeOf(third.replicated.holder.state, setAsideTable).size).toBe(COUNT);
    await expectSmallTurns(async () => {
      await leader.write([{ type: 'delete-prefix', prefix: 'global/' }]);
      await third.until(() => isInSync(second) && isInSync(third));
    });
    expect(third.valueCount).toBe(0);
  });

  test('when they are listed as JSON', async () => {
    const { replicated } = await filledSite('dc1');
    const harness = await new HttpHarness({ holder: replicated.holder }).start();
    closing.push(() => harness.stop());
    await expectSmallTurns(async () => {
      const { status } = await harness.get('/v1/kv/global/?recurse');
      expect(status).toBe(200);
    });
  });
});

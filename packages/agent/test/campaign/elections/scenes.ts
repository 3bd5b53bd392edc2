import {
  createReplicator,
  type ElectionPart,
  hasElections,
  isOpen,
  MemoryStore,
  type Replicator,
} from '@konsul/replicator/internal';
import { World } from '@konsul/simulation';
import { SHOWS_WHOLE } from '../checks/promises.js';
import type { Violation } from '../workload.js';
import { ONE_PRIMARY, STAYS_DURABLE } from './promises.js';

const LINK_MS = 10;
const WAIT_MS = 60_000;
const KEY = 'global/durable';

/**
 * Replicators on virtual time, for scenes that whole agents cannot stage: here one datacenter's calls
 * to another can fail, while calls in the other direction get their answers.
 */
class Stage {
  readonly world: World = new World({ seed: 1 });
  readonly parts: Map<string, ElectionPart> = new Map();
  readonly #sites = new Map<string, { store: MemoryStore; replicator: Replicator }>();
  readonly #blocked = new Set<string>();

  async start(parts: readonly ElectionPart[], outsider?: string): Promise<void> {
    const names = parts.map((_, at) => `dc${at + 1}`);
    for (const [at, datacenter] of names.entries()) {
      this.parts.set(datacenter, parts[at] as ElectionPart);
      const store = new MemoryStore(datacenter);
      const replicator = createReplicator({
        ...{ datacenter, store, clock: this.world.clock, rng: this.world.rng(datacenter) },
        peers: { datacenters: () => names, call: (to, bytes) => this.#call(datacenter, to, bytes) },
        mayJoin: () => true,
        elections: {
          acknowledgement: 'primary',
          part: () => this.parts.get(datacenter) as ElectionPart,
          confirmLeadership: async () => undefined,
        },
      });
      this.#sites.set(datacenter, { store, replicator });
      if (datacenter !== outsider) await (at === 0 ? replicator.found() : replicator.join('dc1'));
    }
    const voters = () => this.site('dc1').replicator.status().election?.voters ?? [];
    const voterCount = parts.filter((part) => part === 'voter' || part === 'witness').length;
    await this.until(() => voters().length === voterCount);
    await this.sleep(2000);
  }

  site(name: string): { store: MemoryStore; replicator: Replicator } {
    const site = this.#sites.get(name);
    if (site === undefined) throw new Error(`there is no ${name}`);
    return site;
  }

  /** Lets only these calls pass, each written as `dc1>dc2`. `dc1-dc2` stands for both directions. */
  allowOnly(links: string): void {
    const allowed = links.split(' ');
    this.#blocked.clear();
    for (const from of this.#sites.keys()) {
      for (const to of this.#sites.keys()) {
        const forms = [`${from}>${to}`, `${from}-${to}`, `${to}-${from}`];
        if (!forms.some((form) => allowed.includes(form))) this.#blocked.add(`${from}>${to}`);
      }
    }
  }

  heal(): void {
    this.#blocked.clear();
  }

  /** @returns whether the primary comes to call the write durable. */
  async writeDurably(primary: string = 'dc1'): Promise<boolean> {
    const { replicator } = this.site(primary);
    const version = await replicator.write([
      { type: 'set', key: KEY, kind: 0, value: Uint8Array.of(1) },
    ]);
    return await replicator.whenDurable(version, WAIT_MS);
  }

  isOpen(name: string): boolean {
    return isOpen(this.site(name).store.state, name);
  }

  /** Ends all faults, and checks that every datacenter has the write if it was called durable. */
  async verdict(isDurable: boolean, removed?: string): Promise<readonly Violation[]> {
    this.heal();
    await this.sleep(20_000);
    const lacking = [...this.#sites].filter(
      ([name, { store }]) => name !== removed && !store.values().has(KEY),
    );
    if (!isDurable || lacking.length === 0) return [];
    const detail = `${KEY} is missing in ${lacking.map(([name]) => name).join(', ')}`;
    return [{ promise: STAYS_DURABLE, detail, calls: [] }];
  }

  /** @throws Error if the scene does not come to this point. */
  async until(holds: () => boolean): Promise<void> {
    for (let waitedMs = 0; !holds(); waitedMs += LINK_MS / 2) {
      if (waitedMs > WAIT_MS) throw new Error(`the scene never gets to ${holds}`);
      await this.sleep(LINK_MS / 2);
    }
  }

  sleep(durationMs: number): Promise<void> {
    const { clock } = this.world;
    return new Promise((resolve) => void clock.schedule(clock.nowMs() + durationMs, resolve));
  }

  stop(): void {
    for (const { replicator } of this.#sites.values()) replicator.stop();
  }

  async #call(from: string, to: string, bytes: Uint8Array): Promise<Uint8Array> {
    const travel = async (): Promise<void> => {
      await this.sleep(LINK_MS);
      if (this.#blocked.has(`${from}>${to}`)) throw new Error(`there is no way to ${to}`);
    };
    await travel();
    const answer = await this.site(to).replicator.handle(from, bytes);
    await travel();
    return answer;
  }
}

export const scenes: Readonly<Record<string, (stage: Stage) => Promise<readonly Violation[]>>> = {
  /**
   * The group confirms dc1's leadership for a write that nobody can pull. dc2 then helps to elect
   * dc3, loses sight of it, and reaches dc1 again, which still waits for a majority.
   */
  async 'a voter reaches the former primary again'(stage) {
    await stage.start(['voter', 'witness', 'voter']);
    stage.allowOnly('dc1>dc2 dc2-dc3');
    const write = stage.writeDurably();
    await stage.sleep(1000);
    stage.allowOnly('dc2-dc3');
    await stage.until(() => stage.isOpen('dc3'));
    stage.allowOnly('dc2>dc1');
    return await stage.verdict(await write);
  },

  /**
   * dc4 and dc5 answer the group's calls, but cannot pull. The two other holders of a durable write
   * give up their votes, and then the primary is lost.
   */
  async 'the holders of a write give up their votes'(stage) {
    await stage.start(['voter', 'voter', 'voter', 'voter', 'voter']);
    stage.allowOnly('dc1-dc2 dc1-dc3 dc1>dc4 dc1>dc5');
    if (!(await stage.writeDurably())) throw new Error('three of five voters are no majority');
    stage.parts.set('dc2', 'non-voter').set('dc3', 'non-voter');
    await stage.sleep(5000);
    stage.allowOnly('dc4-dc5');
    await stage.sleep(20_000);
    return await stage.verdict(true);
  },

  /** dc3 has copied only the first part of what it missed when it must replace the primary. */
  async 'the winner has half of a large copy'(stage) {
    await stage.start(['voter', 'witness', 'voter']);
    stage.allowOnly('dc1-dc2');
    const value = new Uint8Array(120_000);
    for (let count = 0; count < 60; count += 1) {
      const key = `global/before/${count}`;
      await stage.site('dc1').replicator.write([{ type: 'set', key, kind: 0, value }]);
    }
    const isDurable = await stage.writeDurably();
    stage.heal();
    await stage.until(() => stage.site('dc3').store.values().size > 0);
    stage.allowOnly('dc2-dc3');
    if (stage.site('dc3').store.values().has(KEY)) throw new Error('one part has brought all');
    await stage.until(() => stage.isOpen('dc3'));
    return await stage.verdict(isDurable);
  },

  /** The voters have the first of two answers when the primary is lost. */
  async 'the primary is lost inside a transfer'(stage) {
    await stage.start(['voter', 'witness', 'voter']);
    const value = new Uint8Array(700_000);
    const keys = ['global/a', 'global/b'];
    await stage
      .site('dc1')
      .replicator.write(keys.map((key) => ({ type: 'set', key, kind: 0, value })));
    await stage.sleep(1.5 * LINK_MS);
    stage.allowOnly('dc2-dc3');
    await stage.until(() => stage.isOpen('dc3'));
    const kept = [...stage.site('dc3').store.values().keys()];
    return kept.length === 1
      ? [{ promise: SHOWS_WHOLE, detail: `dc3 keeps ${kept}`, calls: [] }]
      : [];
  },

  /**
   * A primary opens with the first pieces of a write of 7 MB. One of those keys is deleted durably,
   * and the next election is won by the voter that has missed the deletion.
   */
  async 'a key from the pieces of a copy is deleted'(stage) {
    await stage.start(['voter', 'voter', 'voter']);
    stage.allowOnly('dc1-dc3');
    const value = new Uint8Array(120_000);
    const keys = Array.from({ length: 60 }, (_, at) => `global/large/${at}`);
    await stage
      .site('dc1')
      .replicator.write(keys.map((key) => ({ type: 'set', key, kind: 0, value })));
    await stage.until(() => stage.site('dc3').store.values().size > 0);
    stage.allowOnly('dc2-dc3');
    stage.parts.set('dc1', 'witness');
    await stage.until(() => stage.isOpen('dc2') || stage.isOpen('dc3'));
    const [second, third] = stage.isOpen('dc2') ? ['dc2', 'dc3'] : ['dc3', 'dc2'];
    const { store, replicator } = stage.site(second);
    const [key, ...others] = store.values().keys();
    if (key === undefined || others.length === keys.length - 1)
      throw new Error('no pieces are kept');
    stage.heal();
    await stage.sleep(10_000);
    stage.allowOnly(`dc1-${second}`);
    const version = await replicator.write([{ type: 'delete', key }]);
    if (!(await replicator.whenDurable(version, WAIT_MS))) throw new Error('dc1 does not follow');
    stage.allowOnly(`dc1-${third}`);
    await stage.until(() => stage.isOpen(third));
    if (!stage.site(third).store.values().has(key)) return [];
    return [{ promise: STAYS_DURABLE, detail: `the deleted ${key} is back`, calls: [] }];
  },

  /** The group begins with the primary as its only voter, which is cut off at that moment. */
  async 'the primary is the only voter'(stage) {
    await stage.start(['non-voter', 'non-voter', 'non-voter']);
    for (const name of stage.parts.keys()) stage.parts.set(name, 'voter');
    await stage.until(() => hasElections(stage.site('dc1').store.state.record));
    stage.allowOnly('dc2-dc3');
    await stage.until(() => stage.site('dc1').replicator.hasLease());
    if (!(await stage.writeDurably())) return [];
    return [{ promise: STAYS_DURABLE, detail: 'only the primary holds the write', calls: [] }];
  },

  'a datacenter is removed while it promotes itself': (stage) => promoteBesideRemoval(stage, 'dc2'),
  'a promoted datacenter misses the removal of another': (stage) =>
    promoteBesideRemoval(stage, 'dc4'),

  /** dc5 compares claims only by their numbers and names, by which that of dc2 is the higher one. */
  async 'an older release follows a promotion that has missed a removal'(stage) {
    await stage.start(['voter', 'voter', 'voter', 'non-voter', 'unsupported']);
    stage.allowOnly('dc1-dc3 dc1-dc4 dc3-dc4 dc2-dc5');
    await removeAndPromote(stage, 'dc4');
    await stage.sleep(1000);
    stage.heal();
    await stage.sleep(20_000);
    const primary = stage.site('dc3').store.state.record?.primary;
    return [
      ...(await stage.verdict(await stage.writeDurably(primary), 'dc4')),
      ...onePrimary(stage),
    ];
  },

  /** The claim of the former primary neither lists dc5 nor has removed it. */
  async 'a datacenter joins a promotion that has missed a removal'(stage) {
    await stage.start(['voter', 'voter', 'voter', 'non-voter', 'non-voter'], 'dc5');
    stage.allowOnly('dc1-dc3 dc1-dc4 dc3-dc4 dc2-dc5');
    await removeAndPromote(stage, 'dc4');
    await stage.site('dc5').replicator.join('dc2');
    await stage.writeDurably('dc2');
    stage.heal();
    await stage.sleep(20_000);
    if (stage.site('dc5').store.state.record === undefined) throw new Error('dc5 has left');
    if (stage.site('dc4').store.state.record !== undefined) throw new Error('dc4 is not removed');
    return onePrimary(stage);
  },

  /** The promoted dc2 forms a new group, and only then hears of a removal by the former primary. */
  async 'a new group misses a removal'(stage) {
    await stage.start(['voter', 'voter', 'voter', 'non-voter', 'non-voter', 'non-voter']);
    stage.allowOnly('dc1-dc3 dc1-dc4 dc3-dc4 dc2-dc5 dc2-dc6 dc5-dc6');
    await removeAndPromote(stage, 'dc4');
    stage.parts.set('dc5', 'voter').set('dc6', 'voter');
    await stage.until(() => stage.site('dc2').replicator.status().election?.voters.length === 3);
    if (!(await stage.writeDurably('dc2'))) throw new Error('the new group holds no write');
    const violations = await stage.verdict(true, 'dc4');
    if (stage.site('dc4').store.state.record !== undefined) throw new Error('dc4 is not removed');
    return [...violations, ...onePrimary(stage)];
  },
};

/** dc2 is promoted without a majority, while that majority removes a datacenter. */
async function promoteBesideRemoval(stage: Stage, removed: string): Promise<readonly Violation[]> {
  await stage.start(['voter', 'voter', 'voter', 'non-voter']);
  stage.allowOnly('dc1-dc3 dc1-dc4 dc3-dc4');
  await removeAndPromote(stage, removed);
  await stage.sleep(1000);
  stage.heal();
  await stage.sleep(20_000);
  return onePrimary(stage);
}

async function removeAndPromote(stage: Stage, removed: string): Promise<void> {
  const [dc1, dc2] = [stage.site('dc1').replicator, stage.site('dc2').replicator];
  await dc1.propose({ type: 'remove', datacenter: removed, epoch: 1, secret: 'new'.repeat(11) });
  await dc2.propose({ type: 'promote-without-majority', epoch: 1 });
  await dc2.propose({ type: 'promote', epoch: 2, without: 'silent' });
  await stage.until(() => stage.isOpen('dc2'));
}

function onePrimary(stage: Stage): readonly Violation[] {
  const open = [...stage.parts.keys()].filter(
    (name) => stage.isOpen(name) && stage.site(name).replicator.hasLease(),
  );
  return open.length === 1 ? [] : [{ promise: ONE_PRIMARY, detail: `open: ${open}`, calls: [] }];
}

export async function playScene(name: string): Promise<readonly Violation[]> {
  const scene = scenes[name];
  if (scene === undefined) throw new Error(`there is no scene "${name}"`);
  const stage = new Stage();
  try {
    return await stage.world.complete(scene(stage), 5 * WAIT_MS);
  } finally {
    stage.stop();
  }
}

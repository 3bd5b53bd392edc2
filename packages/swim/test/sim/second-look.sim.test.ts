import { randomRatio } from '@konsul/runtime/core';
import { type Rng, randomBelow, seededRng } from '@konsul/runtime/internal';
import type { LinkOptions } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { SimCluster } from '../support/sim-cluster.js';

interface Trouble {
  readonly link?: LinkOptions;
  /** Number of members that cannot receive at the same time, for half a second to four seconds each. */
  readonly deafCount?: number;
}

const QUICK_LINK = { type: 'uniform', minMs: 0.5, maxMs: 3 } as const;
/** With `SIM_SEEDS` the test runs many seeds, for a good comparison; the suite runs few. */
const isSweep = process.env['SIM_SEEDS'] !== undefined;
const MEMBER_COUNT = 20;
const STEP_MS = 50;

/**
 * Stops one random member after another from receiving for a while; its incoming messages wait
 * meanwhile. Several instances can run independently.
 */
class Deafness {
  readonly #cluster: SimCluster;
  readonly #rng: Rng;
  #host = '';
  #isDeaf = false;
  #endsAtMs = 0;
  #nextAtMs = 0;

  constructor(cluster: SimCluster, rng: Rng) {
    this.#cluster = cluster;
    this.#rng = rng;
  }

  step(nowMs: number, taken: Set<string>): void {
    const { network, nodes } = this.#cluster;
    if (this.#isDeaf) {
      if (nowMs < this.#endsAtMs) return;
      this.#isDeaf = false;
      network.release(this.#host);
    }
    // Pause before choosing the next member, so that the last one can read its waiting messages
    // before it may be chosen again.
    if (nowMs < this.#nextAtMs) return;
    taken.delete(this.#host);
    const free = [...nodes.values()].map(({ host }) => host).filter((host) => !taken.has(host));
    const host = free[randomBelow(this.#rng, free.length)] as string;
    network.hold(host);
    taken.add(host);
    this.#host = host;
    this.#isDeaf = true;
    this.#endsAtMs = nowMs + 500 + randomRatio(this.#rng) * 3_500;
    this.#nextAtMs = this.#endsAtMs + STEP_MS + randomRatio(this.#rng) * 200;
  }
}

interface Accusations {
  /** Number of times that a member suspected a live member after its own probe. */
  readonly suspicionCount: number;
  /**
   * Number of distinct live members that were declared dead. Each counts once, however many members
   * declared it dead.
   */
  readonly deadCount: number;
}

/** Runs half a minute of network faults in which no member dies. */
async function falseAccusations(
  seed: number,
  probeAttemptCount: number,
  { link, deafCount = 0 }: Trouble,
): Promise<Accusations> {
  const cluster = new SimCluster({ seed, tuning: { probeAttemptCount } });
  await cluster.grow(MEMBER_COUNT, 5_000);
  if (link !== undefined) cluster.network.override(link);
  const rng = seededRng(seed);
  const deafnesses = Array.from({ length: deafCount }, () => new Deafness(cluster, rng));
  const deaf = new Set<string>();
  for (let elapsedMs = 0; elapsedMs < 30_000; elapsedMs += STEP_MS) {
    for (const deafness of deafnesses) deafness.step(cluster.clock.nowMs(), deaf);
    await cluster.run(STEP_MS);
  }
  const suspicions = [...cluster.nodes].flatMap(([name, { events }]) =>
    events.filter((event) => event.type === 'member-suspected' && event.from === name),
  );
  const dead = [...cluster.nodes.values()].flatMap(({ events }) =>
    events.flatMap((event) => (event.type === 'member-failed' ? [event.member.name] : [])),
  );
  return { suspicionCount: suspicions.length, deadCount: new Set(dead).size };
}

/** Time until a member that lost power is suspected, and until it is declared dead. */
async function silence(
  seed: number,
  probeAttemptCount: number,
  memberCount: number,
  lossRatio = 0,
): Promise<{ readonly suspectedMs: number; readonly deadMs: number }> {
  const cluster = new SimCluster({ seed, tuning: { probeAttemptCount } });
  await cluster.grow(memberCount, 10_000);
  cluster.network.override({ latency: QUICK_LINK, lossRatio });
  cluster.network.takeDown(cluster.node('n1').host);
  cluster.node('n1').kill();
  const isBelieved = (state: string): boolean =>
    [...cluster.nodes.keys()].some(
      (name) => name !== 'n1' && cluster.stateOf(name, 'n1') === state,
    );
  const suspectedMs = await cluster.until(() => isBelieved('suspect'), 60_000);
  return {
    suspectedMs,
    deadMs: suspectedMs + (await cluster.until(() => isBelieved('dead'), 60_000)),
  };
}

/**
 * The longest time until a silent member is declared dead. Each member is probed within two passes
 * through the table, as suspected members are probed too. The probe attempts for one member take
 * nine intervals at most. A suspicion without further accusers lasts 24 s in clusters of up to ten.
 */
function longestBurialMs(memberCount: number): number {
  return 2 * (memberCount - 1) * 9_000 + 24_000;
}

describe('a second probe before an accusation', () => {
  test.each<[string, number, Trouble]>([
    ['are deaf for seconds', 2.5, { deafCount: 3 }],
    ['hear late', 10, { link: { latency: { type: 'uniform', minMs: 0, maxMs: 600 } } }],
    ['lose three packets of ten', 10, { link: { latency: QUICK_LINK, lossRatio: 0.3 } }],
    [
      'have some of all that',
      5,
      {
        deafCount: 1,
        link: { latency: { type: 'uniform', minMs: 0, maxMs: 200 }, lossRatio: 0.1 },
      },
    ],
  ])('spares the living who %s all but one in %f of the suspicions', async (_, factor, trouble) => {
    const once = { suspicionCount: 0, deadCount: 0 };
    const twice = { suspicionCount: 0, deadCount: 0 };
    for (const seed of isSweep ? [1, 2, 3, 4] : [1, 2]) {
      for (const [probeAttemptCount, sum] of [once, twice].entries()) {
        const accusations = await falseAccusations(seed, probeAttemptCount + 1, trouble);
        sum.suspicionCount += accusations.suspicionCount;
        sum.deadCount += accusations.deadCount;
      }
    }
    expect(once.suspicionCount).toBeGreaterThan(10);
    expect(twice.suspicionCount).toBeLessThanOrEqual(once.suspicionCount / factor);
    expect(twice.deadCount).toBeLessThanOrEqual(once.deadCount);
  });

  test.each([2, 3, 5, 20])(
    'in a cluster of %i declares silent members dead as early, and accuses later',
    async (memberCount) => {
      for (let seed = 1; seed <= (isSweep ? 3 : 1); seed += 1) {
        const once = await silence(seed, 1, memberCount);
        const twice = await silence(seed, 2, memberCount);
        expect(twice.suspectedMs).toBeGreaterThan(once.suspectedMs);
        expect(twice.suspectedMs).toBeLessThanOrEqual(once.suspectedMs + 2_000);
        expect(Math.abs(twice.deadMs - once.deadMs)).toBeLessThan(50);
      }
    },
  );

  test('declares silent members dead within a second of a single probe, with a packet loss of 30 %', async () => {
    let onceMs = 0;
    let twiceMs = 0;
    // Over 1,000 seeds the second probe adds 540 ms on average, with a standard deviation of 860 ms
    // between seeds. With 100 seeds the limit is five standard errors above that mean.
    const seeds = Array.from({ length: isSweep ? 400 : 100 }, (_, at) => at + 1);
    for (const seed of seeds) {
      onceMs += (await silence(seed, 1, 10, 0.3)).deadMs / seeds.length;
      twiceMs += (await silence(seed, 2, 10, 0.3)).deadMs / seeds.length;
    }
    expect(twiceMs).toBeLessThan(onceMs + 1_000);
  });

  test.each([2, 3, 5, 8])(
    'by a member of %i that receives nothing ends in limited time',
    async (memberCount) => {
      const limitMs = longestBurialMs(memberCount);
      for (let seed = 1; seed <= (isSweep ? 3 : 1); seed += 1) {
        const cluster = new SimCluster({ seed });
        await cluster.grow(memberCount, 10_000);
        const alone = cluster.node('n1');
        const others = [...cluster.nodes.values()].filter((node) => node !== alone);
        cluster.network.partition([[alone.host], others.map(({ host }) => host)]);
        const isMissed = (): boolean =>
          others.every(({ core }) => core.liveMemberCount === memberCount - 1);
        await cluster.until(() => isMissed() && alone.core.liveMemberCount === 1, limitMs);
      }
    },
  );

  test('by the members of a minority ends in limited time on both sides', async () => {
    const cluster = new SimCluster({ seed: 1 });
    await cluster.grow(7, 10_000);
    const nodes = [...cluster.nodes.values()];
    const sides = [nodes.slice(0, 2), nodes.slice(2)];
    cluster.network.partition(sides.map((side) => side.map(({ host }) => host)));
    const isEachSideAlone = (): boolean =>
      sides.every((side) => side.every(({ core }) => core.liveMemberCount === side.length));
    await cluster.until(isEachSideAlone, longestBurialMs(7));
  });
});

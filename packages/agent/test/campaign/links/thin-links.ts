import { seededRng } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import type { NetworkEvent } from '@konsul/simulation';
import { latencyOf } from '../../../src/testing/fault-script.js';
import type { Topology } from '../../../src/testing/federation-options.js';
import { simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { BrokenPromise, chooser, StoryRun } from '../story-run.js';
import { TOTAL_BYTES, TRANSFERS } from './bulk.js';

/** All choices of a seed. The data always goes to dc3. */
export interface ThinLinks {
  readonly seed: number;
  readonly kind: keyof typeof TRANSFERS;
  readonly topology: Topology;
  readonly serverCount: number;
  readonly clientCount: number;
  readonly hasElections: boolean;
  /** The source, and the primary. Around a hub, the data of dc2 crosses two links. */
  readonly from: 'dc1' | 'dc2';
  readonly delayMs: number;
  /** The links take these rates in turn. */
  readonly kbitsPerS: readonly number[];
  readonly valueBytes: number;
  /** Hits the links of dc3 twice during the transfer. */
  readonly fault: 'none' | 'cut' | 'muted inward' | 'muted outward';
}

const TO = 'dc3';
const STARTS = 'the federation starts';
const ROUTE_LOST = /the way to a datacenter changed.*route=none/;
/** Keys, headers, and the bytes that were under way at a fault. */
const OVERHEAD_FACTOR = 1.5;

export function drawThinLinks(seed: number): ThinLinks {
  const oneOf = chooser(seededRng(seed));
  const kind = oneOf('global', 'global', 'global', 'global', 'list', 'writes', 'backup');
  const faults = ['none', 'none', 'cut', 'muted inward', 'muted outward'] as const;
  return {
    seed,
    kind,
    topology: oneOf('hub', 'hub', 'areas', 'wan'),
    serverCount: oneOf(1, 1, 1, 1, 1, 1, 1, 3),
    clientCount: oneOf(0, 0, 1),
    hasElections: oneOf(false, true),
    from: oneOf('dc1', 'dc2'),
    delayMs: oneOf(10, 40, 300),
    kbitsPerS: oneOf<number[]>([256], [1000], [1000, 256], [256, 512, 1000]),
    valueBytes: oneOf(10_000, 100_000, 500_000),
    // Only a transfer of global data resumes. The others report the failure to their caller.
    fault: kind === 'global' ? oneOf(...faults) : 'none',
  };
}

export async function playThinLinks(
  story: ThinLinks,
  onLine?: (line: string) => void,
): Promise<RunResult> {
  const { seed, topology, serverCount, clientCount, kind, fault, valueBytes } = story;
  const lostRoutes: string[] = [];
  let receivedBytes = 0;
  const observeNetwork = ({ type, from, to, bytes }: NetworkEvent): void => {
    if (type === 'stream-delivered' && to.host.startsWith('10.3.') && /^10\.[12]\./.test(from.host))
      receivedBytes += bytes?.length ?? 0;
  };
  const federation = await simulateFederation({
    seed,
    topology,
    serverCount,
    clientCount,
    latency: latencyOf(story),
    world: { observeNetwork, tracesNetwork: false },
    // A durable write of a large value would time out on these links.
    config: ({ isServer }) =>
      isServer
        ? `global_data { automatic_failover = ${story.hasElections}, durable_writes = false }`
        : '',
    onLog({ name }, line) {
      onLine?.(`${name} ${line}`);
      if (ROUTE_LOST.test(line)) lostRoutes.push(`${name} ${line}`);
    },
  });
  const run = new LinksRun(federation, story);
  run.count(`${kind}, fault: ${fault}`);
  return await run.play(story, async () => {
    const term = await run.prepare();
    [receivedBytes, lostRoutes.length] = [0, 0];
    await federation.sleep(3000);
    const [idleBytesPerMs, startMs] = [receivedBytes / 3000, run.nowMs];
    receivedBytes = 0;
    const ends = { from: federation.agent(story.from), to: federation.agent(TO), valueBytes };
    await run.disturb(() => TRANSFERS[kind](run, ends));
    const bulkBytes = Math.round(receivedBytes - idleBytesPerMs * (run.nowMs - startMs));
    if (bulkBytes > TOTAL_BYTES * OVERHEAD_FACTOR)
      throw new BrokenPromise('a transfer does not start again', `${bulkBytes} bytes arrived`);
    if (fault === 'none' && lostRoutes[0] !== undefined)
      throw new BrokenPromise('a slow link keeps its routes', lostRoutes[0]);
    const termAfter = await run.term();
    if (termAfter !== term)
      throw new BrokenPromise('a transfer causes no election', `${term}, then ${termAfter}`);
    await run.until('all datacenters hear each other at the end', async () => {
      const all = await Promise.all(federation.datacenters.map((name) => run.statusOf(name)));
      return all.every((status) => status !== undefined && !status.Silent?.length);
    });
  });
}

class LinksRun extends StoryRun {
  readonly #story: ThinLinks;
  #isOver = false;

  constructor(federation: StoryRun['federation'], story: ThinLinks) {
    super(federation);
    this.#story = story;
  }

  /** Makes the source the primary, and returns its term. */
  async prepare(): Promise<string> {
    const { from, hasElections } = this.#story;
    const { agent } = this.federation;
    await this.until(STARTS, async () => {
      const { State, Epoch, Election } = (await this.statusOf(from)) ?? {};
      if (hasElections && Election?.Voters.length !== 3) return false;
      if (State === 'level')
        await this.ask(agent('dc1'), `PUT operator/federation/switch?name=${from}&epoch=${Epoch}`);
      return State === 'open';
    });
    await this.until(STARTS, () => this.ask(agent(from), 'PUT kv/small'));
    await this.federation.sleep(5000);
    return await this.term();
  }

  async term(): Promise<string> {
    const { Primary, Epoch, Election } = (await this.statusOf(this.#story.from)) ?? {};
    return `${Primary} in epoch ${Epoch} and term ${Election?.Term}`;
  }

  /** Runs a transfer beside the story's rates, and beside its faults or else small calls. */
  async disturb(transfer: () => Promise<void>): Promise<void> {
    await Promise.all([
      this.#changeRates(),
      this.#story.fault === 'none' ? this.#makeSmallCalls() : this.#breakLinks(),
      transfer().finally(() => {
        this.#isOver = true;
      }),
    ]);
  }

  async #changeRates(): Promise<void> {
    const { world, datacenters, namesIn, sleep } = this.federation;
    const { kbitsPerS } = this.#story;
    const rng = world.rng('rates');
    for (let turn = 0; !this.#isOver; turn += 1) {
      const bandwidthBytesPerMs = (kbitsPerS[turn % kbitsPerS.length] as number) / 8;
      const undos = datacenters.map((name) => {
        const to = namesIn(...datacenters.filter((other) => other !== name));
        return world.degrade({ bandwidthBytesPerMs }, { from: namesIn(name), to });
      });
      await sleep(randomBetween(rng, 2000, 6000));
      for (const undo of undos) undo();
    }
  }

  async #breakLinks(): Promise<void> {
    const { world, namesIn, sleep } = this.federation;
    const { fault } = this.#story;
    const rng = world.rng('faults');
    const [inside, outside] = [namesIn(TO), namesIn('dc1', 'dc2')];
    for (const longestMs of [3000, 18_000]) {
      await sleep(randomBetween(rng, 2000, 5000));
      const [from, to] = fault === 'muted inward' ? [outside, inside] : [inside, outside];
      const undo = fault === 'cut' ? world.partition([from, to]) : world.mute(from, to);
      await sleep(randomBetween(rng, 500, longestMs));
      undo();
    }
  }

  async #makeSmallCalls(): Promise<void> {
    const { from, topology, delayMs, kbitsPerS } = this.#story;
    const hopCount = topology === 'hub' && from === 'dc2' ? 2 : 1;
    // When the rate falls, the bytes that are under way take longer by the same factor.
    const slowdown = Math.max(...kbitsPerS) / Math.min(...kbitsPerS);
    const limitMs = (hopCount * 2 * delayMs * 1.2 + 1000) * slowdown;
    while (!this.#isOver) {
      const startMs = this.nowMs;
      const path = `/v1/kv/small?consistent&dc=${from}`;
      const { status, text } = await this.federation.agent(TO).request('GET', path);
      const tookMs = Math.round(this.nowMs - startMs);
      if (status !== 200 || tookMs > limitMs) {
        const detail = `at ${Math.round(startMs)} ms: ${status} after ${tookMs} ms: ${text}`;
        throw new BrokenPromise('a small call passes during a transfer', detail);
      }
      this.count('small calls');
      await this.federation.sleep(500);
    }
  }
}

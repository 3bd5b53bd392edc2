import type { SimulatedFederation } from '../../src/testing/index.js';
import { type PathOptions, simulateOnPath } from '../support/write-paths.js';
import type { PairJson } from './datacenter.js';
import { type Caller, Datacenter } from './datacenter.js';
import type { RolloutJson } from './rollout-json.js';

/** The hold time of a rollout that must stay in its first wave until the test ends it. */
export const LONG = { Hold: '10m' } as const;

/** A smaller federation, for tests that need no third datacenter. */
export const TWO = { datacenters: ['dc1', 'dc2'] } as const;

const SCENE_MS_MAX = 60_000;

/** Simulated datacenters with a healthy service `web`, in which `global/app` is `old`. */
export interface Scene {
  /** The id of the test's rollout. */
  readonly id: string;
  readonly all: readonly Datacenter[];
  /** The primary. */
  readonly dc1: Datacenter;
  readonly dc2: Datacenter;
  readonly dc3: Datacenter;
  sleep(durationMs: number): Promise<void>;
  /** The virtual time that some work takes. */
  time(work: Promise<unknown>): Promise<number>;
  /** The value of a key in each datacenter. */
  values(key?: string): Promise<readonly (string | undefined)[]>;
  /** Starts a rollout, by default in dc1, and waits until dc2 serves a new `global/app`. */
  open(request?: object, starter?: Datacenter): Promise<void>;
  /** Waits until all datacenters have the primary's data. */
  inSync(): Promise<void>;
  /** Cuts a datacenter off from the others. @returns a function that mends the cut. */
  cut(datacenter: Datacenter): () => void;
  /** Stalls a datacenter's disk. It still answers requests, but replication cannot write. */
  stallDisk(datacenter: Datacenter): void;
  /** Restarts a datacenter's only server. Its new leader knows only the replicated state. */
  restart(datacenter: Datacenter): void;
}

/** Runs a test in a {@link Scene}, on virtual time. */
export type Play = (test: (scene: Scene) => Promise<void>, timeoutMs?: number) => Promise<void>;

/** Runs a test in a federation of its own. Its rollout has the id `r`. */
export function play(test: Parameters<Play>[0], options: Partial<PathOptions> = {}): Promise<void> {
  return sharedFederation(options)(test);
}

/**
 * Lets tests take turns in one federation, since its start costs as much as a short test. They must
 * leave its links, its members and its primary alone, and name their policies, roles and config
 * entries differently. Keys, nodes and rollout prefixes are reset.
 */
export function sharedFederation(options: Partial<PathOptions> = {}): Play {
  let started: Promise<SimulatedFederation> | undefined;
  let testCount = 0;
  return async (test, timeoutMs = SCENE_MS_MAX) => {
    started ??= simulateOnPath({ seed: 1, world: { tracesNetwork: false }, ...options });
    const federation = await started;
    const isUsed = testCount > 0;
    const ending = new AbortController();
    const rolloutId = isUsed ? `r${testCount}` : 'r';
    testCount += 1;
    const scene = sceneOf({
      federation,
      token: federation.token,
      rolloutId,
      signal: ending.signal,
    });
    const work = async (): Promise<void> => {
      if (isUsed) await reset(scene);
      await Promise.all(scene.all.map((datacenter) => datacenter.register()));
      await scene.dc1.put('/v1/kv/global/app', 'old');
      await scene.inSync();
      await test(scene);
    };
    await federation.run(work, timeoutMs).finally(() => ending.abort());
  };
}

async function reset({ all, dc1 }: Scene): Promise<void> {
  for (const { ID, EndedAt } of (await dc1.get<RolloutJson[]>('/v1/rollouts')) ?? []) {
    if (EndedAt === null) await dc1.steer('abort', ID);
  }
  for (const { Prefix } of (await dc1.get<{ Prefix: string }[]>('/v1/rollout-prefixes')) ?? []) {
    await dc1.delete(`/v1/rollout-prefix/${Prefix}`);
  }
  await dc1.delete('/v1/kv/global/?recurse');
  for (const datacenter of all) {
    for (const { Node } of (await datacenter.get<{ Node: string }[]>('/v1/catalog/nodes')) ?? []) {
      if (!Node.startsWith(datacenter.name))
        await datacenter.put('/v1/catalog/deregister', { Node });
    }
  }
}

function sceneOf(caller: Caller): Scene {
  const { federation, rolloutId: id } = caller;
  const { world, datacenters: names } = federation;
  const all = names.map((name) => new Datacenter(name, caller));
  const [dc1, dc2, dc3] = all as [Datacenter, Datacenter, Datacenter];
  let markCount = 0;
  return {
    id,
    all,
    dc1,
    dc2,
    dc3,
    sleep: (durationMs) => federation.sleep(durationMs),
    async time(work) {
      const fromMs = world.clock.nowMs();
      await work;
      return world.clock.nowMs() - fromMs;
    },
    values: (key) => Promise.all(all.map((datacenter) => datacenter.value(key))),
    async open(request, starter = dc1) {
      await starter.start(request);
      await dc2.until<PairJson[]>(
        '/v1/kv/global/app',
        (pairs) => pairs?.[0]?.Value !== btoa('old'),
      );
    },
    async inSync() {
      markCount += 1;
      const mark = `${id} ${markCount}`;
      await dc1.put('/v1/kv/global/mark', mark);
      await Promise.all(all.map((datacenter) => datacenter.shows(mark, 'global/mark')));
    },
    cut({ name }) {
      const others = names.filter((other) => other !== name);
      return world.partition([federation.namesIn(name), federation.namesIn(...others)]);
    },
    stallDisk({ name }) {
      world.disk(federation.agent(name).name).stallSyncs();
    },
    restart({ name }) {
      const server = federation.agent(name).name;
      world.crash(server);
      world.restart(server);
    },
  };
}

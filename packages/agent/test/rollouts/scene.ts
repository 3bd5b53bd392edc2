import {
  type FederationOptions,
  type SimulatedFederation,
  simulateFederation,
} from '../../src/testing/index.js';
import type { PairJson } from './datacenter.js';
import { Datacenter } from './datacenter.js';

/** The hold time of a rollout that must stay in its first wave until the test ends it. */
export const LONG = { Hold: '10m' } as const;

/** A smaller federation, for tests that need no third datacenter. */
export const TWO = { datacenters: ['dc1', 'dc2'] } as const;

const SCENE_MS_MAX = 60_000;

/** Simulated datacenters with a healthy service `web`, in which `global/app` is `old`. */
export interface Scene {
  readonly federation: SimulatedFederation;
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
  level(): Promise<void>;
  /** Cuts a datacenter off from the others. @returns a function that mends the cut. */
  cut(datacenter: Datacenter): () => void;
  /** Restarts a datacenter's only server. Its new leader knows only the replicated state. */
  restart(datacenter: Datacenter): void;
}

/** Runs a test in a {@link Scene} of its own, on virtual time. */
export async function play(
  test: (scene: Scene) => Promise<void>,
  options: Partial<FederationOptions> = {},
): Promise<void> {
  const federation = await simulateFederation({
    seed: 1,
    world: { tracesNetwork: false },
    ...options,
  });
  const scene = sceneOf(federation);
  await federation.run(async () => {
    await Promise.all(scene.all.map((datacenter) => datacenter.register()));
    await scene.dc1.put('/v1/kv/global/app', 'old');
    await Promise.all(scene.all.map((datacenter) => datacenter.shows('old')));
    await test(scene);
  }, SCENE_MS_MAX);
}

function sceneOf(federation: SimulatedFederation): Scene {
  const { world, agents } = federation;
  const names = [...new Set(agents.map(({ datacenter }) => datacenter))];
  const all = names.map((name) => new Datacenter(federation, name));
  const [dc1, dc2, dc3] = all as [Datacenter, Datacenter, Datacenter];
  let markCount = 0;
  return {
    federation,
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
    async level() {
      markCount += 1;
      const mark = String(markCount);
      await dc1.put('/v1/kv/global/mark', mark);
      await Promise.all(all.map((datacenter) => datacenter.shows(mark, 'global/mark')));
    },
    cut({ name }) {
      const others = names.filter((other) => other !== name);
      const rest = others.flatMap((other) => federation.namesIn(other));
      return world.partition([federation.namesIn(name), rest]);
    },
    restart({ name }) {
      const server = federation.agent(name).name;
      world.crash(server);
      world.restart(server);
    },
  };
}

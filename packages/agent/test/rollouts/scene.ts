import type { RolloutState } from '../../src/features/rollouts/model.js';
import { register, rolloutAt, setting, shown, start, write } from './requests.js';
import type { Site } from './site.js';
import { World, type WorldOptions } from './world.js';

/** Three datacenters with a healthy service `web`, in which `global/app` is `old`. */
export interface Scene {
  readonly world: World;
  readonly dc1: Site;
  readonly dc2: Site;
  readonly dc3: Site;
  /** The value of a key in each datacenter. */
  values(key?: string): readonly (string | undefined)[];
  /** Starts a rollout in dc1, and waits until dc2 serves a new value of `global/app`. */
  open(request?: Parameters<typeof start>[1], token?: string): Promise<void>;
  /** Waits until a datacenter sees rollout `r` in this state. @returns the rollout's reason. */
  becomes(state: RolloutState, site?: Site): Promise<string>;
  /** Waits until all datacenters have the primary's data. */
  level(): Promise<number>;
}

/** Sets up a {@link Scene}. dc1 is the primary. */
export async function startScene(options: WorldOptions = {}): Promise<Scene> {
  const world = await World.start(options);
  const [dc1, dc2, dc3] = world.sites as [Site, Site, Site];
  const token = options.access === undefined ? '' : 'root';
  const level = (): Promise<number> => world.until(() => world.isLevel());
  await world.finish(Promise.all(world.sites.map((site) => register(site))));
  await world.finish(write(dc1, setting('global/app', 'old'), { token }));
  await level();
  return {
    world,
    dc1,
    dc2,
    dc3,
    level,
    values: (key) => world.sites.map((site) => shown(site, key)),
    async open(request, caller = token) {
      await world.finish(start(dc1, request, caller));
      await world.until(() => shown(dc2) !== 'old');
    },
    async becomes(state, site = dc1) {
      await world.until(() => rolloutAt(site)?.state === state);
      return rolloutAt(site)?.reason ?? '';
    },
  };
}

/** Records the result of `read` after each log entry of a datacenter, without repetitions. */
export function record<T>(site: Site, read: () => T): readonly T[] {
  const seen = [read()];
  site.holder.onChanged(() => {
    const value = read();
    if (value !== seen.at(-1)) seen.push(value);
  });
  return seen;
}

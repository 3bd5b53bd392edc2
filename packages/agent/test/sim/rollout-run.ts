import { type Rng, seededRng } from '@konsul/runtime';
import { stateReader } from '../../src/features/federation/global-items.js';
import { roleOf, stagedTable } from '../../src/features/federation/table.js';
import { activeRollouts } from '../../src/features/rollouts/claims.js';
import { standingTable } from '../../src/features/rollouts/table.js';
import { type State, treeOf } from '../../src/store/state.js';
import { FAULTS, runApplication } from '../rollouts/application.js';
import {
  keys,
  pairOf,
  rolloutAt,
  setting,
  shown,
  start,
  steer,
  swapping,
  write,
} from '../rollouts/requests.js';
import type { Release, Site } from '../rollouts/site.js';
import { World } from '../rollouts/world.js';
import { KEYS, type Plan, RolloutOracle } from './rollout-oracle.js';

const STEP_COUNT = 20;
const PLAN_COUNT = 4;
const LOOK_INTERVAL_MS = 250;
const SETTLE_MS_MAX = 90_000;

export interface RunResult {
  readonly violations: readonly string[];
  /** How often each fault was caused, and how the rollouts ended. */
  readonly counts: Readonly<Record<string, number>>;
  /** The steps of the run, for a reader who looks for the cause of a violation. */
  readonly trace: readonly string[];
}

/** Runs rollouts in three or four datacenters under random faults, and checks the rules. */
export async function runRollouts(seed: number): Promise<RunResult> {
  const rng = seededRng(seed);
  const names = ['dc1', 'dc2', 'dc3', 'dc4'].slice(0, pick(rng, [3, 3, 3, 4]));
  const release = pick<Release>(rng, ['present', 'present', 'mixed', 'older', 'older']);
  const world = await World.start({ names, seed, releases: { [names.at(-1) ?? '']: release } });
  return await new Run(world, rng).play();
}

function pick<T>(rng: Rng, choices: readonly T[]): T {
  return choices[rng.uint32() % choices.length] as T;
}

class Run {
  readonly #world: World;
  readonly #rng: Rng;
  readonly #oracle: RolloutOracle;
  readonly #waiting: Plan[] = [];
  readonly #started: Plan[] = [];
  readonly #backups: Map<Site, State> = new Map();
  readonly #counts: Record<string, number> = {};
  readonly #trace: string[] = [];

  constructor(world: World, rng: Rng) {
    this.#world = world;
    this.#rng = rng;
    this.#oracle = new RolloutOracle(world);
  }

  async play(): Promise<RunResult> {
    const world = this.#world;
    await this.#prepare();
    // At most one network partition per run lasts long enough to trigger the timeouts of 10 s.
    let hasLongCut = false;
    for (let step = 0; step < STEP_COUNT && this.#oracle.violations.length === 0; step += 1) {
      this.#oracle.look();
      this.#takeStep(step === 0);
      const isLong: boolean = !hasLongCut && world.island.size > 0 && this.#rng.uint32() % 6 === 0;
      hasLongCut ||= isLong;
      const lookCount = isLong ? 48 : this.#rng.uint32() % 6;
      for (let look = 0; look < lookCount; look += 1) {
        await world.pass(LOOK_INTERVAL_MS);
        this.#oracle.look();
      }
      if (isLong) world.island.clear();
    }
    if (this.#oracle.violations.length === 0) await this.#settle();
    for (const site of world.sites) site.loseLeader();
    return { violations: this.#oracle.violations, counts: this.#counts, trace: this.#trace };
  }

  async #prepare(): Promise<void> {
    const [world, rng] = [this.#world, this.#rng];
    const work: Promise<unknown>[] = KEYS.slice(1).map((key) =>
      write(world.site('dc1'), setting(key, 'first')),
    );
    for (let at = 0; at < PLAN_COUNT; at += 1) {
      // Put datacenters of older releases last: a rollout whose first wave is such a datacenter is
      // refused at once.
      const order = world.sites.map(({ name, release }) => ({
        name,
        rank: rng.uint32() + (release === 'present' ? 0 : 2 ** 32),
      }));
      const [first = '', second = ''] = order
        .sort((a, b) => a.rank - b.rank)
        .map(({ name }) => name);
      const plan = {
        id: `r${at}`,
        keys: [...new Set([pick(rng, KEYS), pick(rng, KEYS)])],
        waves: pick(rng, [[[first]], [[first], [second]], [[first, second]]]),
        holdMs: pick(rng, [1000, 1000, 2000]),
        isBad: rng.uint32() % 3 === 0,
      };
      this.#waiting.push(plan);
      const application = {
        service: `service-${at}`,
        fault: pick(rng, FAULTS),
        delayMs: pick(rng, [20, 400]),
        isBad: (site: Site) => plan.keys.some((key) => shown(site, key) === plan.id),
      };
      if (plan.isBad)
        work.push(...world.sites.map((site) => runApplication(world, site, application)));
    }
    await world.finish(Promise.all(work));
    await world.until(() => world.isLevel());
  }

  /**
   * Starts a random operation or fault. The operation may fail; the run only requires that the
   * rules hold.
   */
  #takeStep(isFirst: boolean): void {
    const [world, rng] = [this.#world, this.#rng];
    const [site, other] = [pick(rng, world.sites), pick(rng, world.sites)];
    const active = activeRollouts(stateReader(other.state)).map(({ id }) => id);
    const plan = this.#started.find(({ id }) => active.includes(id)) ?? this.#started.at(-1);
    const { id, keys: own } = plan ?? { id: '', keys: KEYS };
    const key = pick(rng, [...own, ...own, ...KEYS]);
    const canary = world.sites.find((one) => shown(one, key) === id) ?? site;
    const last = world.sites.at(-1) ?? site;
    const steps: readonly (readonly [weight: number, name: string, run: () => unknown])[] = [
      [active.length === 0 && this.#waiting.length > 0 ? 16 : 1, 'start', () => this.#start(site)],
      [3, 'write', () => write(site, setting(key, `w${this.#trace.length}`))],
      [1, 'delete', () => write(site, setting(key, undefined))],
      [3, 'read and write back', () => writeBack(canary, key)],
      [2, 'cut', () => world.island.add(pick(rng, [site, canary]).name)],
      [2, 'mend', () => world.island.clear()],
      [3, 'new leader', () => this.#replaceLeader(pick(rng, [site, canary]))],
      [1, 'promotion', () => world.beginAct(site.name, 'promote')],
      [2, 'switch', () => world.beginAct(primaryOf(site), 'switch', pick(rng, [other, last]).name)],
      [1, 'pause', () => steer(site, 'pause', id)],
      [2, 'continue', () => steer(site, 'continue', id)],
      [1, 'abort', () => steer(site, 'abort', id)],
      [2, 'backup or restore', () => this.#backUpOrRestore(canary)],
    ];
    const weighted = steps.flatMap((step) => Array.from({ length: step[0] }, () => step));
    const [, name, run] = pick(rng, isFirst ? weighted.slice(0, 1) : weighted);
    const text = `${name}: ${site.name} ${other.name} ${key} ${id}`;
    this.#trace.push(`${world.clock.nowMs()} ${text}`);
    (async () => await run())().then(
      () => this.#count(name),
      (error: unknown) => this.#trace.push(`${world.clock.nowMs()}   failed (${text}): ${error}`),
    );
  }

  async #start(site: Site): Promise<void> {
    const plan = this.#waiting.shift();
    if (plan === undefined) throw new Error('all rollouts were started');
    const { id, waves, holdMs } = plan;
    this.#oracle.expect(plan);
    this.#started.push(plan);
    const writes = keys(Object.fromEntries(plan.keys.map((key) => [key, id])));
    const able = site.release === 'present' ? site : this.#world.site('dc1');
    await start(able, { id, waves, holdMs, writes, allowsOlder: true });
  }

  async #replaceLeader(site: Site): Promise<void> {
    site.loseLeader();
    await this.#world.pause(pick(this.#rng, [0, 300, 2000]));
    this.#oracle.look();
    site.elect();
  }

  #backUpOrRestore(canary: Site): void {
    const [[site, backup] = []] = this.#backups;
    if (site === undefined || backup === undefined) this.#backups.set(canary, canary.state);
    else {
      site.restore(backup);
      this.#backups.clear();
    }
  }

  /**
   * Ends all faults and upgrades all servers. Every rollout must then finish without intervention.
   */
  async #settle(): Promise<void> {
    const world = this.#world;
    const oracle = this.#oracle;
    world.island.clear();
    // Let operations end that wait for a leader or for a lost answer.
    await world.pass(2500);
    oracle.look();
    for (const site of world.sites.filter(({ release }) => release !== 'present')) {
      site.release = 'present';
      site.elect();
    }
    const continued = new Set<unknown>();
    const isOver = (): boolean => {
      if (!world.isLevel()) return false;
      const primary = world.site(primaryOf(world.site('dc1')));
      for (const rollout of activeRollouts(stateReader(primary.state))) {
        if (rollout.state !== 'paused' || continued.has(rollout)) continue;
        continued.add(rollout);
        steer(primary, 'continue', rollout.id).catch(() => continued.delete(rollout));
      }
      return this.#started.every(
        ({ id }) => !/open|paused/.test(rolloutAt(primary, id)?.state ?? ''),
      );
    };
    if (await world.within(SETTLE_MS_MAX, isOver)) this.#checkEnd();
    else if (world.isLevel()) oracle.report(5, 'a rollout never ends');
    else oracle.report('replication', 'the datacenters do not become level');
  }

  #checkEnd(): void {
    const [first, ...others] = this.#world.sites as [Site, ...Site[]];
    for (const { name, state } of this.#world.sites) {
      const count = treeOf(state, stagedTable).size + treeOf(state, standingTable).size;
      if (count > 0) this.#oracle.report(5, `${name} keeps parts of an ended rollout`);
    }
    for (const site of others) {
      const key = KEYS.find((one) => shown(site, one) !== shown(first, one));
      if (key !== undefined) this.#oracle.report(5, `${site.name} ends with another ${key}`);
    }
    for (const { id, isBad } of this.#started) {
      this.#count(
        `${isBad ? 'bad' : 'good'} rollout ${rolloutAt(first, id)?.state ?? 'not recorded'}`,
      );
    }
  }

  #count(name: string): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }
}

function primaryOf({ state }: Site): string {
  return roleOf(state).record?.primary ?? '';
}

/**
 * Simulates a client that reads a key, modifies the value and writes it back. If such a write were
 * accepted for a staged value, it would spread that value to all datacenters.
 */
function writeBack(site: Site, key: string): Promise<boolean> {
  return write(site, swapping(key, `${shown(site, key)}+`, pairOf(site, key)?.modifyIndex ?? 0));
}

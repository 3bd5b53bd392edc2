import { isOpen, isSameVersion } from '@konsul/replicator/core';
import { roleOf, stagedTable, versionTable } from '../../src/features/federation/table.js';
import { getKv, listKv } from '../../src/features/kv/pairs.js';
import { SILENCE_MS } from '../../src/features/rollouts/limits.js';
import { isActive, type Rollout } from '../../src/features/rollouts/model.js';
import { itemsOf } from '../../src/features/rollouts/records.js';
import { rolloutKey, rolloutTable } from '../../src/features/rollouts/table.js';
import { type State, treeOf } from '../../src/store/state.js';
import { ignoredWatches } from '../../src/store/watch-set.js';
import { pairOf, shown } from '../rollouts/requests.js';
import type { Site } from '../rollouts/site.js';
import type { World } from '../rollouts/world.js';

/** The keys that rollouts and other writers compete for. */
export const KEYS: readonly string[] = ['global/a', 'global/b', 'global/c', 'global/d'];

/** Time that a datacenter may need to notice a timeout and write to its log. */
const SLACK_MS = 1000;
const FLAG_BYTES = 8;

/** A rollout as its operator asked for it. It sets each of its keys to its own id. */
export interface Plan {
  readonly id: string;
  readonly keys: readonly string[];
  /** The datacenters of each wave, except for the last wave. */
  readonly waves: readonly (readonly string[])[];
  readonly holdMs: number;
  /** Whether the value breaks a service wherever it appears. */
  readonly isBad: boolean;
}

interface Course {
  readonly plan: Plan;
  /** The most waves of this rollout that any primary has opened so far. */
  openWaveCount: number;
  isDone: boolean;
  /**
   * For each datacenter, the time since which it has served the rollout's values. `longestMs` holds
   * the longest time that it served them under one leader.
   */
  readonly shownSinceMs: Map<string, number>;
  readonly longestMs: Map<string, number>;
}

/**
 * Checks the rules of rollouts after every log entry of every datacenter. The text of each
 * violation begins with the rule that was broken.
 */
export class RolloutOracle {
  readonly violations: string[] = [];
  readonly #world: World;
  readonly #courses: Course[] = [];
  /**
   * For each datacenter that is cut off from its primary, the time since which it has been cut off.
   * The time restarts when the datacenter gets a new leader.
   */
  readonly #aloneSinceMs: Map<string, number> = new Map();

  constructor(world: World) {
    this.#world = world;
    for (const site of world.sites) {
      let before = site.state;
      site.holder.onChanged((touched) => {
        if (touched === undefined) this.#checkRestored(site);
        else this.#checkChange(site, before);
        this.#checkShown(site);
        before = site.state;
      });
    }
  }

  expect(plan: Plan): void {
    const times = { shownSinceMs: new Map(), longestMs: new Map() };
    this.#courses.push({ plan, openWaveCount: 0, isDone: false, ...times });
  }

  report(rule: number | string, text: string): void {
    this.violations.push(`rule ${rule}: ${text} (at ${this.#world.clock.nowMs()} ms)`);
  }

  /** Checks the rules about time. Call it often, and before a leader or a link changes. */
  look(): void {
    const nowMs = this.#world.clock.nowMs();
    for (const site of this.#world.sites) {
      this.#noteTimes(site);
      const { name, state, leadingSinceMs = nowMs } = site;
      const isAlone =
        treeOf(state, stagedTable).size > 0 &&
        this.#world.isCut(name, roleOf(state).record?.primary ?? name);
      const sinceMs = Math.max(leadingSinceMs, (isAlone && this.#aloneSinceMs.get(name)) || nowMs);
      if (isAlone) this.#aloneSinceMs.set(name, sinceMs);
      else this.#aloneSinceMs.delete(name);
      if (nowMs - sinceMs > SILENCE_MS + SLACK_MS)
        this.report(6, `${name} is cut off and keeps a value`);
    }
  }

  #noteTimes({ name, leadingSinceMs }: Site): void {
    const nowMs = this.#world.clock.nowMs();
    for (const { shownSinceMs, longestMs } of this.#courses) {
      const durationMs = nowMs - Math.max(shownSinceMs.get(name) ?? nowMs, leadingSinceMs ?? nowMs);
      longestMs.set(name, Math.max(durationMs, longestMs.get(name) ?? 0));
    }
  }

  #checkRestored({ name, state }: Site): void {
    if (treeOf(state, stagedTable).size > 0) this.report('restore', `${name} shows a staged value`);
  }

  #checkChange(site: Site, before: State): void {
    const { name, state } = site;
    const isWriter = isOpen(roleOf(before), name) && isOpen(roleOf(state), name);
    for (const course of isWriter ? this.#courses : []) {
      const key = rolloutKey(course.plan.id);
      const [old, next] = [before, state].map((one) => treeOf(one, rolloutTable).get(key));
      if (old === undefined || next === undefined || !isActive(old)) continue;
      const isDone = next.state === 'done';
      if (isDone || next.openWaveCount > old.openWaveCount) this.#checkHold(site, course, old);
      course.openWaveCount = Math.max(course.openWaveCount, next.openWaveCount);
      course.isDone ||= isDone;
      const versions = [before, state].map((one) => treeOf(one, versionTable));
      const written = old.changes.find(
        ({ key }) => versions[0]?.get(key) !== versions[1]?.get(key),
      );
      if (written !== undefined && !isDone)
        this.report(9, `${name} wrote ${written.key} during ${old.id}`);
    }
    for (const key of KEYS) {
      const [old, next] = [pairOf({ state: before }, key), pairOf(site, key)];
      if (next === old) continue;
      const floors = indexesOf(before, key);
      if (indexesOf(state, key).some((index, at) => index < (floors[at] ?? 0)))
        this.report(14, `the index of ${key} fell in ${name}`);
      const wasStaged = treeOf(before, stagedTable).get(key) !== undefined;
      if (wasStaged && shown(site, key) === shown({ state: before }, key))
        this.report(14, `${key} woke readers in ${name}`);
    }
  }

  #checkHold(primary: Site, { plan, longestMs }: Course, rollout: Rollout): void {
    const { waves, openWaveCount, state } = rollout;
    if (state !== 'open') this.report(7, `${plan.id} went on while it was ${state}`);
    if ((waves[openWaveCount - 1]?.watched.length ?? 0) === 0) return;
    this.look();
    const ledMs = this.#world.clock.nowMs() - (primary.leadingSinceMs ?? 0);
    if (ledMs < plan.holdMs)
      this.report(7, `a new leader of ${primary.name} did not hold ${plan.id}`);
    for (const name of waves.flatMap(({ watched }) => watched)) {
      if ((longestMs.get(name) ?? 0) < plan.holdMs)
        this.report(7, `${name} did not hold ${plan.id}`);
    }
  }

  #checkShown(site: Site): void {
    const { name, state } = site;
    const items = itemsOf(state);
    const values = new Map(KEYS.map((key) => [key, shown(site, key)]));
    const held = KEYS.map((key) =>
      new TextDecoder().decode(items.get(key)?.value?.slice(FLAG_BYTES)),
    );
    this.#noteTimes(site);
    for (const { plan, openWaveCount, isDone, shownSinceMs } of this.#courses) {
      const { id, keys, waves, isBad } = plan;
      const count = keys.filter((key) => values.get(key) === id).length;
      if (count === 0) shownSinceMs.delete(name);
      else if (!shownSinceMs.has(name)) shownSinceMs.set(name, this.#world.clock.nowMs());
      const wave = 1 + [...waves, [name]].findIndex((names) => names.includes(name));
      if (count > 0 && isBad && wave > 1) this.report(3, `the bad ${id} reached ${name}`);
      if (isDone) continue;
      if (count > 0 && wave > openWaveCount) this.report(1, `${name} shows ${id} before its wave`);
      if (count > 0 && count < keys.length) this.report(2, `${name} shows a part of ${id}`);
      if (held.some((value) => value.startsWith(id))) this.report(9, `${id} leaked into ${name}`);
    }
    for (const { key, value } of treeOf(state, stagedTable).entries()) {
      const rollout = treeOf(state, rolloutTable).get(rolloutKey(value.owner));
      const base = rollout?.changes.find((change) => change.key === key)?.base;
      const item = items.get(key);
      const isOverBase =
        item?.value === undefined ? base === undefined : base && isSameVersion(base, item.version);
      if (!isOverBase)
        this.report(10, `${name} shows ${value.owner} over another version of ${key}`);
    }
  }
}

/** Returns the indexes that two reads report: a read of this key, and a read of all global keys. */
function indexesOf(state: State, key: string): readonly number[] {
  return [getKv(state, key, ignoredWatches).index, listKv(state, 'global/', ignoredWatches).index];
}

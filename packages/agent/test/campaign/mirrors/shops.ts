// A hub that mirrors two shops, which both mirror the hub, with the steps of their operators.
import type * as api from '@konsul/client/api';
import { randomUuid, writeFileAtomically } from '@konsul/runtime/internal';
import type { SimulatedAgent, SimulatedFederation } from '../../../src/testing/index.js';
import { eraseDisk } from '../../support/erase-disk.js';
import { BrokenPromise, StoryRun } from '../story-run.js';
import { History, type Keys, PROMISES, type Sight, textOf } from './history.js';
import { Stops } from './stops.js';

export const HUB = 'hub';
/** The first is the primary, which is never rebuilt, since it holds the tokens. */
export const SHOPS = ['shop-1', 'shop-2'] as const;
export const ALL = ['shop-1', 'hub', 'shop-2'] as const;
export const QUOTA_KEY_COUNT = 150;
const TOKEN = '7c1f3b1e-52a8-4c0f-9a52-6f2f0c7d9e10';
const STEPS = 'the steps of the story succeed';
/** The status says `current` for 150 s, and a new leader takes a moment to correct it. */
const CURRENT_MS = 152_000;
/** A restored reader has the status of its backup for this long. */
const RESTORED_MS = 2000;
const REBUILD_MS = 5000;

const isWaiting = (state: api.CopyState): boolean => state === 'replaced' || state === 'differs';

const stateIn = (status: string = '{}') => (JSON.parse(status) as Partial<api.CopyStatus>).State;

/** The datacenters that one copies from, and that copy from it. */
export const peersOf = (one: string): readonly string[] => (one === HUB ? SHOPS : [HUB]);

export class Shops extends StoryRun {
  readonly history: History = new History();
  readonly stops: Stops = new Stops();
  readonly #hasAreas: boolean;
  readonly #hasAcl: boolean;
  readonly #hasFixedIds: boolean;
  /** Odd while a datacenter is being restored or rebuilt. */
  readonly #generations = new Map<string, number>();
  /** The time at which a datacenter has last lost its disks. */
  readonly #rebuiltAtMs = new Map<string, number>();
  #hubReplacedAtMs = -Infinity;
  #isHiding = false;

  constructor(
    federation: SimulatedFederation,
    story: { topology: string; acl: boolean; hasFixedIds: boolean },
  ) {
    super(federation);
    this.#hasAreas = story.topology === 'areas';
    this.#hasAcl = story.acl;
    this.#hasFixedIds = story.hasFixedIds;
  }

  #at(datacenter: string): SimulatedAgent {
    const { agents, world } = this.federation;
    const inside = agents.filter((one) => one.datacenter === datacenter);
    return inside.find(({ name }) => world.isRunning(name)) ?? (inside[0] as SimulatedAgent);
  }

  #must(datacenter: string, line: string, body?: unknown) {
    return this.until(STEPS, () => this.ask(this.#at(datacenter), line, body));
  }

  /** The values below a prefix; undefined if the datacenter does not answer. */
  async #read(datacenter: string, prefix: string): Promise<Keys | undefined> {
    const path = `/v1/kv/${prefix}?recurse&consistent`;
    const answer = await this.#at(datacenter)
      .request('GET', path, { timeoutMs: 2000 })
      .catch(() => undefined);
    if (answer?.status !== 200) return answer?.status === 404 ? {} : undefined;
    const pairs = answer.json<api.KvPair[]>();
    return Object.fromEntries(
      pairs.map(({ Key, Value }) => [Key.slice(prefix.length), atob(Value ?? '')]),
    );
  }

  #mustRead(datacenter: string, prefix: string): Promise<Keys> {
    return this.until(STEPS, () => this.#read(datacenter, prefix));
  }

  async start(): Promise<void> {
    if (this.#hasAcl) {
      await this.#must(SHOPS[0], 'PUT acl/policy', { Name: 'mirror' });
      await this.setHidden(undefined);
      await this.#must(SHOPS[0], 'PUT acl/token', {
        SecretID: TOKEN,
        Policies: [{ Name: 'mirror' }],
      });
    }
    for (const shop of SHOPS) await this.#record(shop);
    for (const datacenter of ALL) await this.define(datacenter);
  }

  async define(datacenter: string, fields: { Adopt?: true } = {}): Promise<void> {
    const Token = this.#hasAcl ? TOKEN : '';
    const gather = {
      From: 'shop-*',
      Prefix: 'out/',
      To: 'sites/{datacenter}/',
      MaxBytes: QUOTA_KEY_COUNT * 256,
    };
    const mirror = datacenter === HUB ? gather : { From: HUB, Prefix: 'sites/', To: 'sites/' };
    await this.until(STEPS, async () => {
      if ((await this.#mirrorAt(datacenter)) !== undefined) return true;
      const body = { ...mirror, ...fields, Token };
      const isCreated = await this.ask(this.#at(datacenter), 'POST mirror', body);
      // A new mirror is refused unless its token may read the whole folder of a source.
      if (!isCreated && this.#isHiding) await this.setHidden(undefined);
      return false;
    });
  }

  async askAgain(reader: string): Promise<void> {
    const { ID } = await this.until(STEPS, () => this.#mirrorAt(reader));
    await this.#must(reader, `PUT mirror/${ID}`, {});
  }

  /** Keeps the keys. */
  async deleteMirror(datacenter: string): Promise<void> {
    const { ID } = await this.until(STEPS, () => this.#mirrorAt(datacenter));
    await this.#must(datacenter, `DELETE mirror/${ID}`);
  }

  /** The copied keys of a datacenter with their indexes, and without the statuses. */
  async indexedKeys(datacenter: string): Promise<string[]> {
    const answer = await this.#at(datacenter).request('GET', '/v1/kv/sites/?recurse&consistent');
    return (answer.status === 404 ? [] : answer.json<api.KvPair[]>())
      .filter(({ Key }) => !Key.endsWith('/'))
      .map(({ Key, ModifyIndex }) => `${Key} at ${ModifyIndex}`);
  }

  async #mirrorAt(datacenter: string): Promise<api.Mirror | undefined> {
    return (await this.ask(this.#at(datacenter), 'GET mirror'))?.json<api.Mirror[]>()[0];
  }

  /** Hides a prefix from the mirrors' token, or nothing. */
  async setHidden(prefix: string | undefined): Promise<void> {
    if (!this.#hasAcl) return;
    const rule = (name: string, policy: string) => `key_prefix "${name}" { policy = "${policy}" }`;
    const Rules = [
      rule('out/', 'read'),
      rule('sites/', 'read'),
      prefix ? rule(prefix, 'deny') : '',
    ].join('\n');
    const { ID } = (await this.#must(SHOPS[0], 'GET acl/policy/name/mirror')).json<api.AclPolicy>();
    if (await this.ask(this.#at(SHOPS[0]), `PUT acl/policy/${ID}`, { Name: 'mirror', Rules }))
      this.#isHiding = prefix !== undefined;
  }

  async #record(shop: string): Promise<void> {
    this.history.record(shop, await this.#mustRead(shop, 'out/'), this.nowMs);
  }

  /** Runs a transaction at a shop. Its deletions are on purpose. */
  async write(shop: string, operations: readonly object[]): Promise<void> {
    const [startMs, before] = [this.nowMs, this.history.keysOf(shop)];
    await this.#must(
      shop,
      'PUT txn',
      operations.map((KV) => ({ KV })),
    );
    await this.#record(shop);
    const deleted = Object.keys(before).filter((name) => !(name in this.history.keysOf(shop)));
    this.history.release(ALL, shop, deleted, startMs);
    this.count('transactions');
  }

  async tryToWrite(reader: string, line: string, body?: unknown): Promise<void> {
    const copies = (await this.#mirrorAt(reader))?.Copies ?? [];
    if (!copies.some(({ To }) => 'sites/shop-2/'.startsWith(To))) return;
    await this.never(PROMISES.readOnly, this.#at(reader), line);
    if (await this.ask(this.#at(reader), 'PUT txn', body))
      throw new BrokenPromise(PROMISES.readOnly, line);
    this.count('refused writes');
  }

  async crashLeader(datacenter: string, downMs: number): Promise<void> {
    const { agents, world, sleep } = this.federation;
    const address = (await this.#must(datacenter, 'GET status/leader')).json<string>();
    const leader = agents.find((one) => address.startsWith(`${one.address}:`));
    if (leader === undefined) return;
    world.crash(leader.name);
    await sleep(downMs);
    world.restart(leader.name);
    await this.#mustRead(datacenter, 'out/');
  }

  async backupOf(datacenter: string): Promise<Uint8Array> {
    return (await this.#must(datacenter, 'GET snapshot')).bytes;
  }

  /** A copy follows a restore in its source's own cluster. */
  async restoreInPlace(datacenter: string, backup: Uint8Array): Promise<void> {
    const startMs = this.nowMs;
    await this.restore(datacenter, backup);
    this.#releaseMissing(datacenter, datacenter === HUB ? SHOPS : ALL, startMs);
  }

  /** The restored copies meet the clusters that have replaced their sources since the backup. */
  async restore(datacenter: string, backup: Uint8Array): Promise<void> {
    for (const source of peersOf(datacenter).filter((one) => this.#rebuiltAtMs.has(one)))
      this.stops.allowUntilAccepted([datacenter, source], 'replaced');
    await this.#replace(datacenter, () =>
      this.#must(datacenter, 'PUT snapshot?force&recover', backup),
    );
  }

  /** Lets readers lose the keys and values that a datacenter lacks. A hub that has just changed may lack any. */
  #releaseMissing(source: string, readers: readonly string[], atMs: number): void {
    const { history } = this;
    for (const shop of source === HUB ? SHOPS : [source]) {
      const kept = source === HUB ? {} : history.keysOf(shop);
      const missing = [...history.namesBeside(shop, kept), ...history.valuesAfter(shop, kept)];
      history.release(readers, shop, missing, atMs);
    }
  }

  /** Starts a datacenter on empty disks, and links it. */
  async rebuild(datacenter: string): Promise<void> {
    const { world, namesIn, sleep, agents } = this.federation;
    this.#rebuiltAtMs.set(datacenter, this.nowMs);
    for (const reader of peersOf(datacenter)) this.stops.allow([reader, datacenter], 'replaced');
    await this.#replace(datacenter, async () => {
      for (const name of namesIn(datacenter)) world.crash(name);
      for (const name of namesIn(datacenter)) await this.#erase(name, datacenter);
      await sleep(REBUILD_MS);
      for (const name of namesIn(datacenter)) world.restart(name);
      for (const peer of this.#hasAreas ? ALL.filter((name) => name !== datacenter) : []) {
        const RetryJoin = agents
          .filter((one) => one.datacenter === peer)
          .map(({ address }) => address);
        await this.#must(datacenter, 'POST operator/area', { PeerDatacenter: peer, RetryJoin });
      }
      await this.#mustRead(datacenter, 'out/');
    });
  }

  /** An erased disk keeps the file with the ids of its node and its cluster. */
  async #erase(name: string, datacenter: string): Promise<void> {
    const { world } = this.federation;
    const disk = world.disk(name);
    await eraseDisk(disk);
    const { clusterId, ...identity } = JSON.parse(
      Buffer.from(await disk.readFile('/data/konsul.json')).toString(),
    );
    if (!this.#hasFixedIds || datacenter === HUB)
      identity.nodeId = randomUuid(world.rng(`${name} at ${this.nowMs}`));
    await writeFileAtomically(disk, '/data', 'konsul.json', Buffer.from(JSON.stringify(identity)));
  }

  async #replace(datacenter: string, change: () => Promise<unknown>): Promise<void> {
    const next = () =>
      this.#generations.set(datacenter, (this.#generations.get(datacenter) ?? 0) + 1);
    const startMs = this.nowMs;
    next();
    await change();
    if (datacenter === HUB) this.#hubReplacedAtMs = this.nowMs;
    else await this.#record(datacenter);
    next();
    // A hub that has gone back cannot know that a shop has, too, and passes its values on as new ones.
    for (const shop of this.#generations.has(HUB) ? SHOPS : []) {
      const undone = this.history.valuesAfter(shop, this.history.keysOf(shop));
      this.history.release(ALL, shop, undone, startMs);
    }
  }

  /** Accepts only the sources that the story has given a cause. */
  async acceptAll(): Promise<void> {
    for (const reader of ALL) {
      const { ID, Copies = [] } = (await this.#mirrorAt(reader)) ?? {};
      for (const { Datacenter, State } of Copies) {
        if (!isWaiting(State) || !this.stops.mayNeedAcceptance([reader, Datacenter])) continue;
        this.#releaseMissing(Datacenter, reader === HUB ? ALL : [reader], this.nowMs);
        await this.ask(this.#at(reader), `PUT mirror/${ID}/accept/${Datacenter}`);
        this.count(`acceptances of a copy that is ${State}`);
      }
    }
  }

  /** Reads all copies of one datacenter. The list comes first, since the keys only get newer. */
  async look(reader: string): Promise<readonly Sight[]> {
    const generation = this.#generations.get(reader) ?? 0;
    const startMs = this.nowMs;
    const listed = reader === HUB ? ((await this.#mirrorAt(HUB))?.Copies ?? []) : [];
    const all = await this.#read(reader, 'sites/');
    if (
      all === undefined ||
      generation % 2 === 1 ||
      generation !== (this.#generations.get(reader) ?? 0)
    )
      return [];
    if (reader !== HUB) this.stops.see([reader, HUB], stateIn(all['']), startMs);
    for (const shop of SHOPS) {
      const below = Object.entries(all).filter(([name]) => name.startsWith(`${shop}/`));
      const { '': status, ...keys } = Object.fromEntries(
        below.map(([name, value]) => [name.slice(shop.length + 1), value]),
      );
      const State = stateIn(status);
      if (reader === HUB) this.stops.see([HUB, shop], State, startMs);
      const { AgeMs = Infinity } = listed.find(({ Datacenter }) => Datacenter === shop) ?? {};
      const isCurrent =
        reader === HUB && State === 'current' && startMs > this.#hubReplacedAtMs + RESTORED_MS;
      const claimedMs = Math.max(startMs - AgeMs - 2, isCurrent ? startMs - CURRENT_MS : -Infinity);
      this.history.sights.push({ reader, shop, keys, atMs: this.nowMs, claimedMs, generation });
      if (reader === HUB) this.count(`looks at the hub's copy, which is ${State ?? 'not begun'}`);
    }
    return this.history.sights.slice(-SHOPS.length);
  }

  /** A copy stays `current` until it notices that its source is gone. */
  #isFollowing({ Datacenter, State, AgeMs = Infinity }: api.MirrorCopy): boolean {
    const rebuiltAtMs = this.#rebuiltAtMs.get(Datacenter) ?? -Infinity;
    return State === 'current' && this.nowMs - AgeMs > rebuiltAtMs + REBUILD_MS / 2;
  }

  /** Accepts what may have stopped, and waits until every copy is current and equal to its shop. */
  async converge(): Promise<void> {
    let waiting: string | undefined;
    const isInSync = async (reader: string): Promise<boolean> => {
      const sights = await this.look(reader);
      const copies = (await this.#mirrorAt(reader))?.Copies ?? [];
      const { Datacenter, Reason } = copies.find(({ State }) => isWaiting(State)) ?? {};
      waiting = Datacenter && `${Datacenter} at ${reader} needs an acceptance: ${Reason}`;
      return (
        sights.length > 0 &&
        sights.every(({ shop, keys }) => textOf(keys) === textOf(this.history.keysOf(shop))) &&
        copies.length > 0 &&
        copies.every((copy) => this.#isFollowing(copy))
      );
    };
    await this.until(PROMISES.converges, async () => {
      await this.setHidden(undefined);
      await this.acceptAll();
      await this.federation.sleep(1500);
      for (const reader of [HUB, ...SHOPS]) if (!(await isInSync(reader))) return false;
      return true;
    }).catch((error: unknown) => {
      throw waiting === undefined ? error : new BrokenPromise(PROMISES.healthy, waiting);
    });
    this.stops.end(this.nowMs);
  }
}

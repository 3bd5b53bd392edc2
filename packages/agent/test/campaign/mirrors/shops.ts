// A hub that mirrors two shops, which both mirror the hub, with the steps of their operators.
import type * as api from '@konsul/client/api';
import { randomUuid, writeFileAtomically } from '@konsul/runtime';
import type { SimulatedAgent, SimulatedFederation } from '../../../src/testing/index.js';
import { eraseDisk } from '../../support/erase-disk.js';
import { BrokenPromise, StoryRun } from '../story-run.js';
import { History, type Keys, PROMISES, type Sight, textOf } from './history.js';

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

export class Shops extends StoryRun {
  readonly history: History = new History();
  readonly #hasAreas: boolean;
  readonly #hasAcl: boolean;
  readonly #hasFixedIds: boolean;
  readonly #backups = new Map<string, Uint8Array>();
  /** Odd while a datacenter is being restored or rebuilt. */
  readonly #generations = new Map<string, number>();
  #hubReplacedAtMs = -Infinity;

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
    for (const datacenter of ALL) await this.#define(datacenter);
  }

  async #define(datacenter: string): Promise<void> {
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
      await this.ask(this.#at(datacenter), 'POST mirror', { ...mirror, Token });
      return false;
    });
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
    await this.ask(this.#at(SHOPS[0]), `PUT acl/policy/${ID}`, { Name: 'mirror', Rules });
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
    this.count('crashed leaders');
  }

  async save(datacenter: string): Promise<void> {
    this.#backups.set(datacenter, (await this.#must(datacenter, 'GET snapshot')).bytes);
  }

  /** A copy follows the restore of its source. */
  async restore(datacenter: string): Promise<void> {
    const startMs = this.nowMs;
    await this.#replace(datacenter, () =>
      this.#must(datacenter, 'PUT snapshot?force', this.#backups.get(datacenter)),
    );
    await this.#releaseMissing(datacenter, datacenter === HUB ? SHOPS : ALL, startMs);
    this.count(`restores of ${datacenter === HUB ? 'the hub' : 'a shop'}`);
  }

  /** Lets readers lose the keys that a datacenter lacks. A hub that has just changed may lack any. */
  async #releaseMissing(source: string, readers: readonly string[], atMs: number): Promise<void> {
    const { history } = this;
    for (const shop of source === HUB ? SHOPS : [source]) {
      const kept = source === HUB ? {} : history.keysOf(shop);
      history.release(readers, shop, history.namesBeside(shop, kept), atMs);
    }
  }

  async rebuild(datacenter: string): Promise<void> {
    const { world, namesIn, sleep, agents } = this.federation;
    await this.#replace(datacenter, async () => {
      for (const name of namesIn(datacenter)) world.crash(name);
      for (const name of namesIn(datacenter)) await this.#erase(name, datacenter);
      await sleep(5000);
      for (const name of namesIn(datacenter)) world.restart(name);
      for (const peer of this.#hasAreas ? ALL.filter((name) => name !== datacenter) : []) {
        const RetryJoin = agents
          .filter((one) => one.datacenter === peer)
          .map(({ address }) => address);
        await this.#must(datacenter, 'POST operator/area', { PeerDatacenter: peer, RetryJoin });
      }
      await this.#mustRead(datacenter, 'out/');
    });
    await this.#define(datacenter);
    this.count(`rebuilds of ${datacenter === HUB ? 'the hub' : 'a shop'}`);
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
    next();
    await change();
    if (datacenter === HUB) this.#hubReplacedAtMs = this.nowMs;
    else await this.#record(datacenter);
    next();
  }

  async acceptAll(): Promise<void> {
    for (const reader of ALL) {
      const { ID, Copies = [] } = (await this.#mirrorAt(reader)) ?? {};
      for (const { Datacenter } of Copies.filter(({ State }) => State === 'replaced')) {
        await this.#releaseMissing(Datacenter, reader === HUB ? ALL : [reader], this.nowMs);
        await this.ask(this.#at(reader), `PUT mirror/${ID}/accept/${Datacenter}`);
        this.count('accepted sources');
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
    for (const shop of SHOPS) {
      const below = Object.entries(all).filter(([name]) => name.startsWith(`${shop}/`));
      const { '': status, ...keys } = Object.fromEntries(
        below.map(([name, value]) => [name.slice(shop.length + 1), value]),
      );
      const { State } = JSON.parse(status ?? '{}') as Partial<api.CopyStatus>;
      const { AgeMs = Infinity } = listed.find(({ Datacenter }) => Datacenter === shop) ?? {};
      const isCurrent =
        reader === HUB && State === 'current' && startMs > this.#hubReplacedAtMs + RESTORED_MS;
      const claimedMs = Math.max(startMs - AgeMs - 2, isCurrent ? startMs - CURRENT_MS : -Infinity);
      this.history.sights.push({ reader, shop, keys, atMs: this.nowMs, claimedMs, generation });
      if (reader === HUB) this.count(`looks at the hub's copy, which is ${State ?? 'not begun'}`);
    }
    return this.history.sights.slice(-SHOPS.length);
  }

  /** Accepts what has stopped, and waits until every copy is current and equal to its shop. */
  async converge(): Promise<void> {
    await this.until(PROMISES.converges, async () => {
      await this.setHidden(undefined);
      await this.acceptAll();
      await this.federation.sleep(1500);
      for (const reader of ALL) {
        const sights = await this.look(reader);
        const copies = (await this.#mirrorAt(reader))?.Copies ?? [];
        const isEqual = sights.every(
          ({ shop, keys }) => textOf(keys) === textOf(this.history.keysOf(shop)),
        );
        if (
          !isEqual ||
          sights.length === 0 ||
          copies.length === 0 ||
          copies.some(({ State }) => State !== 'current')
        )
          return false;
      }
      return true;
    });
  }
}

// The writes of the shops, and the faults and procedures of a story.
import type { Rng } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import { BrokenPromise, chooser } from '../story-run.js';
import { PROMISES } from './history.js';
import { ALL, HUB, peersOf, SHOPS, type Shops } from './shops.js';

/** These begin with an empty disk, so the primary has none of them. */
export const REBUILDS = ['rebuild', 'new disk', 'move', 'reinstall'] as const;

export type Fault =
  | (typeof REBUILDS)[number]
  | 'cut'
  | 'long cut'
  | 'crash'
  | 'hide'
  | 'flood'
  | 'churn'
  | 'restore'
  | 'adopt'
  | 'accept';

const FOLDERS = ['', 'a/', 'a/b/', 'c/'];

export class Steps {
  readonly #shops: Shops;
  readonly #rng: Rng;
  readonly #oneOf: ReturnType<typeof chooser>;
  readonly #backups = new Map<string, Uint8Array>();
  #serial = 0;

  constructor(shops: Shops, rng: Rng) {
    this.#shops = shops;
    this.#rng = rng;
    this.#oneOf = chooser(rng);
  }

  async saveAll(): Promise<void> {
    for (const name of ALL) this.#backups.set(name, await this.#shops.backupOf(name));
  }

  async inflict(fault: Fault, datacenter: string): Promise<void> {
    const shops = this.#shops;
    const { world, namesIn } = shops.federation;
    const backup = this.#backups.get(datacenter) as Uint8Array;
    if (fault === 'cut' || fault === 'long cut') {
      const heal = world.partition([
        namesIn(datacenter),
        namesIn(...ALL.filter((name) => name !== datacenter)),
      ]);
      await this.writeFor(fault === 'cut' ? 8000 : 150_000);
      // The tombstones of the last deletions expire, too.
      await shops.federation.sleep(this.#oneOf(1000, 25_000));
      heal();
    } else if (fault === 'hide') {
      await shops.setHidden(datacenter === HUB ? 'sites/shop-2/a/' : 'out/a/');
      await this.writeFor(8000);
      if (this.#oneOf(true, true, false)) await shops.setHidden(undefined);
    } else if (fault === 'flood') await this.#flood(datacenter);
    else if (fault === 'churn') await this.#churn(datacenter);
    else if (fault === 'crash')
      await shops.crashLeader(datacenter, randomBetween(this.#rng, 100, 8000));
    else if (fault === 'accept') await shops.acceptAll();
    else if (fault === 'adopt') await this.#adopt(datacenter);
    else if (fault === 'restore') await shops.restoreInPlace(datacenter, backup);
    else if (fault === 'rebuild') await this.#loseDisk(datacenter, undefined);
    else if (fault === 'new disk')
      await this.#loseDisk(datacenter, await this.#lastBackup(datacenter, backup));
    else if (fault === 'move') await this.#move(datacenter, backup);
    else await this.#reinstall(datacenter);
    shops.count(`${fault} at ${datacenter === HUB ? 'the hub' : 'a shop'}`);
  }

  /** An old backup lacks keys, which stops a copy anyway. So most lack only the newest values. */
  async #lastBackup(datacenter: string, oldBackup: Uint8Array): Promise<Uint8Array> {
    if (this.#oneOf(true, false, false)) return oldBackup;
    const shops = this.#shops;
    await shops.converge();
    const backup = await shops.backupOf(datacenter);
    await this.#overwrite(SHOPS[1]);
    await shops.federation.sleep(4000);
    return backup;
  }

  /** The datacenter loses data for good, so its readers may wait for an operator. */
  async #loseDisk(datacenter: string, backup: Uint8Array | undefined): Promise<void> {
    const shops = this.#shops;
    for (const reader of peersOf(datacenter))
      shops.stops.allowUntilAccepted([reader, datacenter], 'replaced');
    await shops.rebuild(datacenter);
    if (backup === undefined) return await shops.define(datacenter);
    await shops.restore(datacenter, backup);
    // The readers meet the backup before a shop deletes a key, which would stop them anyway.
    for (const reader of peersOf(datacenter)) await shops.askAgain(reader);
    await shops.federation.sleep(4000);
  }

  /** Nothing is lost: a shop has a complete backup, and the hub copies again what its old one lacks. */
  async #move(datacenter: string, oldBackup: Uint8Array): Promise<void> {
    const shops = this.#shops;
    await shops.converge();
    const backup = datacenter === HUB ? oldBackup : await shops.backupOf(datacenter);
    await shops.rebuild(datacenter);
    await shops.restore(datacenter, backup);
    await shops.converge();
  }

  /** Nothing is lost: a shop writes all its keys anew, and the hub copies them again. */
  async #reinstall(datacenter: string): Promise<void> {
    const shops = this.#shops;
    await shops.converge();
    const names = Object.keys(shops.history.keysOf(datacenter));
    await shops.rebuild(datacenter);
    await shops.define(datacenter);
    if (names.length > 0)
      await shops.write(
        datacenter,
        names.map((name) => this.#set(name)),
      );
    await shops.converge();
  }

  /** A new mirror adopts the keys of a deleted one. Meanwhile the shops may have changed theirs. */
  async #adopt(reader: string): Promise<void> {
    const shops = this.#shops;
    const isBehind = this.#oneOf(true, true, false);
    await shops.converge();
    await shops.deleteMirror(reader);
    if (isBehind) {
      for (const source of peersOf(reader))
        shops.stops.allowUntilAccepted([reader, source], 'differs');
      await (this.#oneOf(true, false) ? this.writeFor(1000) : this.#overwrite(SHOPS[1]));
    }
    await shops.federation.sleep(2500);
    const before = await shops.indexedKeys(reader);
    await shops.define(reader, { Adopt: true });
    await shops.federation.sleep(2000);
    const after = await shops.indexedKeys(reader);
    const changed = before.filter((key) => !after.includes(key));
    if (changed.length > 0) throw new BrokenPromise(PROMISES.adopts, `${reader}: ${changed}`);
  }

  /** Changes values, and neither adds nor deletes a key. */
  async #overwrite(shop: string): Promise<void> {
    const names = Object.keys(this.#shops.history.keysOf(shop)).slice(0, 5);
    const operations = names.map((name) => this.#set(name));
    if (operations.length > 0) await this.#shops.write(shop, operations);
  }

  /** An outbox that fits the quota. Its deleted keys exceed the quota, but not their own bound. */
  async #churn(shop: string): Promise<void> {
    const empty = { Verb: 'delete-tree', Key: 'out/box/' };
    for (let round = 0; round < 4; round += 1) {
      const keys = Array.from({ length: 50 }, () => this.#set(`box/${this.#serial}`));
      await this.#shops.write(shop, [empty, ...keys]);
      await this.#shops.federation.sleep(2000);
    }
    await this.#shops.write(shop, [empty]);
  }

  /** The shops write, and somebody tries to write to a copy. */
  async writeFor(durationMs: number): Promise<void> {
    const shops = this.#shops;
    for (const endMs = shops.nowMs + durationMs; shops.nowMs < endMs;) {
      const shop = this.#oneOf(...SHOPS);
      await shops.write(
        shop,
        Array.from({ length: this.#oneOf(1, 2, 5) }, () => this.#operation(shop)),
      );
      await shops.federation.sleep(randomBetween(this.#rng, 0, durationMs / 3));
    }
    const line = this.#oneOf(
      'PUT kv/sites/shop-2/k',
      'DELETE kv/sites/?recurse',
      'DELETE kv/sites/shop-2/',
    );
    await shops.tryToWrite(this.#oneOf(...ALL), line, [
      { KV: { Verb: 'delete-tree', Key: 'sites/shop-2/' } },
    ]);
  }

  /** Puts a log so far ahead that a rebuilt one does not pass it. */
  async lengthenLog(shop: string): Promise<void> {
    const agent = this.#shops.federation.agent(shop);
    for (let count = 0; count < 300; count += 1)
      await agent.request('PUT', '/v1/kv/other', { body: `${count}` });
  }

  #operation(shop: string): object {
    const names = Object.keys(this.#shops.history.keysOf(shop));
    const kind =
      names.length < 3
        ? 'add'
        : this.#oneOf(
            'add',
            'add',
            'add',
            'add',
            'set',
            'set',
            'set',
            'set',
            'delete',
            'delete',
            'tree',
          );
    if (kind === 'tree')
      return { Verb: 'delete-tree', Key: `out/${this.#oneOf('a', 'a/b/', 'c/', 'k')}` };
    if (kind === 'delete') return { Verb: 'delete', Key: `out/${this.#oneOf(...names)}` };
    return this.#set(
      kind === 'set' ? this.#oneOf(...names) : `${this.#oneOf(...FOLDERS)}k${this.#serial}`,
    );
  }

  #set(name: string): object {
    this.#serial += 1;
    return { Verb: 'set', Key: `out/${name}`, Value: btoa(`v${this.#serial}`) };
  }

  async #flood(shop: string): Promise<void> {
    this.#shops.stops.allow([HUB, shop], 'too-large');
    const some = () => Array.from({ length: 60 }, () => this.#set(`flood/${this.#serial}`));
    for (let count = 0; count < 3; count += 1) {
      await this.#shops.write(shop, some());
      await this.#shops.federation.sleep(2000);
    }
    await this.#shops.write(shop, [{ Verb: 'delete-tree', Key: 'out/flood/' }]);
  }
}

import { setImmediate } from 'node:timers/promises';
import { holdsVersion, levelOf } from '@konsul/replicator/core';
import { type Rng, randomBetween, seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { roleOf } from '../../src/features/federation/table.js';
import type { ServerEndpoint } from '../../src/request/endpoint.js';
import type { RequestGateway, ServeOptions } from '../../src/request/gateway.js';
import { RequestError } from '../../src/request/request-error.js';
import { isMalformed } from '../../src/store/codec.js';
import type { ClosedDatacenter } from '../support/closed-datacenter.js';
import { type Release, Site } from './site.js';

/** Time after which a request or answer that was dropped by a network partition counts as lost. */
const LOSS_MS = 1500;
const WAIT_MS_MAX = 120_000;

export interface WorldOptions {
  /** The names of the datacenters. The first one becomes the primary. Default: dc1, dc2 and dc3. */
  readonly names?: readonly string[];
  /** The releases of datacenters that do not run the present one. */
  readonly releases?: Readonly<Record<string, Release>>;
  /**
   * Turns access control on. The primary begins with this state, in which the token `root` may do
   * everything.
   */
  readonly access?: ClosedDatacenter;
  readonly seed?: number;
}

/** A federation on virtual time. Messages between its datacenters take 5 to 80 ms. */
export class World {
  readonly clock: VirtualClock = new VirtualClock();
  readonly sites: readonly Site[];
  /** The datacenters that are cut off. They reach each other, but none of the rest. */
  readonly island: Set<string> = new Set();
  readonly #rng: Rng;

  private constructor({ names = ['dc1', 'dc2', 'dc3'], releases, access, seed = 1 }: WorldOptions) {
    this.#rng = seededRng(seed);
    this.sites = names.map(
      (name) =>
        new Site({
          name,
          release: releases?.[name] ?? 'present',
          hasAcls: access !== undefined,
          clock: this.clock,
          rng: seededRng(this.#rng.uint32()),
          sites: () => this.sites,
          gateway: {
            serve: (endpoint, request, options = {}) =>
              this.#serve(name, endpoint, request, options),
          } as RequestGateway,
        }),
    );
    if (access !== undefined) {
      this.sites[0]?.holder.abandon(access.holder.state, access.holder.appliedIndex);
    }
  }

  /** Creates a federation, and waits until all datacenters have joined it. */
  static async start(options: WorldOptions = {}): Promise<World> {
    const world = new World(options);
    for (const site of world.sites) site.elect();
    const [primary = '', ...others] = world.sites.map(({ name }) => name);
    await world.act(primary, 'found');
    await world.finish(Promise.all(others.map((name) => world.beginAct(name, 'join', primary))));
    await world.until(() => world.isLevel());
    return world;
  }

  site(name: string): Site {
    const site = this.sites.find((one) => one.name === name);
    if (site === undefined) throw new Error(`there is no ${name}`);
    return site;
  }

  /**
   * Runs an operator's action on the federation: `found`, `join`, `promote`, `switch` or `remove`.
   * A promotion waits one second for the other members, and then goes ahead without the silent
   * ones.
   */
  act(name: string, action: string, datacenter = ''): Promise<unknown> {
    return this.finish(this.beginAct(name, action, datacenter));
  }

  /** Like {@link act}, but does not advance the virtual clock. */
  async beginAct(name: string, action: string, datacenter = ''): Promise<unknown> {
    const site = this.site(name);
    const wish = { action, datacenter, epoch: roleOf(site.state).record?.epoch ?? 0 };
    const report = await site.federation.act({ ...wish, without: 'nobody' });
    if (action !== 'promote') return report;
    await this.pause(1000);
    if (roleOf(site.state).closed === undefined) return report;
    return await site.federation.act({ ...wish, without: 'silent' });
  }

  /**
   * Whether all datacenters follow the same primary, which accepts writes, and whether they know
   * all members and have all the primary's data.
   */
  isLevel(): boolean {
    const roles = this.sites.map(({ state }) => roleOf(state));
    const primary = roles[0]?.record?.primary;
    const top = primary === undefined ? undefined : levelOf(roleOf(this.site(primary).state).line);
    return roles.every(
      (role) =>
        top !== undefined &&
        role.record?.primary === primary &&
        role.record?.members.length === roles.length &&
        role.closed === undefined &&
        role.catchUp === undefined &&
        holdsVersion(role, top),
    );
  }

  /** Advances virtual time until a condition holds. @returns whether it did within the limit. */
  async within(limitMs: number, isMet: () => boolean): Promise<boolean> {
    const endMs = this.clock.nowMs() + limitMs;
    for (;;) {
      // Let all promises settle before the time moves.
      await setImmediate();
      if (isMet()) return true;
      const nextMs = this.clock.nextEventMs();
      if (nextMs === undefined || nextMs > endMs) break;
      this.clock.advanceTo(nextMs);
    }
    this.clock.moveTo(endMs);
    return false;
  }

  /** Advances virtual time until a condition holds. @returns the time that it took. */
  async until(isMet: () => boolean): Promise<number> {
    const fromMs = this.clock.nowMs();
    if (await this.within(WAIT_MS_MAX, isMet)) return this.clock.nowMs() - fromMs;
    throw new Error(`not within ${WAIT_MS_MAX / 1000} s: ${isMet}`);
  }

  async pass(durationMs: number): Promise<void> {
    await this.within(durationMs, () => false);
  }

  /** Advances virtual time until a request has its result. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    work.then(end, end);
    await this.until(() => isOver);
    return await work;
  }

  /** Resolves after some virtual time. Other code must advance the clock. */
  pause(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.clock.schedule(this.clock.nowMs() + durationMs, resolve));
  }

  isCut(one: string, other: string): boolean {
    return this.island.has(one) !== this.island.has(other);
  }

  async #serve<Request, Response>(
    from: string,
    endpoint: ServerEndpoint<Request, Response>,
    request: Request,
    { datacenter: to = from, token = '' }: ServeOptions,
  ): Promise<Response> {
    const { path } = this.site(to);
    if (to === from) return await path.serve(endpoint, request, { token });
    await this.#travel(from, to, 'DATACENTER_UNREACHABLE');
    const sent = endpoint.request.decode(endpoint.request.encode(request));
    if (isMalformed(sent)) throw new Error(sent.reason);
    try {
      return await path.serve(endpoint, sent, { token });
    } finally {
      await this.#travel(to, from, 'UNKNOWN_OUTCOME');
    }
  }

  async #travel(from: string, to: string, loss: RequestError['code']): Promise<void> {
    const isLost = this.isCut(from, to);
    await this.pause(isLost ? LOSS_MS : 5 * Math.round(randomBetween(this.#rng, 1, 16)));
    if (isLost) throw new RequestError(loss, `no way from ${from} to ${to}`);
  }
}

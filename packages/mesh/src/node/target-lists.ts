import type { ServiceEntry } from '@konsul/client';
import type { FollowedValue } from '@konsul/discovery';
import { type GatewayMode, resolveTargets, type Target, type Wanted } from '../core/index.js';
import { placeOf } from './addressed-entry.js';
import { followAgent } from './agent-call.js';
import type { CallingService } from './calling-service.js';
import { RegionCheck } from './region-check.js';
import { keyOf, type PlaceSource, type TargetPlace, targetPlace } from './target-place.js';

/**
 * One path to a target (directly or through a gateway), given as the API query that returns its
 * addresses.
 */
interface Path {
  readonly read: 'GET /v1/health/connect/*name' | 'GET /v1/health/service/*name';
  readonly name: string;
  readonly query: { readonly dc?: string; readonly filter?: string };
  /**
   * Whether the listed instances are in another datacenter than the caller, so that their WAN
   * addresses are used.
   */
  readonly isFar: boolean;
}

/** A service or subset to connect to, after any split. */
export interface WantedTargets extends Wanted {
  /** The name by which the caller asked, to which its defaults for gateways refer. */
  readonly upstream: string;
}

interface List {
  readonly followed: FollowedValue;
  /** Whether it lists the target's own instances, which the servers refuse if a region says so. */
  readonly isDirect: boolean;
  places: readonly TargetPlace[];
  /**
   * The error that has prevented the first read of this list; undefined once a read has succeeded.
   */
  problem?: unknown;
}

/** A target and its address lists: one list for each `Path` to reach it, the preferred one first. */
interface Route {
  readonly target: Target;
  readonly lists: readonly List[];
  /** Only a target in another datacenter has one. */
  readonly check: RegionCheck | undefined;
  /** Resolves when each list was read, or has failed once. */
  readonly started: Promise<unknown>;
}

/**
 * Keeps the list of addresses for a service up to date. The addresses are those of its instances or
 * of other datacenters' gateways, in the order that its `service-resolver` gives.
 */
export class TargetLists implements PlaceSource {
  readonly #caller: CallingService;
  readonly #wanted: WantedTargets;
  readonly #onChange: (places: readonly TargetPlace[]) => void;
  /** All routes whose address lists are being watched, by target and gateway mode. */
  readonly #routes = new Map<string, Route>();
  /**
   * The routes that calls use, in order of preference. A route is added only after the first
   * attempt to read its lists.
   */
  #inUse: readonly Route[] = [];
  #forgetEntries: readonly (() => void)[] = [];
  /**
   * A target that was left out because no `service-resolver` defines its subset. It is kept for the
   * error message.
   */
  #undefined: Target | undefined;
  /** Counts the runs of `#resolve`, so that a run can detect that a newer one has started. */
  #round = 0;
  #latest: Promise<void> = Promise.resolve();

  constructor(
    caller: CallingService,
    wanted: WantedTargets,
    onChange: (places: readonly TargetPlace[]) => void,
  ) {
    this.#caller = caller;
    this.#wanted = wanted;
    this.#onChange = onChange;
  }

  /** Resolves after the first attempt to read the address lists. */
  async start(): Promise<void> {
    const { world, resolvers, defaults } = this.#caller;
    const resolve = (): void => {
      this.#latest = this.#resolve().catch((error: unknown) => {
        world.logger.warn('a config entry is not usable', { service: this.#wanted.service, error });
      });
    };
    this.#forgetEntries = [resolvers.onChange(resolve), defaults.onChange(resolve)];
    resolve();
    for (let awaited: Promise<void> | undefined; awaited !== this.#latest; ) {
      awaited = this.#latest;
      await awaited;
    }
  }

  stop(): void {
    this.#round += 1;
    for (const forget of this.#forgetEntries) forget();
    this.#keepOnly([]);
  }

  get problem(): unknown {
    if (this.#undefined !== undefined) {
      const { service, subset } = this.#undefined;
      return new Error(`no service-resolver defines the subset "${subset}" of "${service}"`);
    }
    if (this.#inUse.length === 0) {
      return new Error(
        'its service-resolver redirects to a peer, or to another namespace or partition',
      );
    }
    const problems = this.#inUse.flatMap(({ lists, check }) => [
      check?.problem,
      ...lists.map(({ problem }) => problem),
    ]);
    const places = [...new Set(this.#inUse.map(({ target }) => this.#describe(target)))].join(', ');
    const mode = this.#mode;
    const needsGateway =
      (mode === 'local' || mode === 'remote') &&
      this.#inUse.some(({ target }) => this.#isFar(target));
    const gateway = needsGateway ? `, or no healthy gateway for the mode "${mode}"` : '';
    const none = `no healthy instance with a proxy or serveAs is known in ${places}${gateway}`;
    return problems.find((problem) => problem !== undefined) ?? new Error(none);
  }

  /** The datacenter of a target, with its service and subset if a redirect or a subset applies. */
  #describe({ service, subset, datacenter }: Target): string {
    if (subset !== '') return `${datacenter} for the subset "${subset}" of "${service}"`;
    return service === this.#wanted.service ? datacenter : `${datacenter} for "${service}"`;
  }

  get #mode(): GatewayMode {
    return this.#wanted.gatewayMode || this.#caller.defaults.modeFor(this.#wanted.upstream);
  }

  #isFar({ datacenter }: Target): boolean {
    return datacenter.toLowerCase() !== this.#caller.datacenter.toLowerCase();
  }

  /**
   * Resolves the targets again. Calls keep using the old routes until the address lists of the new
   * ones have been read.
   */
  async #resolve(): Promise<void> {
    this.#round += 1;
    const round = this.#round;
    const targets = this.#targets();
    const needsDefault = this.#wanted.gatewayMode === '' && targets.some((one) => this.#isFar(one));
    if (needsDefault) await this.#caller.defaults.start();
    if (round !== this.#round) return;
    const routes = [...new Set(targets.map((target) => this.#routeTo(target)))];
    await Promise.all(routes.map(({ started }) => started));
    if (round !== this.#round) return;
    this.#keepOnly(routes);
    this.#notify();
  }

  #targets(): readonly Target[] {
    const { resolvers, datacenter: own } = this.#caller;
    const { service, subset, datacenters } = this.#wanted;
    const targets = (datacenters.length === 0 ? [own] : datacenters).flatMap((datacenter) =>
      resolveTargets({ service, subset, datacenter }, (name) => resolvers.get(name)),
    );
    // Leave out targets whose subset no `service-resolver` defines. Such a subset has no filter, so
    // it would match all instances.
    const isDefined = (one: Target): boolean =>
      resolvers.filterOf(one.service, one.subset) !== undefined;
    this.#undefined = targets.find((target) => !isDefined(target));
    return targets.filter(isDefined);
  }

  #keepOnly(routes: readonly Route[]): void {
    this.#inUse = routes;
    for (const [key, route] of this.#routes) {
      if (routes.includes(route)) continue;
      for (const { followed } of route.lists) followed.stop();
      route.check?.stop();
      this.#routes.delete(key);
    }
  }

  #routeTo(target: Target): Route {
    const mode = this.#isFar(target) ? this.#mode : 'none';
    const key = `${mode} ${keyOf(target)}`;
    const known = this.#routes.get(key);
    if (known !== undefined) return known;
    const lists = this.#pathsTo(target, mode).map((path) => this.#listOf(path, target));
    const onCheck = (): void => {
      if (this.#inUse.includes(route)) this.#notify();
    };
    const check = this.#isFar(target)
      ? new RegionCheck(this.#caller.world, target, onCheck)
      : undefined;
    const started = Promise.all([check?.start(), ...lists.map((list) => this.#start(list))]);
    const route: Route = { target, lists, check, started };
    this.#routes.set(key, route);
    return route;
  }

  #listOf({ read, name, query, isFar }: Path, target: Target): List {
    const onValue = (entries: readonly ServiceEntry[] = []): void => {
      list.problem = undefined;
      list.places = entries.map((entry) => targetPlace(placeOf(entry, isFar), target));
      if (this.#inUse.some(({ lists }) => lists.includes(list))) this.#notify();
    };
    const call = { params: { name }, query: { passing: true, ...query }, onValue };
    const followed = followAgent(this.#caller.world, read, call);
    const list: List = { places: [], followed, isDirect: read === 'GET /v1/health/connect/*name' };
    return list;
  }

  /**
   * Starts watching a list. If the first read fails, the list stays empty until a later read
   * succeeds.
   */
  async #start(list: List): Promise<void> {
    await list.followed.start().catch((error: unknown) => {
      const { service } = this.#wanted;
      this.#caller.world.logger.warn('a list of instances is not known yet', { service, error });
      list.problem = error;
      list.followed.followLater();
    });
  }

  #pathsTo(target: Target, mode: GatewayMode): readonly Path[] {
    const { service, datacenter, filter } = target;
    const isFar = this.#isFar(target);
    const dc = isFar ? { dc: datacenter } : undefined;
    const direct: Path = {
      read: 'GET /v1/health/connect/*name',
      name: service,
      query: { ...dc, ...(filter && { filter }) },
      isFar,
    };
    if (mode === 'none') return [direct];
    const list = { read: 'GET /v1/health/service/*name', name: 'mesh-gateway' } as const;
    if (mode === 'local') return [{ ...list, query: {}, isFar: false }];
    const gateways = { ...list, query: { ...dc }, isFar };
    return mode === 'remote' ? [gateways] : [gateways, direct];
  }

  #notify(): void {
    this.#onChange(
      this.#inUse.flatMap(
        ({ lists, check }) =>
          lists.find(
            ({ places, isDirect }) => places.length > 0 && (check?.allows(isDirect) ?? true),
          )?.places ?? [],
      ),
    );
  }
}

import { isDeepStrictEqual } from 'node:util';
import type { Transport } from '@konsul/client';
import { agentApiOver, type FollowWorld } from '@konsul/discovery/internal';
import type { Planner, PlanSource, Reading } from '../core/plan-source.js';
import { MeshError } from '../errors.js';
import { type PlanRead, PlanWatch } from './plan-watch.js';

/** The way to the agent, which carries the token, and a clock, randomness and a logger. */
export type PlanFollowerOptions =
  FollowWorld | (Omit<FollowWorld, 'api'> & { readonly transport: Transport });

/** A plan to keep current. */
export interface FollowOptions<Input, Plan> {
  readonly input: Input;
  /**
   * Gets the first plan, and the plan after each new answer that it depends on. An unchanged plan
   * is the same object as before.
   */
  readonly onPlan: (plan: Plan) => void;
  /**
   * Ends the following if one of the planner's own reads fails before the first plan. By default,
   * the read is logged and repeated.
   */
  readonly failsFast?: boolean;
}

/** A plan that is kept current. */
export interface FollowedPlan {
  /** Resolves after the first call of `onPlan`. Rejects if the following ends before that. */
  readonly started: Promise<void>;
  stop(): void;
}

/** A watched read, or a part of a plan. It ends when its last user does not need it. */
interface Cell {
  readonly users: Set<Part>;
  end(): void;
}

interface Watched extends Cell {
  readonly watch: PlanWatch;
}

interface Part extends Cell {
  readonly make: (source: PlanSource) => unknown;
  /** The cells that its last run has used. */
  needs: ReadonlySet<Cell>;
  plan: unknown;
  /** If a part is stale, so are its users. */
  isStale: boolean;
  /** Only a part that is followed directly has these. */
  readonly onStale?: () => void;
  readonly onFirstFailure?: (error: Error) => boolean;
}

/**
 * Keeps plans current: it watches whatever their planners read, and plans again only the parts
 * that depend on a new answer. Plans of one follower share their watches.
 */
export class PlanFollower {
  readonly #world: FollowWorld;
  readonly #watched = new Map<string, Watched>();
  readonly #parts = new WeakMap<object, Map<string, Part>>();
  readonly #stops = new Set<() => void>();
  #isStopped = false;

  constructor(options: PlanFollowerOptions) {
    const { clock, rng, logger } = options;
    const api = 'api' in options ? options.api : agentApiOver(options.transport, 'this machine');
    this.#world = { api, clock, rng, logger };
  }

  /** Follows a plan until it or the follower is stopped. `onPlan` is never called within this call. */
  follow<Input, Plan>(
    planner: Planner<Input, Plan>,
    { input, onPlan, failsFast = false }: FollowOptions<Input, Plan>,
  ): FollowedPlan {
    let state: 'starting' | 'running' | 'ended' = 'starting';
    let settle = { resolve: (): void => undefined, reject: (_error: unknown): void => undefined };
    const started = new Promise<void>((resolve, reject) => {
      settle = { resolve, reject };
    });
    started.catch(() => undefined);
    const end = (reason: unknown): void => {
      state = 'ended';
      settle.reject(reason);
      this.#stops.delete(stop);
      this.#setNeeds(root, new Set());
    };
    const stop = (): void => end(new MeshError('NOT_READY', 'the reads were stopped'));
    const publish = (): void => {
      if (state === 'ended') return;
      try {
        const plan = this.#planOf(root) as Plan | undefined;
        if (plan === undefined) return;
        state = state === 'starting' ? 'running' : state;
        onPlan(plan);
        settle.resolve();
      } catch (error) {
        this.#world.logger.warn('a plan cannot be made or applied', { error });
        settle.reject(error);
      }
    };
    const root: Part = {
      ...newPart((source) => planner(source, input), stop),
      onStale: () => queueMicrotask(publish),
      onFirstFailure: (error) => {
        if (!failsFast || state !== 'starting') return false;
        end(error);
        return true;
      },
    };
    this.#stops.add(stop);
    if (this.#isStopped) stop();
    else queueMicrotask(publish);
    return { started, stop };
  }

  /** Ends all plans and their reads. */
  stop(): void {
    this.#isStopped = true;
    for (const stop of this.#stops) stop();
  }

  #planOf(part: Part): unknown {
    if (!part.isStale) return part.plan;
    part.isStale = false;
    const needs = new Set<Cell>();
    const use = <Used extends Cell>(cell: Used): Used => {
      needs.add(cell);
      cell.users.add(part);
      return cell;
    };
    try {
      const plan = part.make({
        read: (route, params = {}, query = {}) =>
          use(this.#watchedFor({ route, params, query })).watch.reading as Reading<never>,
        part: (planner, input) => this.#planOf(use(this.#partFor(planner, input))) as never,
      });
      if (plan !== undefined && !isDeepStrictEqual(plan, part.plan)) part.plan = plan;
    } catch (error) {
      if (part.plan === undefined) throw error;
      // The other parts must go on, above all the access rules.
      this.#world.logger.warn('a part of a plan stays as it was', { error });
    } finally {
      this.#setNeeds(part, needs);
    }
    return part.plan;
  }

  #setNeeds(part: Part, needs: ReadonlySet<Cell>): void {
    const before = part.needs;
    part.needs = needs;
    for (const cell of before) {
      if (!needs.has(cell) && cell.users.delete(part) && cell.users.size === 0) cell.end();
    }
  }

  #partFor<Input>(planner: Planner<Input, unknown>, input: Input): Part {
    const parts = this.#parts.get(planner) ?? new Map<string, Part>();
    this.#parts.set(planner, parts);
    const key = JSON.stringify(input);
    const end = (): void => {
      parts.delete(key);
      this.#setNeeds(part, new Set());
    };
    const part = parts.get(key) ?? newPart((source) => planner(source, input), end);
    parts.set(key, part);
    return part;
  }

  #watchedFor(read: PlanRead): Watched {
    // A parameter that is false is not sent.
    const key = JSON.stringify(read, (_, value: unknown) => (value === false ? undefined : value));
    const known = this.#watched.get(key);
    if (known !== undefined) return known;
    const users = new Set<Part>();
    const watch = new PlanWatch(this.#world, read, ({ error }) => {
      for (const user of [...users]) {
        if (error === undefined || user.onFirstFailure?.(error) !== true) markStale(user);
      }
      if (error === undefined || users.size === 0) return;
      const { route, params } = read;
      const what = route.includes('/health/') ? 'a list of instances' : 'an answer of the agent';
      this.#world.logger.warn(`${what} is not known yet`, { route, ...params, error });
    });
    const end = (): void => {
      this.#watched.delete(key);
      watch.stop();
    };
    const watched = { watch, users, end };
    this.#watched.set(key, watched);
    return watched;
  }
}

function newPart(make: Part['make'], end: () => void): Part {
  return { make, end, users: new Set(), needs: new Set(), plan: undefined, isStale: true };
}

function markStale(part: Part): void {
  if (part.isStale) return;
  part.isStale = true;
  part.onStale?.();
  for (const user of part.users) markStale(user);
}

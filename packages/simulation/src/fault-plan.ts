import { requireClockRate } from './clock-view.js';
import { beginDeploymentFault, type DeploymentFault } from './deployment/deployment-fault.js';
import { isDeploymentFault } from './deployment/deployment-fault-text.js';
import type { DiskFault } from './disk-faults.js';
import { withBand } from './explain/fault-bands.js';
import { findTimeline } from './explain/timeline.js';
import { beginWaitingCrash } from './fault-crash.js';
import type { Undo } from './network-faults.js';
import { type LinkOptions, resolveLink } from './network-link.js';
import { restartAfterFault } from './restart-after-fault.js';
import { refuseUnknownName } from './simulated-dns.js';
import { requireOption, SimulationError } from './simulation-error.js';
import type { World } from './world.js';
import { requireGroups, requireJump } from './world-checks.js';
import type { CrashType } from './world-node.js';

/** One kind of fault. Nodes are named as in the world. */
export type Fault =
  /** Nodes in different groups cannot reach each other. */
  | { readonly type: 'partition'; readonly groups: readonly (readonly string[])[] }
  /** The two nodes of each pair cannot reach each other. Used for bridges and rings. */
  | { readonly type: 'cut'; readonly pairs: readonly (readonly [string, string])[] }
  /** Nothing gets from the nodes in `from` to those in `to`; the other direction works. */
  | { readonly type: 'block'; readonly from: readonly string[]; readonly to: readonly string[] }
  /** Changes the links between these nodes. A side that is left out means all nodes. */
  | {
      readonly type: 'links';
      readonly from?: string | readonly string[];
      readonly to?: string | readonly string[];
      readonly link: LinkOptions;
    }
  | { readonly type: 'pause'; readonly node: string }
  /**
   * The node goes down, and starts again when the fault ends. No fault starts a
   * program that has exited with 0. The crash of a program in a plan may wait for half of its
   * duration, in order to fall into a synchronous file call.
   */
  | { readonly type: 'crash'; readonly node: string; readonly how: CrashType }
  | { readonly type: 'clock-rate'; readonly node: string; readonly rate: number }
  /** The wall clock jumps, and jumps back when the fault ends. */
  | { readonly type: 'wall-jump'; readonly node: string; readonly byMs: number }
  /** Syncs of the node's disk wait until the fault ends. */
  | { readonly type: 'slow-disk'; readonly node: string }
  | {
      readonly type: 'disk-error';
      readonly node: string;
      readonly operation: DiskFault['operation'];
      readonly code: DiskFault['code'];
    };

export type FaultType = Fault['type'];

/**
 * A fault with its start and duration. Each fault is undone when its duration ends, so any subset
 * of a plan is a valid plan too.
 */
export interface PlannedFault<Kind = Fault> {
  /** The beginning, in milliseconds after the plan is applied. */
  readonly atMs: number;
  readonly durationMs: number;
  readonly fault: Kind;
}

/** The faults of a run, as plain data. */
export type FaultPlan = readonly PlannedFault[];

/** A plan that may also have the faults of deployments. */
export type DeploymentPlan = readonly PlannedFault<Fault | DeploymentFault>[];

/**
 * Resets one connection between two nodes, whichever of them has opened it: the first on which bytes
 * of `from` arrive at `to` during the fault, or else an idle one when the fault ends. These bytes are
 * lost, and both ends get `ECONNRESET`.
 */
export interface ResetFault {
  readonly type: 'reset';
  readonly from: string;
  readonly to: string;
}

/** Every fault that a plan can have. Later releases may add kinds, so give a `switch` a default case. */
export type AnyFault = Fault | DeploymentFault | ResetFault;
export type AnyPlannedFault = PlannedFault<AnyFault>;

/** A plan that may have faults of every kind. */
export type AnyFaultPlan = readonly PlannedFault<AnyFault>[];

/**
 * Schedules the faults of a plan, counted from the world's present instant.
 *
 * @returns the instant of the world's clock at which the last fault ends; pass it to `world.run`.
 * @throws SimulationError `NODE_UNKNOWN`, `PLAN_SYNTAX` or `OPTION_INVALID`, before anything is scheduled.
 */
export function applyFaultPlan(world: World, plan: AnyFaultPlan): number {
  requirePlan(plan);
  for (const planned of plan) {
    requirePlannable(planned);
    const { fault } = planned;
    for (const name of nodesOf(fault)) world.addressOf(name);
    if ('name' in fault && !world.dns.resolve(fault.name)) refuseUnknownName(fault.name);
  }
  const startMs = world.clock.nowMs();
  findTimeline(world.trace)?.plans.push({ atMs: startMs, plan: [...plan] });
  for (const { atMs, durationMs, fault } of plan) {
    world.clock.schedule(startMs + atMs, () => {
      const waiting =
        fault.type === 'crash'
          ? beginWaitingCrash(world, fault.node, fault.how, durationMs)
          : undefined;
      const end = waiting ?? beginFault(world, fault);
      world.clock.schedule(startMs + atMs + durationMs, end);
    });
  }
  return startMs + planEndMs(plan);
}

/**
 * @throws SimulationError `OPTION_INVALID` when the plan is not a list, for example a text
 * or the promise of a plan.
 */
export function requirePlan(plan: unknown): void {
  requireOption('a list of faults', ['the plan', plan], Array.isArray(plan));
}

/** The time from applying the plan until its last fault has ended. */
export function planEndMs(plan: AnyFaultPlan): number {
  return plan.reduce((endMs, { atMs, durationMs }) => Math.max(endMs, atMs + durationMs), 0);
}

/** Begins one fault now. @returns a function that ends it. */
export function beginFault(world: World, fault: AnyFault): Undo {
  return withBand(world.trace, fault.type, nodesOf(fault), () =>
    isDeploymentFault(fault) ? beginDeploymentFault(world, fault) : beginBasicFault(world, fault),
  );
}

function beginBasicFault(world: World, fault: Fault | ResetFault): Undo {
  switch (fault.type) {
    case 'reset':
      for (const name of nodesOf(fault)) world.addressOf(name);
      world.note('world', `reset ${fault.from} > ${fault.to}`);
      return world.network.reset(
        (from, to) => from === world.addressOf(fault.from) && to === world.addressOf(fault.to),
      );
    case 'partition':
      return world.partition(fault.groups);
    case 'cut': {
      const undos = fault.pairs.map(([left, right]) => world.partition([[left], [right]]));
      return () => {
        for (const undo of undos) undo();
      };
    }
    case 'block':
      return world.block(fault.from, fault.to);
    case 'links':
      return world.degrade(fault.link, {
        ...(fault.from === undefined ? {} : { from: fault.from }),
        ...(fault.to === undefined ? {} : { to: fault.to }),
      });
    case 'pause':
      world.pause(fault.node);
      return () => world.resume(fault.node);
    case 'crash':
      world.crash(fault.node, { type: fault.how });
      return () => restartAfterFault(world, fault.node);
    case 'clock-rate':
      world.setClockRate(fault.node, fault.rate);
      return () => world.setClockRate(fault.node, 1);
    case 'wall-jump':
      world.jumpWall(fault.node, fault.byMs);
      return () => world.jumpWall(fault.node, -fault.byMs);
    case 'slow-disk':
      world.note(fault.node, 'syncs stall');
      return world.disk(fault.node).stallSyncs();
    case 'disk-error':
      world.note(fault.node, `disk fails ${fault.operation} with ${fault.code}`);
      return world.disk(fault.node).inject({ operation: fault.operation, code: fault.code });
  }
}

/** The nodes that a fault names. */
export function nodesOf(fault: AnyFault): string[] {
  switch (fault.type) {
    case 'partition':
    case 'long-partition':
    case 'dns-split':
      return fault.groups.flat();
    case 'cut':
      return fault.pairs.flat();
    case 'block':
      return [...fault.from, ...fault.to];
    case 'links':
      return [fault.from ?? [], fault.to ?? []].flat();
    case 'reset':
      return [fault.from, fault.to];
    case 'reuse-address':
      return [fault.node, fault.by];
    case 'dns-omit':
      return [...fault.nodes];
    case 'dns-stale':
      return [];
    default:
      return [fault.node];
  }
}

/**
 * Checks a fault before the run starts, so that no run stops half way.
 *
 * @throws SimulationError `PLAN_SYNTAX`, or `OPTION_INVALID` for an impossible setting of a link or a clock.
 */
export function requirePlannable({ atMs, durationMs, fault }: AnyPlannedFault): void {
  const isSane = atMs >= 0 && durationMs >= 0 && Number.isFinite(atMs + durationMs);
  if (!isSane) {
    const times = `at ${atMs} ms for ${durationMs} ms`;
    throw new SimulationError('PLAN_SYNTAX', `times must be at least 0 ms; they are ${times}`);
  }
  if (fault.type === 'links') {
    resolveLink([fault.link]);
    if (Object.keys(fault.link).length === 0) {
      throw new SimulationError('PLAN_SYNTAX', 'links needs a setting, such as lossRatio=0.3');
    }
  }
  if (fault.type === 'clock-rate') requireClockRate(fault.rate);
  if (fault.type === 'wall-jump') requireJump(fault.byMs);
  if (fault.type === 'cut') {
    for (const [left, right] of fault.pairs) requireGroups([[left], [right]]);
  }
  if (fault.type === 'reuse-address' && fault.node === fault.by) {
    throw new SimulationError('PLAN_SYNTAX', `reuse-address needs two nodes; both are ${fault.by}`);
  }
  if ('groups' in fault) {
    if (fault.groups.length < 2) {
      const group = fault.groups.flat().join(' ');
      const why = 'a partition has at least two groups, with | between them';
      throw new SimulationError('PLAN_SYNTAX', `${why}; there is only: ${group}`);
    }
    requireGroups(fault.groups);
  }
}

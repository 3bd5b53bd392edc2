import { randomBetween } from '@konsul/runtime/core';
import {
  checkOptions,
  type OptionRule,
  type OptionRules,
  option,
  pick,
  type Rng,
  randomBelow,
  shuffle,
} from '@konsul/runtime/internal';
import type {
  AnyFaultPlan,
  AnyPlannedFault,
  Fault,
  FaultPlan,
  FaultType,
  ResetFault,
} from './fault-plan.js';
import { happens } from './network-link.js';
import { checkArgument, refuseOption, requireWithin } from './simulation-error.js';

export interface FaultPlanOptions {
  /** Names of the nodes that may have faults; at least one. */
  readonly nodes: readonly string[];
  /** All faults end within this time, so that a phase without faults can follow. */
  readonly durationMs: number;
  /** Largest number of faults. Default 20. */
  readonly faultCountMax?: number;
  /** Longest duration of one fault. Default a quarter of `durationMs`. */
  readonly faultDurationMsMax?: number;
  /**
   * Maximum number of nodes that are paused, down, or have a slow or failing disk at the same time.
   * Default: the largest minority of the nodes, and at least one.
   */
  readonly downCountMax?: number;
  /** Kinds of faults to draw from. Default all but `disk-error`, which few protocols survive. */
  readonly types?: readonly FaultType[];
}

type DrawnType = FaultType | 'reset';

/** As `FaultPlanOptions`, with resets of single connections. */
export interface AnyFaultPlanOptions extends Omit<FaultPlanOptions, 'types'> {
  /** Kinds of faults to draw from. By default, only `faultPlans` draws `reset`, and nothing `disk-error`. */
  readonly types?: readonly (FaultType | 'reset')[];
}

export const DEFAULT_TYPES: readonly FaultType[] = [
  'partition',
  'cut',
  'block',
  'links',
  'pause',
  'crash',
  'clock-rate',
  'wall-jump',
  'slow-disk',
];
export const FAULT_TYPES: readonly FaultType[] = [...DEFAULT_TYPES, 'disk-error'];
const DEFAULT_FAULT_COUNT_MAX = 20;
/**
 * Maximum number of attempts to draw a plan that is not empty. A plan is empty if no fault was
 * drawn, a partition had an empty side, or too many nodes would have been down.
 */
const DRAW_COUNT_MAX = 100;
const DOWN_TYPES: ReadonlySet<string> = new Set(['pause', 'crash', 'slow-disk', 'disk-error']);

const count = option.integer(0, Number.MAX_SAFE_INTEGER);
const durationRule = option.number(1, Number.MAX_SAFE_INTEGER);

/**
 * The rule for a list of fault types. Its error message names the item that is not a fault type.
 */
const typesRule: OptionRule = (value, key) => {
  const typeRule = option.oneOf(...DEFAULT_TYPES, 'reset', 'disk-error');
  const items = Array.isArray(value) ? [...value.entries()] : [];
  const problems = items.map(([index, type]) => typeRule(type, `${key}[${index}]`));
  return option.texts(value, key) ?? problems.find((problem) => problem !== undefined);
};

const RULES: OptionRules<AnyFaultPlanOptions> = {
  required: { nodes: option.texts, durationMs: durationRule },
  optional: {
    faultCountMax: count,
    faultDurationMsMax: durationRule,
    downCountMax: count,
    types: typesRule,
  },
};

/**
 * Draws a random plan. It has at least one fault if the options allow any. Each kind of fault is left out of
 * half of all plans, because a run with every kind at once hides the effect of each.
 *
 * @throws SimulationError `OPTION_INVALID`.
 *
 * Source: Groce and others, "Swarm Testing", ISSTA 2012; partition shapes after Jepsen's nemeses.
 */
export function generateFaultPlan(rng: Rng, options: FaultPlanOptions): FaultPlan;
/** With `reset` among the `types`, the plan also resets single connections. */
export function generateFaultPlan(rng: Rng, options: AnyFaultPlanOptions): AnyFaultPlan;
// `ReturnType` and `Parameters` see only the last signature.
export function generateFaultPlan(rng: Rng, options: FaultPlanOptions): FaultPlan;
export function generateFaultPlan(rng: Rng, options: AnyFaultPlanOptions): AnyFaultPlan {
  checkArgument('rng', rng, option.rng);
  checkPlanOptions(options);
  for (let draw = 0; draw < DRAW_COUNT_MAX; draw += 1) {
    const plan = drawPlan(rng, options);
    if (plan.length > 0) return plan;
  }
  return [];
}

/** @throws SimulationError `OPTION_INVALID`. */
export function checkPlanOptions(options: AnyFaultPlanOptions): void {
  checkOptions(options, RULES, refuseOption);
  requireWithin('nodes.length', options.nodes.length, [1, Number.MAX_SAFE_INTEGER]);
}

/** Whether no more nodes are down at once than the options allow. */
export function sparesEnoughNodes(plan: AnyFaultPlan, options: AnyFaultPlanOptions): boolean {
  const minority = Math.max(1, Math.floor((options.nodes.length - 1) / 2));
  return downAtOnce(plan) <= (options.downCountMax ?? minority);
}

function drawPlan(rng: Rng, options: AnyFaultPlanOptions): AnyFaultPlan {
  const { nodes, durationMs } = options;
  const allowed = options.types ?? DEFAULT_TYPES;
  const drawn = allowed.filter(() => happens(0.5, rng));
  const types = drawn.length === 0 ? allowed : drawn;
  const faultCount = randomBelow(rng, (options.faultCountMax ?? DEFAULT_FAULT_COUNT_MAX) + 1);
  const longestMs = Math.min(durationMs, options.faultDurationMsMax ?? durationMs / 4);
  const plan: AnyPlannedFault[] = [];
  for (let index = 0; index < faultCount; index += 1) {
    const type = pick(rng, types);
    if (type === undefined) break;
    const lastsMs = Math.max(1, Math.floor(randomBetween(rng, 0, longestMs)));
    const atMs = Math.floor(randomBetween(rng, 0, Math.max(0, durationMs - lastsMs)));
    const fault = drawFault(type, nodes, rng);
    // Skip a fault that would cut nobody off: with few nodes, one side of a partition may be empty.
    if (isOfNobody(fault)) continue;
    const planned = { atMs, durationMs: lastsMs, fault };
    if (!DOWN_TYPES.has(type) || sparesEnoughNodes([...plan, planned], options)) plan.push(planned);
  }
  return plan.sort((left, right) => left.atMs - right.atMs);
}

/** The largest number of different nodes that are down at the same time. */
function downAtOnce(plan: AnyFaultPlan): number {
  const downs = plan.filter(({ fault }) => DOWN_TYPES.has(fault.type));
  const counts = downs.map(({ atMs }) => {
    const names = downs
      .filter((other) => other.atMs <= atMs && atMs <= other.atMs + other.durationMs)
      .map(({ fault }) => ('node' in fault ? fault.node : ''));
    return new Set(names).size;
  });
  return Math.max(0, ...counts);
}

function isOfNobody(fault: Fault | ResetFault): boolean {
  switch (fault.type) {
    case 'reset':
      return fault.from === fault.to;
    case 'partition':
      return fault.groups.some((group) => group.length === 0);
    case 'cut':
      return fault.pairs.length === 0;
    case 'block':
      return fault.from.length === 0 || fault.to.length === 0;
    default:
      return false;
  }
}

function drawFault(type: DrawnType, nodes: readonly string[], rng: Rng): Fault | ResetFault {
  const node = pick(rng, nodes) ?? '';
  switch (type) {
    case 'partition':
      return { type, groups: drawGroups(nodes, rng) };
    case 'cut':
      return { type, pairs: drawPairs(nodes, rng) };
    case 'block': {
      const [from = [], to = []] = drawGroups(nodes, rng);
      return { type, from, to };
    }
    case 'reset': {
      const others = nodes.filter((name) => name !== node);
      return { type, from: node, to: pick(rng, others) ?? node };
    }
    case 'links':
      return drawLinks(node, rng);
    case 'pause':
    case 'slow-disk':
      return { type, node };
    case 'crash':
      return { type, node, how: happens(0.5, rng) ? 'power' : 'process' };
    case 'clock-rate':
      return { type, node, rate: round(randomBetween(rng, 0.8, 1.25)) };
    case 'wall-jump':
      return { type, node, byMs: Math.round(randomBetween(rng, -3_600_000, 3_600_000)) };
    case 'disk-error': {
      const operation = pick(rng, ['read', 'write', 'sync'] as const) ?? 'sync';
      return { type, node, operation, code: happens(0.5, rng) ? 'EIO' : 'ENOSPC' };
    }
  }
}

/**
 * Splits the nodes at random into two groups. The first has one node, a third of them or half of
 * them; the second has the rest.
 */
function drawGroups(nodes: readonly string[], rng: Rng): string[][] {
  const shuffled = shuffle(rng, nodes);
  const sizes = [1, Math.ceil(nodes.length / 3), Math.floor(nodes.length / 2)];
  const size = pick(rng, sizes) ?? 1;
  return [shuffled.slice(0, size), shuffled.slice(size)];
}

/**
 * Draws the pairs to cut. They form either a bridge, where two halves are cut off from each other
 * and only one node reaches both, or a ring, where each node reaches only the nearest quarter of
 * the nodes on each side.
 */
function drawPairs(nodes: readonly string[], rng: Rng): [string, string][] {
  const shuffled = shuffle(rng, nodes);
  const isRing = happens(0.5, rng);
  const reach = Math.max(1, Math.ceil((nodes.length - 1) / 4));
  const middle = Math.floor(nodes.length / 2);
  const pairs: [string, string][] = [];
  shuffled.forEach((left, leftIndex) => {
    shuffled.forEach((right, rightIndex) => {
      if (leftIndex >= rightIndex) return;
      const apart = rightIndex - leftIndex;
      const isFar = Math.min(apart, nodes.length - apart) > reach;
      const isAcross = leftIndex < middle && rightIndex > middle;
      if (isRing ? isFar : isAcross) pairs.push([left, right]);
    });
  });
  return pairs;
}

/**
 * Draws one link fault, such as loss or delay. It affects all links, the links from `node`, or the
 * links to `node`.
 */
function drawLinks(node: string, rng: Rng): Fault {
  const link = pick(rng, [
    { lossRatio: round(randomBetween(rng, 0.01, 0.5)) },
    { duplicateRatio: round(randomBetween(rng, 0.01, 0.5)) },
    { reorderRatio: round(randomBetween(rng, 0.05, 0.5)), reorderDelayMs: randomBelow(rng, 500) },
    { corruptRatio: round(randomBetween(rng, 0.01, 0.2)) },
    {
      latency: {
        type: 'exponential' as const,
        minMs: randomBelow(rng, 30),
        meanMs: 30 + randomBelow(rng, 70),
      },
    },
    { bandwidthBytesPerMs: 1 + randomBelow(rng, 100), queueBytesMax: 16 * 1024 },
  ]);
  const side = pick(rng, [{}, { from: node }, { to: node }]);
  return { type: 'links', ...side, link: link ?? {} };
}

function round(ratio: number): number {
  return Math.round(ratio * 1000) / 1000;
}

import {
  checkOptions,
  type OptionRules,
  option,
  pick,
  type Rng,
  randomBelow,
  shuffle,
} from '@konsul/runtime/internal';
import type { DeploymentPlan, Fault, FaultType } from '../fault-plan.js';
import { FAULT_TYPES, generateFaultPlan } from '../fault-plan-generator.js';
import { happens } from '../network-link.js';
import { checkArgument, refuseOption, requireWithin } from '../simulation-error.js';
import type { DeploymentFault } from './deployment-fault.js';

/**
 * A kind of fault in a generated plan. Two kinds consist of a `move` of every node: `move-all` moves
 * them at once, and `rolling-deployment` one after the other.
 */
export type DeploymentFaultType =
  DeploymentFault['type'] | 'move-all' | 'rolling-deployment' | FaultType;

export interface DeploymentPlanOptions {
  /** The members of the cluster under test; at least one. */
  readonly nodes: readonly string[];
  /** All faults end within this time, except a `long-partition`, which begins within it. */
  readonly durationMs: number;
  /** Members of another cluster. `reuse-address` passes addresses to them and from them. */
  readonly strangers?: readonly string[];
  /** The names of `world.dns` whose answers may be wrong. */
  readonly dnsNames?: readonly string[];
  /**
   * Kinds of faults to draw from. Default: `crash`, `pause`, `partition`, and each fault of
   * deployments for which there are enough nodes and names.
   */
  readonly types?: readonly DeploymentFaultType[];
  /** Largest number of faults; the moves of one deployment count as one. Default 8. */
  readonly faultCountMax?: number;
  /**
   * The most nodes that lose their disks in one plan. Default: the largest minority, so that a
   * majority of the disks stays alive.
   */
  readonly lostDiskCountMax?: number;
}

const HOUR_MS = 3_600_000;
const DEFAULT_FAULT_COUNT_MAX = 8;
const DNS_TYPES: readonly DeploymentFaultType[] = ['dns-omit', 'dns-split', 'dns-stale'];
const OWN_TYPES: readonly DeploymentFaultType[] = [
  'move',
  'move-all',
  'rolling-deployment',
  'lose-disk',
  'reuse-address',
  ...DNS_TYPES,
  'long-partition',
];
const DEFAULT_TYPES: readonly DeploymentFaultType[] = [...OWN_TYPES, 'crash', 'pause', 'partition'];
const TYPES: readonly DeploymentFaultType[] = [...OWN_TYPES, ...FAULT_TYPES];

const RULES: OptionRules<DeploymentPlanOptions> = {
  required: { nodes: option.texts, durationMs: option.number(1, Number.MAX_SAFE_INTEGER) },
  optional: {
    strangers: option.texts,
    dnsNames: option.texts,
    types: option.rule(
      `a list of one or more of ${TYPES.join(', ')}`,
      (types) =>
        Array.isArray(types) && types.length > 0 && types.every((type) => TYPES.includes(type)),
    ),
    faultCountMax: option.integer(1, Number.MAX_SAFE_INTEGER),
    lostDiskCountMax: option.integer(0, Number.MAX_SAFE_INTEGER),
  },
};

/**
 * Draws a random plan of the faults that deployments bring, for `applyFaultPlan`. Each kind of fault
 * is left out of half of all plans. A plan has at most one `long-partition`, which lasts an hour.
 * Any number of nodes may be down at once, so require progress only after the plan has ended.
 *
 * @throws SimulationError `OPTION_INVALID`.
 */
export function generateDeploymentPlan(rng: Rng, options: DeploymentPlanOptions): DeploymentPlan {
  checkArgument('rng', rng, option.rng);
  const allowed = allowedTypes(options);
  const drawn = allowed.filter(() => happens(0.5, rng));
  const types = drawn.length === 0 ? allowed : drawn;
  const diskLosers = shuffle(rng, options.nodes).slice(0, lostDiskCountMax(options));
  const faultCount = 1 + randomBelow(rng, options.faultCountMax ?? DEFAULT_FAULT_COUNT_MAX);
  const chosen = Array.from({ length: faultCount }, () => pick(rng, types) ?? 'move');
  return chosen
    .filter((type, index) => type !== 'long-partition' || index === chosen.indexOf(type))
    .flatMap((type) => drawFaults(type, { rng, options, diskLosers }))
    .sort((left, right) => left.atMs - right.atMs);
}

/** The kinds that a plan may have. @throws SimulationError `OPTION_INVALID`. */
export function allowedTypes(options: DeploymentPlanOptions): readonly DeploymentFaultType[] {
  checkOptions(options, RULES, refuseOption);
  requireWithin('nodes.length', options.nodes.length, [1, Number.MAX_SAFE_INTEGER]);
  const both = options.strangers?.find((name) => options.nodes.includes(name));
  if (both !== undefined) refuseOption(`${both} is in both nodes and strangers`);
  for (const type of options.types ?? []) {
    const lack = lackOf(type, options);
    if (lack !== undefined) refuseOption(`types: ${type} needs ${lack}`);
  }
  return options.types ?? DEFAULT_TYPES.filter((type) => lackOf(type, options) === undefined);
}

function lackOf(type: DeploymentFaultType, options: DeploymentPlanOptions): string | undefined {
  const { nodes, strangers = [], dnsNames = [] } = options;
  if (DNS_TYPES.includes(type) && dnsNames.length === 0) return 'dnsNames';
  if (type === 'lose-disk' && lostDiskCountMax(options) === 0) return 'a lostDiskCountMax above 0';
  if (nodes.length > 1) return undefined;
  if (type === 'reuse-address' && strangers.length === 0) return 'strangers or two nodes';
  return ['dns-split', 'long-partition', 'partition'].includes(type) ? 'two nodes' : undefined;
}

function lostDiskCountMax(options: DeploymentPlanOptions): number {
  return options.lostDiskCountMax ?? Math.floor((options.nodes.length - 1) / 2);
}

interface Draw {
  readonly rng: Rng;
  readonly options: DeploymentPlanOptions;
  /** The only nodes that may lose their disks in this plan. */
  readonly diskLosers: readonly string[];
}

function drawFaults(type: DeploymentFaultType, draw: Draw): DeploymentPlan {
  const { rng, options } = draw;
  const { nodes, durationMs: spanMs } = options;
  const durationMs = 1 + randomBelow(rng, Math.max(1, Math.floor(spanMs / 4)));
  const atMs = randomBelow(rng, Math.floor(spanMs - durationMs) + 1);
  const planned = (fault: Fault | DeploymentFault, fromMs = atMs): DeploymentPlan => [
    { atMs: fromMs, durationMs, fault },
  ];
  const shuffled = shuffle(rng, nodes);
  const [node = ''] = shuffled;
  const some = shuffled.slice(0, 1 + randomBelow(rng, Math.max(1, nodes.length - 1)));
  const groups = [some, shuffled.slice(some.length)];
  const name = pick(rng, options.dnsNames ?? []) ?? '';
  // A wrong answer of DNS matters most while the members first look for each other.
  const dnsAtMs = happens(0.5, rng) ? 0 : atMs;
  switch (type) {
    case 'move':
      return planned({ type, node });
    case 'move-all':
      return nodes.flatMap((each) => planned({ type: 'move', node: each }));
    case 'rolling-deployment':
      return drawRollingDeployment(shuffled, draw);
    case 'lose-disk': {
      const loser = pick(rng, draw.diskLosers) ?? '';
      const move = happens(0.5, rng) ? planned({ type: 'move', node: loser }) : [];
      return [...planned({ type, node: loser }), ...move];
    }
    case 'reuse-address': {
      const stranger = pick(rng, options.strangers ?? []);
      const isOwn = stranger === undefined || (nodes.length > 1 && happens(0.25, rng));
      const other = isOwn ? (shuffled[1] ?? '') : stranger;
      return planned(
        happens(0.7, rng) ? { type, node, by: other } : { type, node: other, by: node },
      );
    }
    case 'dns-omit':
      return planned({ type, name, nodes: some }, dnsAtMs);
    case 'dns-split':
      return planned({ type, name, groups }, dnsAtMs);
    case 'dns-stale':
      return planned({ type, name });
    case 'long-partition':
      return [{ atMs, durationMs: HOUR_MS, fault: { type, groups } }];
    default:
      return generateFaultPlan(rng, { nodes, durationMs: spanMs, types: [type], faultCountMax: 1 });
  }
}

/** Each node is down for the first half of its turn, and has the second half to come back. */
function drawRollingDeployment(nodes: readonly string[], { rng, options }: Draw): DeploymentPlan {
  const spanMs = Math.floor(options.durationMs);
  const turnMs = randomBelow(rng, Math.floor(spanMs / nodes.length) + 1);
  const startMs = randomBelow(rng, spanMs - turnMs * nodes.length + 1);
  return nodes.map((node, index) => ({
    atMs: startMs + index * turnMs,
    durationMs: Math.floor(turnMs / 2),
    fault: { type: 'move', node },
  }));
}

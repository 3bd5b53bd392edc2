import { type Fault, formatFaultPlan, parseFaultPlan } from '@konsul/simulation';
import { type FederationShape, formatHead, parseHead } from '../../src/testing/fault-script.js';
import { EVENTS, type Event, isTargetOf } from './discovery/layout.js';

export const DATACENTERS: readonly string[] = ['dc1', 'dc2', 'dc3'];
const PARTS = ['voter', 'witness', 'member'] as const;
const OPERATIONS = [
  'switch',
  'promote',
  'restore',
  'force',
  'remove',
  'empty',
  'disable',
  'lose',
] as const;
export const LOSSES_OF_ONE = ['cut-from-leader', 'cut-from-servers', 'stall-disk'] as const;
const TRIGGERS = ['durable', 'write', 'revocation', 'operation'] as const;

/** A datacenter's part in the elections of the primary. A `member` does not vote. */
export type Part = (typeof PARTS)[number];
export type Operation = (typeof OPERATIONS)[number];
/** A fault that takes one of three servers out of service: see `minority/`. */
export type LossOfOne = (typeof LOSSES_OF_ONE)[number];
/** A kind of answer: see `elections/triggers.ts`. */
export type Trigger = (typeof TRIGGERS)[number];

/** Everything that determines a run. */
export interface Script {
  /** Decides the rest: the order of events, the agents' timers and the clients' choices. */
  readonly seed: number;
  readonly shape: Shape;
  /** Any subset of the steps is a valid script, too. */
  readonly steps: readonly Step[];
}

export interface Shape extends FederationShape {
  /** Whether global writes take the fallback path, as in a federation without the mark. */
  readonly isFallback: boolean;
  /** One for each datacenter. Absent: there are three datacenters, and no elections. */
  readonly parts?: readonly Part[];
  /** Whether the voters have `durable_writes = false`. */
  readonly isAsynchronous?: true;
  /** Two datacenters with the services of `discovery/`, in place of workloads. */
  readonly isDiscovery?: true;
}

export interface Step {
  /** Counted from the moment at which all datacenters hold the global data. */
  readonly atMs: number;
  readonly durationMs: number;
  /** The step waits from `atMs` for such an answer, and begins at its instant. Needs elections. */
  readonly trigger?: Trigger;
  readonly action: Action;
}

export type Action =
  | { readonly type: 'workload'; readonly name: string }
  /** Needs elections and the topology `areas`: see `elections/topology.ts`. */
  | { readonly type: 'topology'; readonly layout: string }
  /** Needs a shape for discovery. */
  | { readonly type: 'event'; readonly event: Event; readonly target: string }
  /** The server is named like `dc1-leader` or `dc1-follower2`. Callers are judged while it lasts. */
  | { readonly type: 'minority'; readonly loss: LossOfOne; readonly server: string }
  /** Cuts links between servers, and tests the stated tolerance: see `minority/stated-tolerance.ts`. */
  | { readonly type: 'cut-and-kill'; readonly datacenter: string }
  /** A datacenter's name stands for all its agents. `elections/names.ts` has further names. */
  | { readonly type: 'fault'; readonly fault: Fault }
  /**
   * `restore` makes a backup at the step's start, and restores it at the step's end. The operations
   * after it in the list need elections: see `elections/operations.ts`.
   */
  | { readonly type: Operation; readonly datacenter: string };

const PART = `(?:${PARTS.join('|')})`;
const FURTHER_SHAPE = {
  pattern: new RegExp(
    `^( fallback)?(?: elections=(${PART}(?:,${PART})*)( asynchronous)?|( discovery))?$`,
  ),
  form: `[fallback] [elections=${PARTS.join(',')} [asynchronous] | discovery]`,
};
const TRIGGER_LINE = /^(at \S+ for \S+) on (\S+)( .*)$/;
const ACTION_LINE = /^at (\d+)ms for (\d+)ms ([\w-]+) (\S+)$/;

export function datacentersOf({
  parts,
  isDiscovery,
}: Pick<Shape, 'parts' | 'isDiscovery'>): readonly string[] {
  if (isDiscovery) return DATACENTERS.slice(0, 2);
  return parts?.map((_, at) => `dc${at + 1}`) ?? DATACENTERS;
}

export function formatScript({ seed, shape, steps }: Script): string {
  const { isFallback, parts } = shape;
  const writes = shape.isAsynchronous ? ' asynchronous' : '';
  const elections = parts === undefined ? '' : ` elections=${parts.join(',')}${writes}`;
  return [
    `${formatHead(seed, shape)}${isFallback ? ' fallback' : ''}${elections}${shape.isDiscovery ? ' discovery' : ''}`,
    ...steps.map(formatStep),
    '',
  ].join('\n');
}

export function formatStep({ trigger, ...step }: Step): string {
  if (trigger !== undefined) return formatStep(step).replace(/ for \S+/, `$& on ${trigger}`);
  const { atMs, durationMs, action } = step;
  if (action.type === 'fault') {
    return formatFaultPlan([{ atMs, durationMs, fault: action.fault }]).trimEnd();
  }
  const times = `at ${atMs}ms for ${durationMs}ms`;
  if (action.type === 'event') return `${times} ${action.event} ${action.target}`;
  if (action.type === 'topology') return `${times} topology ${action.layout}`;
  if (action.type === 'minority') return `${times} ${action.loss} ${action.server}`;
  const subject = action.type === 'workload' ? action.name : action.datacenter;
  return `${times} ${action.type} ${subject}`;
}

/** Reads the text of `formatScript`. Empty lines and lines that begin with `#` are ignored. */
export function parseScript(text: string): Script {
  const { seed, further, lines, ...head } = parseHead(text, FURTHER_SHAPE);
  const [, fallback, elections, asynchronous, discovery] = further;
  const shape: Shape = {
    ...head.shape,
    isFallback: fallback !== undefined,
    ...(elections && { parts: elections.split(',') as Part[] }),
    ...(asynchronous && { isAsynchronous: true }),
    ...(discovery && { isDiscovery: true }),
  };
  return { seed, shape, steps: lines.flatMap((line) => parseStep(line, shape)) };
}

function parseStep(line: string, shape: Shape): readonly Step[] {
  const [, head, answer, tail] = TRIGGER_LINE.exec(line) ?? [];
  if (answer !== undefined) {
    const trigger = shape.parts && TRIGGERS.find((one) => one === answer);
    if (trigger !== undefined)
      return parseStep(`${head}${tail}`, shape).map((step) => ({ ...step, trigger }));
    throw new Error(`"on" needs elections and one of ${TRIGGERS.join(', ')} in "${line}"`);
  }
  const [, at, duration, type, subject = ''] = ACTION_LINE.exec(line) ?? [];
  const times = { atMs: Number(at), durationMs: Number(duration) };
  if (type === 'workload') return [{ ...times, action: { type, name: subject } }];
  if (type === 'topology') return [{ ...times, action: { type, layout: subject } }];
  const event = shape.isDiscovery && EVENTS.find((one) => one === type);
  if (event !== undefined) {
    if (!isTargetOf(event, subject)) throw new Error(`${event} cannot hit ${subject} in "${line}"`);
    return [{ ...times, action: { type: 'event', event, target: subject } }];
  }
  const loss = LOSSES_OF_ONE.find((one) => one === type);
  if (loss !== undefined) {
    const [, datacenter = '', role] = /^(\w+)-(leader|follower[12])$/.exec(subject) ?? [];
    const isPossible = shape.serverCount >= 3 && (loss !== 'cut-from-leader' || role !== 'leader');
    if (!isPossible || !datacentersOf(shape).includes(datacenter)) {
      throw new Error(`${loss} cannot hit ${subject} in "${line}"`);
    }
    return [{ ...times, action: { type: 'minority', loss, server: subject } }];
  }
  if (type === 'cut-and-kill') {
    if (shape.serverCount < 3 || !datacentersOf(shape).includes(subject)) {
      throw new Error(`${type} cannot hit ${subject} in "${line}"`);
    }
    return [{ ...times, action: { type, datacenter: subject } }];
  }
  const operation = OPERATIONS.find((one) => one === type);
  if (operation !== undefined) {
    const isRole = shape.parts !== undefined && /^(primary|secondary\d)$/.test(subject);
    if (!isRole && !datacentersOf(shape).includes(subject)) {
      throw new Error(`no datacenter ${subject} in "${line}"`);
    }
    return [{ ...times, action: { type: operation, datacenter: subject } }];
  }
  return parseFaultPlan(line).map(({ fault, ...planned }) => ({
    ...planned,
    action: { type: 'fault', fault },
  }));
}

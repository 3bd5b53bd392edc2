import { type Fault, formatFaultPlan, parseFaultPlan } from '@konsul/simulation';

export const DATACENTERS: readonly string[] = ['dc1', 'dc2', 'dc3'];
export const TOPOLOGIES = ['wan', 'areas', 'hub'] as const;

/** Everything that determines a run. */
export interface Script {
  /** Decides the rest: the order of events, the agents' timers and the clients' choices. */
  readonly seed: number;
  readonly shape: Shape;
  /** Any subset of the steps is a valid script, too. */
  readonly steps: readonly Step[];
}

export interface Shape {
  readonly topology: (typeof TOPOLOGIES)[number];
  /** In each datacenter. */
  readonly serverCount: number;
  readonly clientCount: number;
  /** The time that a packet needs from one datacenter to another. */
  readonly delayMs: number;
  /** Whether global writes take the fallback path, as in a federation that was upgraded. */
  readonly isFallback: boolean;
}

export interface Step {
  /** Counted from the moment at which all datacenters hold the global data. */
  readonly atMs: number;
  readonly durationMs: number;
  readonly action: Action;
}

export type Action =
  | { readonly type: 'workload'; readonly name: string }
  /** In a fault of the network, a datacenter's name stands for all its agents. */
  | { readonly type: 'fault'; readonly fault: Fault }
  | { readonly type: 'switch' | 'promote'; readonly datacenter: string }
  /** Makes a backup at the step's start, and restores it at the step's end. */
  | { readonly type: 'restore'; readonly datacenter: string };

const SEED_LINE = /^seed (\d+)$/;
const SHAPE_LINE = /^shape (\w+) servers=(\d+) clients=(\d+) delay=(\d+)ms( fallback)?$/;
const ACTION_LINE = /^at (\d+)ms for (\d+)ms (workload|switch|promote|restore) (\S+)$/;

export function formatScript({ seed, shape, steps }: Script): string {
  const { topology, serverCount, clientCount, delayMs, isFallback } = shape;
  return [
    `seed ${seed}`,
    `shape ${topology} servers=${serverCount} clients=${clientCount} delay=${delayMs}ms${isFallback ? ' fallback' : ''}`,
    ...steps.map(formatStep),
    '',
  ].join('\n');
}

export function formatStep({ atMs, durationMs, action }: Step): string {
  if (action.type === 'fault') {
    return formatFaultPlan([{ atMs, durationMs, fault: action.fault }]).trimEnd();
  }
  const subject = action.type === 'workload' ? action.name : action.datacenter;
  return `at ${atMs}ms for ${durationMs}ms ${action.type} ${subject}`;
}

/** Reads the text of `formatScript`. Empty lines and lines that begin with `#` are ignored. */
export function parseScript(text: string): Script {
  const [seedLine = '', shapeLine = '', ...stepLines] = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const seed = SEED_LINE.exec(seedLine)?.[1];
  if (seed === undefined) throw new Error(`expected "seed NUMBER", not "${seedLine}"`);
  return { seed: Number(seed), shape: parseShape(shapeLine), steps: stepLines.flatMap(parseStep) };
}

function parseShape(line: string): Shape {
  const [, name, servers, clients, delay, fallback] = SHAPE_LINE.exec(line) ?? [];
  const topology = TOPOLOGIES.find((one) => one === name);
  if (topology === undefined) {
    const form = `shape ${TOPOLOGIES.join('|')} servers=1 clients=0 delay=20ms [fallback]`;
    throw new Error(`expected "${form}", not "${line}"`);
  }
  const [serverCount, clientCount] = [Number(servers), Number(clients)];
  return {
    topology,
    serverCount,
    clientCount,
    delayMs: Number(delay),
    isFallback: fallback !== undefined,
  };
}

function parseStep(line: string): readonly Step[] {
  const [, at, duration, type, subject = ''] = ACTION_LINE.exec(line) ?? [];
  const times = { atMs: Number(at), durationMs: Number(duration) };
  if (type === 'workload') return [{ ...times, action: { type, name: subject } }];
  if (type === 'switch' || type === 'promote' || type === 'restore') {
    if (!DATACENTERS.includes(subject)) throw new Error(`no datacenter ${subject} in "${line}"`);
    return [{ ...times, action: { type, datacenter: subject } }];
  }
  return parseFaultPlan(line).map(({ fault, ...planned }) => ({
    ...planned,
    action: { type: 'fault', fault },
  }));
}

import { type FaultPlan, formatFaultPlan, type Latency, parseFaultPlan } from '@konsul/simulation';
import { AgentError } from '../errors.js';
import { DEFAULT_DATACENTERS, TOPOLOGIES, type Topology } from './federation-options.js';

/** The federation of a script. */
export interface FederationShape {
  readonly topology: Topology;
  /** In each datacenter. */
  readonly serverCount: number;
  readonly clientCount: number;
  /** The time that a packet needs from one datacenter to another, give or take a fifth. */
  readonly delayMs: number;
}

/** Everything that determines a run under faults. `String(script)` is a text for `runWithFaults`. */
export interface FaultScript {
  /** Decides the rest: the order of events, and the agents' timers. */
  readonly seed: number;
  readonly shape: FederationShape;
  /** The first one is the primary. */
  readonly datacenters: readonly string[];
  /** Their times count from the start of the work. */
  readonly faults: FaultPlan;
}

/** From a neighbouring town to another continent. */
export const DELAYS_MS: readonly number[] = [2, 10, 30, 80];

const SHAPE_LINE = /^shape (\w+) servers=(\d+) clients=(\d+) delay=(\d+)ms(.*)$/;

/** The two lines with which a script begins. Further words of the shape may follow them. */
export function formatHead(seed: number, shape: FederationShape): string {
  const { topology, serverCount, clientCount, delayMs } = shape;
  return `seed ${seed}\nshape ${topology} servers=${serverCount} clients=${clientCount} delay=${delayMs}ms`;
}

/** A script whose head is read. */
export interface ScriptParts {
  readonly seed: number;
  readonly shape: FederationShape;
  /** The match of the shape's further words. */
  readonly further: RegExpExecArray;
  readonly lines: readonly string[];
}

/**
 * Reads the head of a script. Empty lines and lines that begin with `#` are ignored.
 *
 * @param further - the words that may follow the shape, and their form for messages.
 * @throws AgentError `INVALID_CONFIG` with the wrong line.
 */
export function parseHead(
  text: string,
  further: { readonly pattern: RegExp; readonly form: string },
): ScriptParts {
  const [seedLine = '', shapeLine = '', ...lines] = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const seed = /^seed (\d+)$/.exec(seedLine)?.[1];
  if (seed === undefined) throw unexpected('seed NUMBER', seedLine);
  const [, name, servers, clients, delay, rest = ''] = SHAPE_LINE.exec(shapeLine) ?? [];
  const topology = TOPOLOGIES.find((one) => one === name);
  const match = further.pattern.exec(rest);
  if (topology === undefined || match === null) {
    const form = `shape ${TOPOLOGIES.join('|')} servers=1 clients=0 delay=20ms ${further.form}`;
    throw unexpected(form, shapeLine);
  }
  const counts = { serverCount: Number(servers), clientCount: Number(clients) };
  const shape = { topology, ...counts, delayMs: Number(delay) };
  return { seed: Number(seed), shape, further: match, lines };
}

function unexpected(form: string, line: string): AgentError {
  return new AgentError('INVALID_CONFIG', `expected "${form}", not "${line}"`);
}

export function latencyOf({ delayMs }: Pick<FederationShape, 'delayMs'>): Latency {
  return { type: 'uniform', minMs: delayMs * 0.8, maxMs: delayMs * 1.2 };
}

export function formatFaultScript({ seed, shape, datacenters, faults }: FaultScript): string {
  const names = datacenters.join();
  const further = names === DEFAULT_DATACENTERS.join() ? '' : ` datacenters=${names}`;
  return `${formatHead(seed, shape)}${further}\n${formatFaultPlan(faults)}`;
}

/** @throws AgentError `INVALID_CONFIG`, or SimulationError `PLAN_SYNTAX`, with the wrong line. */
export function parseFaultScript(text: string): FaultScript {
  const { seed, shape, further, lines } = parseHead(text, {
    pattern: /^(?: datacenters=(\S+))?$/,
    form: '[datacenters=east,west]',
  });
  const datacenters = further[1]?.split(',') ?? DEFAULT_DATACENTERS;
  return { seed, shape, datacenters, faults: parseFaultPlan(lines.join('\n')) };
}

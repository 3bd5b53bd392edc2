import { suggestion } from '@konsul/runtime/internal';
import type { DeploymentFault } from './deployment/deployment-fault.js';
import {
  DEPLOYMENT_FORMS,
  formatDeploymentFault,
  isDeploymentFault,
  isDeploymentType,
  parseDeploymentFault,
} from './deployment/deployment-fault-text.js';
import type { DiskFault } from './disk-faults.js';
import { parseDuration } from './duration-text.js';
import {
  type AnyFault,
  type AnyFaultPlan,
  type DeploymentPlan,
  type Fault,
  type FaultPlan,
  type FaultType,
  type PlannedFault,
  type ResetFault,
  requirePlan,
  requirePlannable,
} from './fault-plan.js';
import type { Latency, LinkOptions } from './network-link.js';
import { requireOption, SimulationError } from './simulation-error.js';

/**
 * Writes a plan as text that `parseAnyFaultPlan` reads. Each fault has a line:
 * `at 1500ms for 800ms partition a b | c`.
 *
 * @throws SimulationError `OPTION_INVALID` when the plan is not a list, for example the promise of one.
 */
export function formatFaultPlan(plan: AnyFaultPlan): string {
  requirePlan(plan);
  return plan
    .map(
      ({ atMs, durationMs, fault }) => `at ${atMs}ms for ${durationMs}ms ${formatFault(fault)}\n`,
    )
    .join('');
}

/**
 * Reads the text of `formatFaultPlan`. Times may be in `ms`, `s`, `m` or `h`. Empty lines and lines that
 * begin with `#` are ignored.
 *
 * @throws SimulationError `PLAN_SYNTAX` with the line; `OPTION_INVALID` when the argument is not a text.
 */
export function parseFaultPlan(text: string): FaultPlan {
  return parsePlan(text, parseFault);
}

/** Like `parseFaultPlan`, and also reads the faults of deployments. */
export function parseDeploymentPlan(text: string): DeploymentPlan {
  return parsePlan(text, parseWithDeployments);
}

/** Like `parseFaultPlan`, and reads faults of every kind, such as the resets of `faultPlans`. */
export function parseAnyFaultPlan(text: string): AnyFaultPlan {
  return parsePlan<AnyFault>(text, (type, rest, line) =>
    type === 'reset' ? parseReset(rest, line) : parseWithDeployments(type, rest, line),
  );
}

function parseWithDeployments(type: string, rest: string, line: string): Fault | DeploymentFault {
  if (isFaultType(type)) return parseFault(type, rest, line);
  if (!isDeploymentType(type)) throw unknownFault(type, { ...FORMS, ...DEPLOYMENT_FORMS }, line);
  const fault = parseDeploymentFault(type, words(rest));
  if (fault === undefined) throw syntaxError(line, `expected: ${type} ${DEPLOYMENT_FORMS[type]}`);
  return fault;
}

function parseReset(rest: string, line: string): ResetFault {
  const [, from, to] = /^\s*([^\s>]+)\s*>\s*([^\s>]+)$/.exec(rest) ?? [];
  if (from !== undefined && to !== undefined) return { type: 'reset', from, to };
  throw syntaxError(line, 'expected: reset <node> > <node>');
}

function parsePlan<Kind extends AnyFault>(
  text: string,
  parse: (type: string, rest: string, line: string) => Kind,
): PlannedFault<Kind>[] {
  requireOption('a string', ['the plan', text], typeof text === 'string');
  const plan: PlannedFault<Kind>[] = [];
  for (const line of text.split('\n')) {
    const trimmed = line.trim();
    if (trimmed === '' || trimmed.startsWith('#')) continue;
    const match = /^at (\S+) for (\S+) (\S+)(?: (.*))?$/.exec(trimmed);
    if (match === null) throw syntaxError(trimmed, 'expected: at <time> for <time> <fault>');
    const [, at = '', duration = '', type = '', rest = ''] = match;
    const fault = parse(type, rest, trimmed);
    const planned = {
      atMs: parseTime(at, trimmed),
      durationMs: parseTime(duration, trimmed),
      fault,
    };
    requirePlannable(planned);
    plan.push(planned);
  }
  return plan;
}

function formatFault(fault: AnyFault): string {
  return isDeploymentFault(fault) ? formatDeploymentFault(fault) : formatBasicFault(fault);
}

function formatBasicFault(fault: Fault | ResetFault): string {
  switch (fault.type) {
    case 'reset':
      return `reset ${fault.from} > ${fault.to}`;
    case 'partition':
      return `partition ${fault.groups.map((group) => group.join(' ')).join(' | ')}`;
    case 'cut':
      return `cut ${fault.pairs.map(([left, right]) => `${left}/${right}`).join(' ')}`;
    case 'block':
      return `block ${fault.from.join(' ')} > ${fault.to.join(' ')}`;
    case 'links':
      return `links ${formatSide(fault.from)} > ${formatSide(fault.to)} ${formatLink(fault.link)}`.trimEnd();
    case 'pause':
    case 'slow-disk':
      return `${fault.type} ${fault.node}`;
    case 'crash':
      return `crash ${fault.node} ${fault.how}`;
    case 'clock-rate':
      return `clock-rate ${fault.node} ${fault.rate}`;
    case 'wall-jump':
      return `wall-jump ${fault.node} ${fault.byMs}`;
    case 'disk-error':
      return `disk-error ${fault.node} ${fault.operation} ${fault.code}`;
  }
}

function formatSide(side: string | readonly string[] | undefined): string {
  return side === undefined ? '*' : [side].flat().join(' ');
}

/** The syntax of the words that follow each fault's name. */
const FORMS: Readonly<Record<FaultType, string>> = {
  partition: '<nodes> | <nodes>',
  cut: '<node>/<node>',
  block: '<nodes> > <nodes>',
  links: '<nodes> > <nodes> <key>=<value>',
  pause: '<node>',
  crash: '<node> power|process',
  'clock-rate': '<node> <rate>',
  'wall-jump': '<node> <time>',
  'slow-disk': '<node>',
  'disk-error': '<node> <operation> EIO|ENOSPC',
};

/** Faults that take lists of any length. All others take exactly as many words as their syntax shows. */
const LIST_FAULTS: readonly FaultType[] = ['partition', 'cut', 'block', 'links'];

function isFaultType(word: string): word is FaultType {
  return Object.hasOwn(FORMS, word);
}

function parseFault(type: string, rest: string, line: string): Fault {
  if (!isFaultType(type)) throw unknownFault(type, FORMS, line);
  const given = words(rest);
  const isWhole = LIST_FAULTS.includes(type)
    ? given.length > 0
    : given.length === words(FORMS[type]).length;
  if (!isWhole) throw formError(type, line);
  const [first = '', second = '', third = ''] = given;
  switch (type) {
    case 'partition':
      return { type, groups: parseSides(type, rest.split('|'), line) };
    case 'cut':
      return { type, pairs: words(rest).map((pair) => parsePair(pair, line)) };
    case 'block': {
      const [from = [], to = [], ...others] = parseSides(type, rest.split('>'), line);
      if (to.length === 0 || others.length > 0) throw formError(type, line);
      return { type, from, to };
    }
    case 'links':
      return parseLinks(rest, line);
    case 'pause':
    case 'slow-disk':
      return { type, node: first };
    case 'crash':
      if (second !== 'power' && second !== 'process') throw formError(type, line);
      return { type, node: first, how: second };
    case 'clock-rate':
      return { type, node: first, rate: parseNumber(second, line) };
    case 'wall-jump':
      return { type, node: first, byMs: parseJump(second, line) };
    case 'disk-error': {
      if (third !== 'EIO' && third !== 'ENOSPC') throw formError(type, line);
      return { type, node: first, operation: parseOperation(second, line), code: third };
    }
  }
}

/** The nodes of each side. An empty side is an error, since the fault would have no effect. */
function parseSides(type: FaultType, sides: readonly string[], line: string): string[][] {
  const nodes = sides.map(words);
  if (nodes.some((side) => side.length === 0)) throw formError(type, line);
  return nodes;
}

function parsePair(text: string, line: string): readonly [string, string] {
  const [left, right] = text.split('/');
  if (left === undefined || right === undefined) throw formError('cut', line);
  return [left, right];
}

const OPERATIONS: readonly DiskFault['operation'][] = [
  'open',
  'read',
  'write',
  'truncate',
  'grow',
  'sync',
  'rename',
  'remove',
  'syncDirectory',
];

function parseOperation(text: string, line: string): DiskFault['operation'] {
  const operation = OPERATIONS.find((name) => name === text);
  if (operation === undefined) throw syntaxError(line, `unknown operation ${text}`);
  return operation;
}

function formatLink(link: LinkOptions): string {
  return Object.entries(link)
    .map(([key, value]) => `${key}=${key === 'latency' ? formatLatency(value as Latency) : value}`)
    .join(' ');
}

function formatLatency(latency: Latency): string {
  switch (latency.type) {
    case 'fixed':
      return `fixed:${latency.ms}`;
    case 'uniform':
      return `uniform:${latency.minMs}:${latency.maxMs}`;
    case 'exponential':
      return `exponential:${latency.minMs}:${latency.meanMs}`;
  }
}

function parseLatency(text: string, line: string): Latency {
  const [type, low = '', high = ''] = text.split(':');
  if (type === 'fixed') return { type, ms: parseNumber(low, line) };
  if (type === 'uniform') {
    return { type, minMs: parseNumber(low, line), maxMs: parseNumber(high, line) };
  }
  if (type === 'exponential') {
    return { type, minMs: parseNumber(low, line), meanMs: parseNumber(high, line) };
  }
  const wanted = 'fixed:ms, uniform:min:max or exponential:min:mean';
  throw syntaxError(line, `latency must be ${wanted}; it is ${text}`);
}

const LINK_NUMBER_KEYS = [
  'lossRatio',
  'duplicateRatio',
  'reorderRatio',
  'reorderDelayMs',
  'corruptRatio',
  'bandwidthBytesPerMs',
  'queueBytesMax',
] as const;

function parseLinks(rest: string, line: string): Fault {
  const all = words(rest);
  const arrow = all.indexOf('>');
  const settingsAt = all.findIndex((word) => word.includes('='));
  const end = settingsAt < 0 ? all.length : settingsAt;
  const from = all.slice(0, Math.max(0, arrow));
  const to = all.slice(arrow + 1, end);
  if (from.length === 0 || to.length === 0 || settingsAt < 0) {
    throw formError('links', line);
  }
  return {
    type: 'links',
    ...(from[0] === '*' ? {} : { from: oneOrAll(from) }),
    ...(to[0] === '*' ? {} : { to: oneOrAll(to) }),
    link: parseLinkOptions(all.slice(end), line),
  };
}

function oneOrAll(names: readonly string[]): string | readonly string[] {
  const [first] = names;
  return names.length === 1 && first !== undefined ? first : names;
}

/**
 * Reads settings of a link, such as `lossRatio=0.3`.
 *
 * @throws SimulationError `PLAN_SYNTAX` with the given line.
 */
export function parseLinkOptions(settings: readonly string[], line: string): LinkOptions {
  const link: { -readonly [Key in keyof LinkOptions]: LinkOptions[Key] } = {};
  for (const setting of settings) {
    const [key = '', value = ''] = setting.split('=');
    const numberKey = LINK_NUMBER_KEYS.find((name) => name === key);
    if (numberKey !== undefined) link[numberKey] = parseNumber(value, line);
    else if (key === 'latency') link.latency = parseLatency(value, line);
    else throw syntaxError(line, `unknown link option ${key}`);
  }
  return link;
}

function parseTime(text: string, line: string): number {
  const ms = parseDuration(text);
  if (Number.isNaN(ms))
    throw syntaxError(line, `${text} is not a time; write 250ms, 1.5s, 2m or 1h`);
  return ms;
}

/** Reads a time with a unit, or a bare number of milliseconds as `formatFaultPlan` writes it. */
function parseJump(text: string, line: string): number {
  return Number.isNaN(Number(text)) ? parseTime(text, line) : Number(text);
}

function parseNumber(text: string, line: string): number {
  const number = Number(text);
  if (text === '' || Number.isNaN(number))
    throw syntaxError(line, `${JSON.stringify(text)} is not a number`);
  return number;
}

function words(text: string): string[] {
  return text.split(' ').filter((word) => word !== '');
}

function unknownFault(type: string, forms: object, line: string): SimulationError {
  if (type === 'reset') return syntaxError(line, 'only parseAnyFaultPlan reads a reset');
  const known = Object.keys(forms);
  const hint = suggestion(type, known) || `; known: ${known.join(', ')}`;
  return syntaxError(line, `there is no fault ${type}${hint}`);
}

function formError(type: FaultType, line: string): SimulationError {
  return syntaxError(line, `expected: ${type} ${FORMS[type]}`);
}

function syntaxError(line: string, why: string): SimulationError {
  return new SimulationError('PLAN_SYNTAX', `${why}, in: ${line}`);
}

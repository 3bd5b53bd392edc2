import { compilePattern } from '@konsul/runtime/core/internal';
import type { ServiceDefinition } from '../../data/catalog/model.js';

/** Prefix of the names of users' events; gossip also carries other events. Source: Consul. */
export const EVENT_PREFIX = 'consul:event:';

/** The only version of the event format that exists. */
export const EVENT_VERSION = 1;

/** An event that a user sent to all agents. */
export interface UserEvent {
  /** The id of the event, a UUID. */
  readonly id: string;
  readonly name: string;
  readonly payload: Uint8Array;
  /** Regular expressions that select the agents that the event is for; empty: all. */
  readonly nodeFilter: string;
  readonly serviceFilter: string;
  readonly tagFilter: string;
  readonly version: number;
  /** When the event was sent, on the logical clock of the gossip pool; 0 before it was sent. */
  readonly time: number;
}

/** The data about an agent that the filters of an event are compared with. */
export interface EventListener {
  readonly nodeName: string;
  readonly services: Iterable<Pick<ServiceDefinition, 'id' | 'tags'>>;
}

/**
 * Validates an event before it is sent. Returns Consul's error text, or undefined if the event is
 * valid.
 */
export function eventProblem(event: UserEvent): string | undefined {
  if (event.tagFilter !== '' && event.serviceFilter === '') {
    return 'Cannot provide tag filter without service filter';
  }
  for (const kind of ['node', 'service', 'tag'] as const) {
    const pattern = compilePattern(event[`${kind}Filter`]);
    if (pattern.type === 'failure') return `Invalid ${kind} filter: ${pattern.message}`;
  }
  return undefined;
}

/** Whether an event is for this agent. An event of an unknown version is for no agent. */
export function isFor(event: UserEvent, { nodeName, services }: EventListener): boolean {
  if (event.version > EVENT_VERSION || !testOf(event.nodeFilter)(nodeName)) return false;
  if (event.serviceFilter === '') return true;
  const isService = testOf(event.serviceFilter);
  const isTag = testOf(event.tagFilter);
  for (const { id, tags } of services) {
    if (isService(id) && (event.tagFilter === '' || tags.some(isTag))) return true;
  }
  return false;
}

/**
 * Compiles a regular expression into a test. An invalid expression matches nothing; the event's
 * sender has already received an error for it.
 */
function testOf(expression: string): (text: string) => boolean {
  if (expression === '') return () => true;
  const pattern = compilePattern(expression);
  return pattern.type === 'failure' ? () => false : pattern.test;
}

const HALF_DIGIT_COUNT = 16;

/**
 * The `X-Consul-Index` of a list that ends with this event: the XOR of the two halves of the
 * event's id. A different index means a new event; a higher one does not mean a later one.
 */
export function eventIndex(id: string): bigint {
  const digits = id.replaceAll('-', '').toLowerCase();
  if (!/^[0-9a-f]{32}$/.test(digits)) return 1n;
  const high = BigInt(`0x${digits.slice(0, HALF_DIGIT_COUNT)}`);
  const low = BigInt(`0x${digits.slice(HALF_DIGIT_COUNT)}`);
  return high ^ low || 1n;
}

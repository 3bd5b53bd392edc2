import { type Call, toBase64 } from '../call.js';
import { type Disturbance, Timeline } from '../timeline.js';
import type { Ending, Violation } from '../workload.js';

export const CALM: Timeline = new Timeline();
export const REFUSED: Partial<Call> = { text: 'false' };
export const UNKNOWN: Partial<Call> = { status: 'ETIMEDOUT', text: '' };
export const PENDING: Partial<Call> = { headers: { 'x-konsul-global-write': 'pending' } };

/** A write in dc1 that is acknowledged after 10 ms, unless `fields` say otherwise. */
export function callAt(calledAtMs: number, fields: Partial<Call> = {}): Call {
  const request = {
    client: 'c',
    agent: 'a',
    datacenter: 'dc1',
    method: 'PUT',
    path: '/',
    body: '',
  };
  const answer = { returnedAtMs: calledAtMs + 10, status: 200, text: 'true', headers: {} };
  return { ...request, calledAtMs, ...answer, ...fields };
}

/** The answer to the read of a key. */
export function found(
  value: string | undefined,
  index: number = 1,
  session?: string,
): Partial<Call> {
  const headers = { 'x-consul-index': String(index) };
  if (value === undefined) return { status: 404, text: '', headers };
  return {
    text: JSON.stringify([{ Key: 'k', Value: toBase64(value), Session: session }]),
    headers,
  };
}

export function during(
  ...spans: readonly (readonly [
    Disturbance['type'],
    target: string,
    fromMs: number,
    untilMs: number,
  ])[]
): Timeline {
  return new Timeline(
    spans.map(([type, target, fromMs, untilMs]) => ({ type, targets: [target], fromMs, untilMs })),
  );
}

/** @param setAside - undefined stands for a deletion. */
export function ending(
  keys: Record<string, string>,
  setAside: Record<string, string | undefined> = {},
): Ending {
  return {
    keys: new Map(Object.entries(keys)),
    setAside: Object.entries(setAside).map(([key, value]) => ({
      datacenter: 'dc1',
      index: 1,
      key,
      value,
    })),
  };
}

export function details(violations: readonly Violation[]): string[] {
  return violations.map(({ detail }) => detail);
}

import { RequestError, type RequestErrorCode } from '../../request/request-error.js';
import type { DnsOutcome } from './backend.js';

/** Error codes which mean that a datacenter or query does not exist. */
const MISSING_CODES: ReadonlySet<RequestErrorCode> = new Set<RequestErrorCode>([
  'NO_PATH_TO_DATACENTER',
  'NOT_FOUND',
]);
/** Error codes with which a server that works, or this agent, refuses a request. */
const REFUSAL_CODES: ReadonlySet<RequestErrorCode> = new Set<RequestErrorCode>([
  'DENIED',
  'INVALID',
  'RATE_LIMITED',
  'TOKEN_LIMITED',
  'TOO_LARGE',
]);

export const MISSING = { type: 'missing' } as const;
export const BRANCH = { type: 'branch' } as const;
export const SILENT = { type: 'failed', reason: 'the servers are silent', isOutage: true } as const;

export function isOutage(outcome: DnsOutcome<unknown>): boolean {
  return outcome.type === 'failed' && outcome.isOutage === true;
}

export function found<T>(value: T): DnsOutcome<T> {
  return { type: 'found', value };
}

/** Runs a lookup in a datacenter, and turns its error into an outcome. */
export async function outcomeOf<T>(
  find: () => Promise<DnsOutcome<T>>,
  datacenter: string,
): Promise<DnsOutcome<T>> {
  try {
    return await find();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    if (!(error instanceof RequestError)) return { type: 'failed', reason };
    // An unknown datacenter means that the name does not exist. An unreachable datacenter means
    // that the lookup has failed.
    if (MISSING_CODES.has(error.code)) return MISSING;
    // An unknown token is a configuration error of this agent. Any other denial tells the client
    // that the name does not exist.
    if (error.reason === 'UNKNOWN_TOKEN') return { type: 'failed', reason, refusedBy: datacenter };
    if (error.code === 'DENIED') return MISSING;
    const isUnanswered = !REFUSAL_CODES.has(error.code) || error.reason === 'OVERLOADED';
    return { type: 'failed', reason, isOutage: isUnanswered };
  }
}

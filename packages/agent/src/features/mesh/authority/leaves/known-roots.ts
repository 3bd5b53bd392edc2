import { type Clock, within } from '@konsul/runtime/internal';
import type { AgeBounds, AgentCache, CachedAnswer } from '../../../../kit/http/agent-cache.js';
import type { Requester, RequestOptions } from '../../../../request/requester.js';
import { caFound, caRoots } from '../endpoints.js';
import type { Roots } from '../messages.js';

/**
 * The time that servers have to answer before the agent uses its cached roots. Roots change rarely.
 */
const TIMEOUT_MS = 1000;
const ANY_AGE: AgeBounds = { staleIfErrorMs: Number.POSITIVE_INFINITY };

/** The parts of the agent that {@link knownRoots} needs. */
export interface RootsContext {
  readonly requester: Requester;
  readonly agentCache?: AgentCache;
  readonly clock: Clock;
}

/**
 * The roots of this datacenter from the agent's cache. The agent keeps the cache current while
 * callers ask for the roots, and uses it if no server answers. If there is no certificate authority
 * yet, the first call creates it.
 */
export async function knownRoots(
  context: RootsContext,
  { token = '', signal }: RequestOptions = {},
): Promise<CachedAnswer<Roots>> {
  const options = { token, ...(signal === undefined ? {} : { signal }) };
  const found = await soon(context, options);
  if (found.answer.value.roots.length > 0) return found;
  await context.requester.serve(caFound, {}, options);
  return await readRoots(context, options, { ...ANY_AGE, maxAgeMs: 0 });
}

async function soon(context: RootsContext, options: RequestOptions): Promise<CachedAnswer<Roots>> {
  const fresh = readRoots(context, options, ANY_AGE);
  const inTime = await within(context.clock, TIMEOUT_MS, fresh);
  if (inTime !== undefined) return inTime;
  const kept = readRoots(context, options, { ...ANY_AGE, maxAgeMs: Number.POSITIVE_INFINITY });
  return await Promise.race([fresh, kept]);
}

async function readRoots(
  { requester, agentCache }: RootsContext,
  options: RequestOptions,
  bounds: AgeBounds,
): Promise<CachedAnswer<Roots>> {
  // If the caller wants a fresh answer, ask the leader: only it is sure to know a certificate
  // authority that was created a moment ago.
  const consistency = bounds.maxAgeMs === 0 ? 'default' : 'stale';
  const reading = { ...options, consistency } as const;
  if (agentCache !== undefined) return await agentCache.read(caRoots, {}, reading, bounds);
  return { answer: await requester.read(caRoots, {}, reading), isHit: false, ageMs: 0 };
}

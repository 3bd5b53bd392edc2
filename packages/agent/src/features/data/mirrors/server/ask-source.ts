import type { CancelSignal } from '@konsul/runtime';
import { answerWithin } from '../../../../cluster/promises.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { forgoRest } from '../../../../request/long-answer.js';
import { fromRpcError } from '../../../../request/remote-failure.js';
import { hasReason, RequestError } from '../../../../request/request-error.js';
import type { ReadAnswer } from '../../../../request/requester.js';
import { isTenant } from '../../../links/areas/trust.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { ChangesItem, PrefixSummary } from '../changes.js';
import type { CopyInput } from '../copy-core.js';
import { isPattern, matches } from '../definition.js';
import type { SourceCheck } from '../endpoints.js';
import type { MirrorDefinition } from '../table.js';
import { kvChanges } from './source.js';

/** An idle copy is confirmed this often, so its age stays below twice this time. */
const WAIT_MS = 20_000;
const CHECK_TIMEOUT_MS = 5000;
const REASON_LENGTH_MAX = 500;

export interface SourceCall {
  readonly datacenter: string;
  readonly since: number;
  /** If it is given, the source waits for a change. */
  readonly keyCount?: number | undefined;
  readonly signal: CancelSignal;
  readonly onProgress?: () => void;
}

/** The datacenters that a mirror copies from. A pattern matches those that are known at the moment. */
export function sourcesOf(server: ServerParts, { from }: MirrorDefinition): readonly string[] {
  if (!isPattern(from)) return [from];
  const { context, holder, use } = server;
  return use(reachServer)
    .datacenters()
    .filter((name) => name !== context.config.datacenter && matches(from, name))
    .filter((name) => !isTenant(holder.state, name))
    .sort();
}

/** Reads with the mirror's own token, and never with one of the agent. Rejects with a RequestError. */
export async function askSource(
  { holder, requester, use }: ServerParts,
  { from, prefix, token, bytesMax }: MirrorDefinition,
  { datacenter, since, keyCount, signal, onProgress }: SourceCall,
): Promise<ReadAnswer<readonly ChangesItem[]> & { readonly summary: PrefixSummary }> {
  if (isTenant(holder.state, datacenter)) {
    const text = `"${datacenter}" is a tenant, and no mirror copies from one`;
    throw new RequestError('DENIED', text, { reason: 'TENANT' });
  }
  const answer = await requester().read(
    kvChanges,
    { prefix, since, keyCount: keyCount ?? 0, bytesMax },
    {
      datacenter,
      token,
      // Nobody has chosen the datacenters that will match a pattern (ADR 55).
      isOverview: isPattern(from),
      consistency: 'consistent',
      minIndex: keyCount === undefined ? 0 : since,
      waitMs: WAIT_MS,
      inParts: true,
      signal,
      onProgress,
    },
  );
  const summary = answer.value[0]?.summary;
  // A call that waits at the source outlasts the deletion of its area.
  const isLinked = use(reachServer).datacenters().includes(datacenter);
  if (isLinked && summary !== undefined) return { summary, ...answer };
  await forgoRest(answer);
  if (!isLinked)
    throw new RequestError('NO_PATH_TO_DATACENTER', `No path to datacenter "${datacenter}"`);
  throw new RequestError('INTERNAL', 'the answer of the source begins with no summary');
}

/** Tells a refusal by the source from a failure to reach it. */
export function failureOf(
  error: unknown,
  { token }: MirrorDefinition,
): Extract<CopyInput, { type: 'refused' | 'failed' }> {
  const failure = fromRpcError(error);
  const text = failure.detail.replace(/^(rpc error making call: )+/, '');
  const shown = (token === '' ? text : text.replaceAll(token, '<hidden>')).slice(
    0,
    REASON_LENGTH_MAX,
  );
  if (hasReason(failure, 'UNSUPPORTED', 'RUNS_CONSUL')) {
    const reason = 'the source runs Consul';
    return { type: 'refused', state: 'unsupported', reason };
  }
  const isLeftOut =
    failure.code === 'INVALID' && hasReason(failure, 'LEFT_OUT', 'CLOSED_TO_TENANTS');
  if (!isLeftOut && (failure.code !== 'DENIED' || hasReason(failure, 'RIGHTS_UNKNOWN'))) {
    return { type: 'failed', reason: shown };
  }
  const hint = hintFor(failure, token);
  return {
    type: 'refused',
    state: 'denied',
    reason: hint ? `${shown.replace(/\.$/, '')}. ${hint}` : shown,
  };
}

function hintFor({ reason, detail }: RequestError, token: string): string | undefined {
  if (reason === 'UNKNOWN_TOKEN')
    return "Without a federation, create the mirror's token at the source.";
  if (reason !== 'DENIED') return undefined;
  if (token === '') return 'The mirror has no token; give it one with -from-token-file (Token).';
  return detail.includes('anonymous token')
    ? "The mirror's token is a local one, which no other datacenter gets."
    : "The mirror's token needs that permission on every key in the folder.";
}

/** Asks each source for its summary alone. */
export function checkSources(
  server: ServerParts,
  mirror: MirrorDefinition,
): Promise<readonly SourceCheck[]> {
  const check = async (datacenter: string): Promise<SourceCheck> => {
    try {
      const { summary } = await answerWithin(
        CHECK_TIMEOUT_MS,
        server.context.clock,
        async (signal) => {
          const answer = await askSource(
            server,
            { ...mirror, bytesMax: 0 },
            { datacenter, since: 0, signal },
          );
          await forgoRest(answer);
          return answer;
        },
      );
      const { bytes, keyCount } = summary;
      if (bytes <= mirror.bytesMax) return { datacenter, result: 'readable', reason: '', keyCount };
      const reason = `the source has ${bytes} bytes, and the quota is ${mirror.bytesMax}`;
      return { datacenter, result: 'too-large', reason, keyCount };
    } catch (error) {
      const failure = failureOf(error, mirror);
      const isDenied = failure.type === 'refused' && failure.state === 'denied';
      return {
        datacenter,
        result: isDenied ? 'denied' : 'unchecked',
        reason: failure.reason,
        keyCount: 0,
      };
    }
  };
  return Promise.all(sourcesOf(server, mirror).map(check));
}

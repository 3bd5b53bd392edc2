import type { QueryOutcome } from '../../features/data/queries/messages.js';
import { summaryPlaces } from '../../features/data/summary/endpoints.js';
import { RequestError } from '../../request/request-error.js';
import type { Requester } from '../../request/requester.js';
import { GLOBAL_NAME, type ServiceLookup, type SilenceListener } from './backend.js';

/**
 * @throws RequestError if a prepared query has found nothing, and a datacenter that gave no answer is
 * known to have had the service.
 */
export function requireAnswered(
  outcome: QueryOutcome | undefined,
  { onSilence, trace }: Pick<ServiceLookup, 'onSilence' | 'trace'>,
): void {
  if (outcome === undefined) return;
  const { service, isIncomplete = false, unreachable = [] } = outcome;
  if (trace !== undefined) {
    trace.places.push({ service, datacenter: GLOBAL_NAME });
    trace.isIncomplete = isIncomplete;
  }
  if (unreachable.length === 0) return;
  const isKnown = onSilence?.((one) => unreachable.includes(one));
  if (!isIncomplete && isKnown !== true) return;
  const text = `a datacenter that had "${service}" does not answer`;
  throw new RequestError('DATACENTER_UNREACHABLE', text);
}

/** A lookup in the summaries that has failed. */
export interface FailedLookup {
  readonly requester: Requester;
  readonly token: string;
  readonly service: string;
  readonly error: unknown;
}

/** Asks for the silent datacenters, since the error has one code for those and for the own servers. */
export async function reportSilentPlaces(
  { requester, token, service, error }: FailedLookup,
  onSilence: SilenceListener | undefined,
): Promise<void> {
  const isUnreachable = error instanceof RequestError && error.code === 'DATACENTER_UNREACHABLE';
  if (onSilence === undefined || !isUnreachable) return;
  const places = await requester.serve(summaryPlaces, { service }, { token }).catch(() => []);
  const silent = places.filter(({ linkType }) => linkType === 'lost').map((one) => one.datacenter);
  if (silent.length > 0) onSilence((one) => silent.includes(one));
}

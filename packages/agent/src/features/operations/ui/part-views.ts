import type * as api from '@konsul/client/api';
import { type Clock, timeoutSignal, toAbortSignal } from '@konsul/runtime/internal';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { toHttpError } from '../../../kit/http/http-error.js';
import type { RequestOptions } from '../../../request/requester.js';
import { isLeftOut } from '../../links/areas/trust.js';

/**
 * The timeout for each part of an answer. A slower part is reported as missing, because the page
 * must still work during an outage.
 */
const PART_TIMEOUT_MS = 2500;

/** A part of an answer, or the reason why it is missing. */
export interface Part<Value> extends api.UiPart {
  readonly Value: Value | null;
}

/** Waits for a part of an answer. Never rejects. */
export async function part<Value>(reading: Promise<Value>): Promise<Part<Value>> {
  try {
    return { Value: await reading, Error: '', Denied: false };
  } catch (error) {
    if (isLeftOut(error) && error.code !== 'DATACENTER_UNREACHABLE')
      return { Value: null, Error: error.detail, Denied: false, LeftOut: true };
    const { status = 500, text = 'no answer' } = toHttpError(error) ?? {};
    return { Value: null, Error: text, Denied: status === 403 };
  }
}

/** Converts the value of a part with `convert`. */
export function mapPart<From, To>(given: Part<From>, convert: (value: From) => To): Part<To> {
  return { ...given, Value: given.Value === null ? null : convert(given.Value) };
}

/** The options for the requests that fetch parts: those of the caller, with a timeout. */
export function partOptions(
  { options, signal }: Pick<ApiRequest, 'options' | 'signal'>,
  clock: Clock,
): RequestOptions & { readonly signal: AbortSignal } {
  const shared = AbortSignal.any([toAbortSignal(signal), timeoutSignal(clock, PART_TIMEOUT_MS)]);
  return { ...options, signal: shared };
}

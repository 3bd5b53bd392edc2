import type { ApiRequest } from './api-request.js';
import { HttpError } from './http-error.js';

const UINT64_MAX = 2n ** 64n - 1n;

/**
 * Reads an unsigned 64-bit number from the URL's query.
 *
 * @param refusal the beginning of the error message.
 * @throws HttpError 400 with the error text of Go's `strconv`.
 */
export function uint64Parameter(request: ApiRequest, name: string, refusal: string = name): bigint {
  const digits = request.text(name);
  const fail = (reason: string): HttpError =>
    new HttpError(
      400,
      `${refusal}: strconv.ParseUint: parsing ${JSON.stringify(digits)}: ${reason}`,
    );
  if (!/^\d+$/.test(digits)) throw fail('invalid syntax');
  const value = digits.length > 20 ? UINT64_MAX + 1n : BigInt(digits);
  if (value > UINT64_MAX) throw fail('value out of range');
  return value;
}

/**
 * Reads a log index from the URL's query. A number too large for JavaScript is clamped, which is
 * harmless: no log reaches such an index, so it matches nothing either way.
 *
 * @throws HttpError 400
 */
export function indexParameter(request: ApiRequest, name: string, refusal?: string): number {
  const value = uint64Parameter(request, name, refusal);
  return value > BigInt(Number.MAX_SAFE_INTEGER) ? Number.MAX_SAFE_INTEGER : Number(value);
}

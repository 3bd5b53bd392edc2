/**
 * - `INVALID_CONFIG`: an option is out of bounds, or both datacenters of an area are the same.
 *   Raised by factories; nothing was done.
 * - `NOT_LISTENING`: the port listener that the transport shares is not listening. Listen first.
 */
export type AreaTransportErrorCode = 'INVALID_CONFIG' | 'NOT_LISTENING';

/**
 * Every error that this package itself raises; a failed dial rejects with an error of `@konsul/rpc`.
 * Recognise it with {@link isAreaTransportError}.
 */
export class AreaTransportError extends Error {
  override readonly name = 'AreaTransportError';
  readonly code: AreaTransportErrorCode;

  constructor(code: AreaTransportErrorCode, message: string, options?: ErrorOptions) {
    super(`[${code}] ${message}`, options);
    this.code = code;
  }
}

/**
 * Whether a value is an {@link AreaTransportError}, with this code if one is given. Errors of another
 * installed copy of this package count too.
 */
export function isAreaTransportError(
  value: unknown,
  code?: AreaTransportErrorCode,
): value is AreaTransportError {
  if (!(value instanceof Error) || value.name !== 'AreaTransportError') return false;
  return code === undefined || (value as AreaTransportError).code === code;
}

/** Throws the error for a wrong option. */
export function refuseOption(problem: string): never {
  throw new AreaTransportError('INVALID_CONFIG', problem);
}

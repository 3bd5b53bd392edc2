/**
 * - `INVALID_CONFIG`: an option or a name is wrong. Nothing was started.
 * - `AGENT_UNREACHABLE`: the agent has never answered about this service, so no instance is known. The message
 *   names the agent and the reason. Try again later.
 * - `NO_INSTANCE`: the service has no healthy instance where it was asked for. Nothing was sent.
 * - `UNSUPPORTED`: this way of calling cannot work in this runtime. The message names another.
 * - `CLOSED`: a call came after `close`. Nothing was sent.
 */
export type DiscoveryErrorCode =
  'INVALID_CONFIG' | 'AGENT_UNREACHABLE' | 'NO_INSTANCE' | 'UNSUPPORTED' | 'CLOSED';

/** Every error that this package raises. Recognise it with {@link isDiscoveryError}. */
export class DiscoveryError extends Error {
  override readonly name = 'DiscoveryError';
  readonly code: DiscoveryErrorCode;
  /** The HTTP status with which the agent refused the request, if it answered at all. */
  readonly status: number | undefined;

  constructor(
    code: DiscoveryErrorCode,
    message: string,
    options?: ErrorOptions & { readonly status?: number },
  ) {
    super(`[${code}] ${message}`, options);
    this.code = code;
    this.status = options?.status;
  }
}

/**
 * Whether a value is a {@link DiscoveryError}, with this code if one is given. Errors of another installed copy
 * of this package count too.
 */
export function isDiscoveryError(
  value: unknown,
  code?: DiscoveryErrorCode,
): value is DiscoveryError {
  if (!(value instanceof Error) || value.name !== 'DiscoveryError') return false;
  return code === undefined || (value as DiscoveryError).code === code;
}

/**
 * - `INVALID_CONFIG`: an option is wrong. Nothing was started.
 * - `NO_INSTANCE`: no healthy instance of the service could be reached. The message names the last reason.
 * - `NOT_READY`: the agent does not answer, refuses a request, or has given no certificate yet.
 */
export type MeshErrorCode = 'INVALID_CONFIG' | 'NO_INSTANCE' | 'NOT_READY';

/** Every error that this package raises. Recognise it with {@link isMeshError}. */
export class MeshError extends Error {
  override readonly name = 'MeshError';
  readonly code: MeshErrorCode;

  constructor(code: MeshErrorCode, message: string, options?: ErrorOptions) {
    super(`[${code}] ${message}`, options);
    this.code = code;
  }
}

/**
 * Whether a value is a {@link MeshError}, with this code if one is given. Errors of another installed copy of
 * this package count too.
 */
export function isMeshError(value: unknown, code?: MeshErrorCode): value is MeshError {
  if (!(value instanceof Error) || value.name !== 'MeshError') return false;
  return code === undefined || (value as MeshError).code === code;
}

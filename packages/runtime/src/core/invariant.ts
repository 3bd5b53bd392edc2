/**
 * Thrown if an assumption in Konsul's own code was wrong, never because of a mistake by a user or a
 * peer. The member that finds it stops, because its state can no longer be trusted.
 */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
  readonly code = 'INVARIANT_BROKEN';

  constructor(message: string) {
    super(`[INVARIANT_BROKEN] ${message}`);
  }
}

/**
 * Checks a condition that Konsul's own code must meet. On a hot path, test the condition before the
 * call, so that the message is only built if necessary: `if (isBroken) invariant(false, message)`.
 *
 * @throws InvariantError if the condition is false.
 */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/**
 * Use this as the last case of a switch over a union type: the compiler then reports missing cases.
 */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable value ${JSON.stringify(value)}`);
}

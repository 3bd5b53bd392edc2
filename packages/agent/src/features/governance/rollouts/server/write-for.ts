import type { WriteOperation } from '@konsul/replicator';
import type { RequestCaller } from '../../../../request/server-role.js';
import type { RolloutParts } from './rollout-parts.js';

/** The caller of an endpoint that writes global data. */
export type Writer = Pick<RequestCaller, 'token' | 'onPending'>;

/** Writes global data with a caller's rights. @returns false if a condition was not met. */
export async function writeFor(
  { federation }: RolloutParts,
  operations: readonly WriteOperation[],
  { token, onPending }: Writer,
): Promise<boolean> {
  const { isDone, isHeld } = await federation.write(operations, token);
  if (isDone && !isHeld) onPending();
  return isDone;
}

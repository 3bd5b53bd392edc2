import type { WriteOperation } from '@konsul/replicator';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import type { Consensus } from '../../../../cluster/consensus.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import type { Federation } from '../../../global/federation/server/federation.js';
import type { BoundsModule } from '../../global-bounds/server/bounds-server.js';

/** The parts of a server that rollouts use. */
export interface RolloutParts extends Pick<ServerParts, 'holder' | 'requester'> {
  readonly context: AgentContext;
  readonly consensus: Pick<Consensus, 'propose' | 'leaderClock'>;
  readonly federation: Federation;
  readonly quotaUse?: BoundsModule['quotaUse'];
}

/** The caller of an endpoint that writes global data. */
export type Writer = Pick<RequestCaller, 'token' | 'onPending' | 'isDurable' | 'onDurable'>;

/** Writes global data with a caller's rights. @returns false if a condition was not met. */
export async function writeFor(
  { federation }: RolloutParts,
  operations: readonly WriteOperation[],
  { token, onPending, isDurable, onDurable }: Writer,
): Promise<boolean> {
  // A rollout can deny a call, and so can its abort. A lost abort would also let the rollout go on.
  const options = { isDurable, mayRevoke: true };
  const { isDone, isHeld, ...receipt } = await federation.write(operations, token, options);
  if (isDone && receipt.isDurable === true) onDurable?.();
  if (isDone && !isHeld) onPending();
  return isDone;
}

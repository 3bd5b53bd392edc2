import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { membersOf } from '../../../federation-members.js';
import type { FederationRequest } from '../messages.js';

/** Connects the federation with the higher feature that knows the cluster of each name (ADR 77). */
export interface NameHooks extends ServerModule {
  /** While it returns a reason, this cluster takes no global write, and does not vote. */
  whyShutOut: () => string | undefined;
  /** Whether several clusters of one name keep this one and another datacenter apart. */
  hasConflictWith: (datacenter: string) => boolean;
  /** Runs at the leader that has removed a member. */
  onRemoved: (datacenter: string) => void;
}

export function nameHooks(): NameHooks {
  return { whyShutOut: () => undefined, hasConflictWith: () => false, onRemoved: () => undefined };
}

/** @throws RequestError that nobody retries, since this state seldom ends soon. */
export function requireAdmitted({ whyShutOut }: NameHooks): void {
  const reason = whyShutOut();
  if (reason === undefined) return;
  const text = `this cluster is shut out of the federation, because ${reason}. If this is a test copy, erase it and restore with -isolated. Only if it is the real cluster, "konsul datacenter admit" lets it in, and shuts out the admitted one`;
  throw new RequestError('INVALID', text);
}

/** Runs an operator's request. A removal can take effect although its confirmation fails. */
export async function withNameHooks<Answer>(
  { holder, use }: ServerParts,
  { action, datacenter }: FederationRequest,
  act: () => Promise<Answer>,
): Promise<Answer> {
  const hooks = use(nameHooks);
  requireAdmitted(hooks);
  const isMember = (): boolean => membersOf(holder.state).includes(datacenter);
  const isRemoval = action === 'remove' && isMember();
  try {
    return await act();
  } finally {
    if (isRemoval && !isMember()) hooks.onRemoved(datacenter);
  }
}

import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { Call } from '../../../../request/call.js';
import type {
  CallRule,
  CommitWrite,
  PendingWrite,
  WriteResult,
} from '../../../../request/call-rule.js';
import { requireWanted, WriteOrder } from '../../../../request/write-order.js';
import { isFailure } from '../../../../store/apply-entry.js';
import { tokenCas } from '../conditional-updates.js';
import { deletedBootstrap, isDeletedBootstrap } from '../deleted-bootstrap.js';
import { tokensOf } from '../lookup.js';
import type { AclToken } from '../model.js';
import type { AccessorInput, TokenUpdate } from '../token-commands.js';
import { INITIAL_DESCRIPTION } from '../upkeep.js';
import { tokenDelete, tokenUpdate } from '../write-endpoints.js';

/** An imported token keeps the description that an older release of Consul gave it. */
const DESCRIPTIONS: readonly string[] = [INITIAL_DESCRIPTION, 'Master Token'];

export interface BootstrapDeletion extends ServerModule {
  readonly callRule: CallRule;
}

/**
 * Turns the deletion of a bootstrap token into an update that marks its row (`deleted-bootstrap.ts`).
 * The deletion runs alone, since an update that entered the log just behind it would undo it.
 */
export function bootstrapDeletion({ context, holder }: ServerParts): BootstrapDeletion {
  const order = new WriteOrder();
  // The description counts, too, because the files of other servers may name another secret.
  const isBootstrap = (token: AclToken): boolean =>
    token.secretId === context.config.acl.tokens.initialManagement ||
    (!token.isLocal && DESCRIPTIONS.includes(token.description)) ||
    isDeletedBootstrap(token);

  const mark = async (
    token: AclToken,
    write: PendingWrite,
    next: CommitWrite,
  ): Promise<WriteResult> => {
    const { options, signal } = write.call;
    const wasDeleted = isDeletedBootstrap(tokensOf(holder.state).byAccessor(token.accessorId));
    // A marked row is written again, since the primary may have brought the token back meanwhile.
    const update = { token: deletedBootstrap(token), nowMs: context.clock.wallMs() };
    const endpoint = tokenUpdate as PendingWrite['endpoint'];
    const command = endpoint.command(update, undefined, holder.state);
    if (isFailure(command)) return { answer: command };
    const call = Call.ofRequest(endpoint, update, { ...(signal && { signal }) }).with(options);
    const result = await next({ ...write, endpoint, call, command });
    return isFailure(result.answer) ? result : { ...result, answer: !wasDeleted };
  };

  return {
    callRule: {
      interceptWrite(write, next) {
        const accessorId = accessorIn(write);
        const token = accessorId && tokensOf(holder.state).byAccessor(accessorId);
        if (!token || !isBootstrap(token)) return next(write);
        const isDeletion = write.endpoint.name === tokenDelete.name;
        return order.run(token.accessorId, isDeletion, async (hasWaited) => {
          if (hasWaited) requireWanted(write);
          return await (isDeletion ? mark(token, write, next) : next(write));
        });
      },
    },
  };
}

/** The accessor id of the token that a write deletes or updates. */
function accessorIn({ endpoint, call }: PendingWrite): string | undefined {
  switch (endpoint.name) {
    case tokenDelete.name:
      return (call.request as AccessorInput).accessorId;
    case tokenUpdate.name:
      return (call.request as TokenUpdate).token.accessorId;
    case tokenCas.name:
      return (call.request as { readonly update: TokenUpdate }).update.token.accessorId;
    default:
      return undefined;
  }
}

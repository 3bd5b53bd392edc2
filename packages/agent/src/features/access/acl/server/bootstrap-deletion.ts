import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { Call } from '../../../../request/call.js';
import type {
  CallRule,
  CommitWrite,
  PendingWrite,
  WriteResult,
} from '../../../../request/call-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { requireWanted, WriteOrder } from '../../../../request/write-order.js';
import { isFailure } from '../../../../store/apply-entry.js';
import { type State, treeOf } from '../../../../store/state.js';
import { otherHome } from '../../../global/federation/home.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { anonymousToken, emptyToken, managementPolicy } from '../built-in.js';
import { tokenCas } from '../conditional-updates.js';
import { deletedBootstrap, isDeletedBootstrap } from '../deleted-bootstrap.js';
import { tokensOf } from '../lookup.js';
import type { AclToken, TokenDefinition } from '../model.js';
import { GLOBAL_TOKENS, tokenTable } from '../table.js';
import type { AccessorInput, TokenUpdate } from '../token-commands.js';
import { INITIAL_DESCRIPTION } from '../upkeep.js';
import { tokenDelete, tokenUpdate } from '../write-endpoints.js';

/** An imported token keeps the description that an older release of Consul gave it. */
const DESCRIPTIONS: readonly string[] = [INITIAL_DESCRIPTION, 'Master Token'];

/** The secondaries match this text, so it never changes. */
const NEEDS_MARK =
  'the deletion of a bootstrap token must leave a record; delete it in the primary datacenter';

export interface BootstrapDeletion extends ServerModule {
  readonly callRule: CallRule;
}

/**
 * Turns the deletion of a bootstrap token into an update that marks its row (`deleted-bootstrap.ts`).
 * The deletion runs alone, since an update that entered the log just behind it would undo it.
 *
 * A secondary may not recognise the token. The primary then refuses the plain deletion, and the
 * secondary sends the update.
 */
export function bootstrapDeletion({ context, holder, use }: ServerParts): BootstrapDeletion {
  const order = new WriteOrder();
  // The description counts, too, because the files of other servers may name another secret.
  const isBootstrap = (token: AclToken): boolean =>
    token.secretId === context.config.acl.tokens.initialManagement ||
    (!token.isLocal && DESCRIPTIONS.includes(token.description)) ||
    isDeletedBootstrap(token);

  use(federationServer).federation.addGate({
    beforeExecute(name, request) {
      if (name !== tokenDelete.name) return;
      const { state } = holder;
      const token = tokensOf(state).byAccessor((request as AccessorInput).accessorId);
      if (token === undefined || token.isLocal) return;
      // An elected primary cannot read the files of the home, which creates the token again.
      const isAway = otherHome(state, context.config.datacenter) !== undefined;
      if (isBootstrap(token) || (isAway && isFirstManager(state, token)))
        throw new RequestError('INVALID', NEEDS_MARK);
    },
  });

  const mark = async (
    token: TokenDefinition,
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

  const deleteOrMark = async (write: PendingWrite, next: CommitWrite): Promise<WriteResult> => {
    try {
      return await next(write);
    } catch (error) {
      if (!(error instanceof RequestError && error.detail.endsWith(NEEDS_MARK))) throw error;
      const { accessorId } = write.call.request as AccessorInput;
      return await order.run(accessorId, true, () =>
        mark({ ...emptyToken, accessorId }, write, next),
      );
    }
  };

  return {
    callRule: {
      interceptWrite(write, next) {
        const accessorId = accessorIn(write);
        const token = accessorId && tokensOf(holder.state).byAccessor(accessorId);
        const isDeletion = write.endpoint.name === tokenDelete.name;
        if (!token || !isBootstrap(token))
          return isDeletion ? deleteOrMark(write, next) : next(write);
        return order.run(token.accessorId, isDeletion, async (hasWaited) => {
          if (hasWaited) requireWanted(write);
          return await (isDeletion ? mark(token, write, next) : next(write));
        });
      },
    },
  };
}

/** Whether a management token is the oldest global token, as the one of the first servers' files is. */
function isFirstManager(state: State, { policies, createTimeMs }: AclToken): boolean {
  if (!policies.some(({ id }) => id === managementPolicy.id)) return false;
  for (const { value } of treeOf(state, tokenTable).entries(GLOBAL_TOKENS)) {
    const isBuiltIn = value.accessorId === anonymousToken.accessorId;
    if (!isBuiltIn && value.createTimeMs < createTimeMs) return false;
  }
  return true;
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

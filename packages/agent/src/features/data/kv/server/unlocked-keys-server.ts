import type { WriteOperation } from '@konsul/replicator';
import { createOccasionalLog, paceOf } from '@konsul/runtime/internal';
import { createRepeater } from '../../../../cluster/repeater.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { NAMED_MAX } from '../../../global/federation/reduce.js';
import { rolloutHook } from '../../../global/federation/requests/rollout-hook.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { isByMember, proveMember } from '../../../global/federation/server/member-proof.js';
import { refusalText } from '../../../global/federation/server/refusal-texts.js';
import { isFederated, roleOf } from '../../../global/federation/table.js';
import { GLOBAL_PREFIX } from '../global-keys.js';
import { kvDeleteUnlocked, type UnlockedKeysCall } from '../unlocked-endpoint.js';
import {
  forgetUnlockedCommand,
  isDue,
  type KeyVersion,
  unlockedKeyTable,
} from '../unlocked-keys.js';
import { LeaseWatch } from './lease-watch.js';

/** Time between two searches for unlocked keys whose sessions have ended. */
const INTERVAL_MS = 1000;

/**
 * Ends the locks of a primary without a lease, and deletes the global keys of `Behavior=delete`
 * sessions that had lost their locks before.
 */
export function unlockedKeysServer(server: ServerParts): ServerModule {
  const { context, consensus, holder } = server;
  const log = createOccasionalLog(context);
  const leaseWatch = new LeaseWatch(server);
  const repeater = createRepeater({
    ...context,
    intervalMs: INTERVAL_MS,
    subject: {
      exists: () => isFederated(holder.state) || treeOf(holder.state, unlockedKeyTable).size > 0,
      onChanged: (listener) => holder.onChanged(listener),
    },
    task: async () => {
      await leaseWatch.check();
      if (consensus.isReadyLeader) await deleteDue(server);
    },
    onError: (error) =>
      log.warn('delete', 'global keys of ended sessions are not deleted yet', { error }),
  });
  return {
    answers: [bind(kvDeleteUnlocked, (call) => deleteAsPrimary(server, call))],
    stop() {
      leaseWatch.stop();
      repeater.stop();
    },
  };
}

async function deleteDue(server: ServerParts): Promise<void> {
  const { state } = server.holder;
  const pace = paceOf(server.context.clock);
  let keys: KeyVersion[] = [];
  for (const { key, value } of treeOf(state, unlockedKeyTable).entries()) {
    await pace.spend();
    if (isDue(state, value)) keys.push({ key, run: value.run, index: value.index });
    if (keys.length < NAMED_MAX) continue;
    await send(server, keys);
    keys = [];
  }
  if (keys.length > 0) await send(server, keys);
}

async function send(
  { holder, context, consensus, requester }: ServerParts,
  keys: readonly KeyVersion[],
): Promise<void> {
  const [from, to] = [context.config.datacenter, roleOf(holder.state).record?.primary];
  if (to !== undefined) {
    const seals = proveMember(holder.state, { from, to, subject: subjectOf(keys) });
    const options = { datacenter: to, token: '' };
    if (!(await requester().serve(kvDeleteUnlocked, { from, keys, seals }, options))) return;
  }
  await consensus.propose(entryOf(forgetUnlockedCommand, { keys }));
}

function subjectOf(keys: readonly KeyVersion[]): string {
  return JSON.stringify(['unlocked', ...keys.map(({ key, run, index }) => [key, run, index])]);
}

async function deleteAsPrimary(
  { holder, context, use }: ServerParts,
  { from, keys, seals }: UnlockedKeysCall,
): Promise<boolean> {
  const request = { from, to: context.config.datacenter, subject: subjectOf(keys) };
  if (!isByMember(holder.state, request, seals)) {
    const text = 'Permission denied: the keys come from no member of the federation';
    throw new RequestError('DENIED', text, { reason: 'BLOCKED' });
  }
  const { federation } = use(federationServer);
  const rollouts = holder.state.hooks.only(rolloutHook);
  const operations = keys.flatMap(({ key, run, index }): readonly WriteOperation[] => {
    const head = key.startsWith(GLOBAL_PREFIX) ? federation.store.head(key) : undefined;
    // After a promotion, the key can have an earlier version than the last one under its lock.
    const isUnchanged = head?.version.run === run && head.version.index <= index;
    // Keys that have come below a rollout prefix since change only by rollouts.
    const isInWaves = rollouts?.isRolloutOnly(holder.state, key) === true;
    const isDeleted = isUnchanged && !head.isDeleted && !isInWaves;
    return isDeleted ? [{ type: 'delete', key, expected: head.version }] : [];
  });
  // Write even without operations: only a primary that accepts writes can say that nothing is left.
  const { refusal, objection } = await federation.writeAsPrimary(operations, { datacenter: from });
  if (refusal === undefined || refusal === 'conflict') return refusal === undefined;
  throw new RequestError('NOT_READY', objection ?? refusalText(refusal));
}

import { FaultLog } from '@konsul/runtime/internal';
import type { LogPosition } from '../../core/member.js';
import { chooseSkip, skippedCommands, skipValue } from '../../core/skip.js';
import { reasonOf } from '../../errors.js';
import type { GroupServer, GroupServerParts } from '../group/group-server.js';
import type { StateHooks } from './state-parts.js';

const LASTING_MS = 3_000;

type HookParts = Pick<GroupServerParts, 'kind' | 'host' | 'membership' | 'recover'>;

/** @param server - is first called when Raft applies an entry. */
export function stateHooks(server: () => GroupServer, parts: HookParts): StateHooks {
  let oldLastIndex = Number.POSITIVE_INFINITY;
  return {
    leadingTerm() {
      const { isLeading, view } = server().status;
      return isLeading ? view?.log.term : undefined;
    },
    lagOf(index) {
      const { raft, leader } = server().status;
      if (server().isCurrentLeader()) return 0;
      return leader && raft ? raft.status().commitIndex - index : Number.POSITIVE_INFINITY;
    },
    hasCaughtUp() {
      // The store's commands have the same outcome in every program.
      if (parts.kind === 'store') return true;
      const status = server().status.raft?.status();
      if (status === undefined) return false;
      // A leader may cut the end of that log.
      oldLastIndex = Math.min(oldLastIndex, status.lastIndex);
      const isLed = status.leader !== undefined && status.appliedTerm === status.term;
      return isLed && status.appliedIndex >= oldLastIndex;
    },
    isSkipped(position) {
      const { skipped, group = '' } = server().own;
      return skipped.length > 0 && skipped.includes(skipValue(group, position));
    },
    onFailure: (position, error) => awaitSkip(server(), position, error, parts),
  };
}

/** Raft runs on meanwhile, so the others learn that the command is committed, and can be asked. */
async function awaitSkip(
  server: GroupServer,
  position: LogPosition,
  cause: unknown,
  { host, membership, recover }: HookParts,
): Promise<void> {
  const value = skipValue(server.own.group ?? '', position);
  const faults = new FaultLog(host);
  const startMs = host.clock.nowMs();
  const { index } = position;
  membership.announceFailure(value);
  while (server.status.state !== 'stopped') {
    await server.changes.next();
    const view = server.look();
    if (view === undefined) continue;
    const waitedMs = host.clock.nowMs() - startMs;
    const choice = chooseSkip(view, { position, recover, waitedMs });
    if (choice.type === 'stop') throw new Error(`${reasonOf(cause)}. ${choice.advice}`, { cause });
    if (choice.type === 'skip') {
      await server.noteSkipped(skippedCommands(view, [value]));
      membership.announceFailure(undefined);
      host.logger.warn('a command that stopped the group is skipped', {
        index,
        reason: reasonOf(cause),
      });
      return;
    }
    if (waitedMs >= LASTING_MS)
      faults.raise('skip', choice.reason, `a command is not skipped yet: ${choice.reason}`, {
        index,
      });
  }
  throw cause;
}

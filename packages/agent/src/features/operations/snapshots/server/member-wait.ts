import { Cancellation, sleep } from '@konsul/runtime/internal';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { dataLossServer } from '../../../global/federation/server/data-loss-server.js';
import { isLone } from '../../../global/federation/server/lone-state.js';
import { roleOf } from '../../../global/federation/table.js';

/** Members look for lost servers every 30 s, and the servers then tell each other of the dials. */
const FIRST_DIAL_MS = 40_000;
const POLL_MS = 250;

export interface MemberWait extends ServerModule {
  /**
   * Waits until one of `members` has contacted this datacenter, while this server is so new that they
   * may not have looked for it yet.
   */
  awaitMember(members: readonly string[]): Promise<void>;
}

/** Empty servers bootstrap a federation sooner than the members of their former one dial them. */
export function memberWait({ context, holder, use }: ServerParts): MemberWait {
  const { clock, logger } = context;
  const dialledByMs = clock.nowMs() + FIRST_DIAL_MS;
  const running = new Cancellation();

  const isAwaited = (members: readonly string[]): boolean => {
    const { record, removal } = roleOf(holder.state);
    // A datacenter without a federation takes the backup's anyway, and a removed one never does.
    if (!isLone(holder.state) || record === undefined || removal !== undefined) return false;
    if (running.aborted || clock.nowMs() >= dialledByMs) return false;
    const callers = use(dataLossServer).possibleMembers();
    return !members.some((name) => callers.includes(name));
  };
  return {
    async awaitMember(members) {
      if (!isAwaited(members)) return;
      logger.info("the restore waits for a member of the backup's federation", { members });
      while (isAwaited(members)) await sleep(clock, POLL_MS, running);
    },
    stop: () => running.abort(),
  };
}

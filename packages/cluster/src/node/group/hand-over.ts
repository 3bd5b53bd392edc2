import { STATES } from '../../core/server-state.js';
import { isStillNeeded, successorOf } from '../../core/voters.js';
import type { Host } from '../host.js';
import type { Succession } from '../state/succession.js';
import type { GroupServer } from './group-server.js';

const ELECTION_MS = 1_000;
const VOTE_MS = 15_000;

/** Makes a voter that stays the leader. If none stays, this server leads on, and moves the votes. */
export async function handOverLeadership(
  server: GroupServer,
  succession: Succession,
): Promise<void> {
  const view = server.look();
  if (view === undefined || successorOf(view) === undefined) return;
  await succession.handOver().catch(() => undefined);
  // The successor needs this server's vote.
  await server.changes.until(() => server.status.leader !== undefined, ELECTION_MS);
}

/** Waits until a spare that stays has this server's vote, if there is one. */
export async function handOverVote(server: GroupServer, { logger }: Host): Promise<void> {
  const isFree = (): boolean => {
    const view = server.look();
    return view === undefined || !STATES[server.status.state].takesPart || !isStillNeeded(view);
  };
  await server.changes.until(isFree, VOTE_MS);
  if (isFree()) return;
  logger.warn(
    "the handover of this member's vote has timed out; keep its directory, since the group may need it",
    { timeoutMs: VOTE_MS, problem: server.status.problem ?? 'no spare has caught up' },
  );
}

import type { Report } from '../../core/group-view.js';
import { isAlive, type Member } from '../../core/member.js';
import { within } from '../waiting.js';
import type { ServerParts } from './raft-node.js';
import type { Reports } from './reports.js';

/** A restart at a new address waits this long for its former address. */
const ANSWER_MS = 1_000;

/**
 * Keeps a copy of a directory from starting beside the original. Raft would count the two as one
 * voter, which forgets votes and commands.
 *
 * @throws ClusterError DIRECTORY_UNUSABLE while another process with this id answers.
 */
export async function requireOnlyProcess(
  id: string,
  reports: Reports,
  parts: ServerParts,
): Promise<void> {
  const { clock } = parts.host;
  const check = async (member: Member): Promise<void> => {
    const report = await within(clock, ANSWER_MS, reports.ask(member));
    if (report?.id === id) throw copyError(member, parts);
  };
  await Promise.all(othersWithId(id, parts).map(check));
}

/** Two processes with one id may start apart and meet later. Then the later one gets this error. */
export function laterCopyError(
  own: Pick<Report, 'id' | 'run' | 'startedAtMs'>,
  reports: Reports,
  parts: ServerParts,
): Error | undefined {
  for (const member of othersWithId(own.id, parts).filter(isAlive)) {
    reports.askEvery(ANSWER_MS, member);
    const startedAtMs = reports.contactOf(member)?.report.startedAtMs;
    if (startedAtMs === undefined) continue;
    if (startedAtMs === own.startedAtMs ? member.run < own.run : startedAtMs < own.startedAtMs)
      return copyError(member, parts);
  }
  return undefined;
}

/** A member that has left votes on until it has closed. */
function othersWithId(id: string, { membership }: ServerParts): readonly Member[] {
  return membership
    .all()
    .filter(
      ({ server, run, status }) =>
        server?.id === id && run !== membership.run && status !== 'failed',
    );
}

function copyError({ name }: Member, { directory }: ServerParts): Error {
  return directory.unusable(
    `the member at ${name} runs with the same id, so one of the two directories is a copy. ` +
      'Each process needs a directory of its own',
  );
}

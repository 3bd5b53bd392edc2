import { isAlive, type Member, type Server, serversOf } from '../../core/member.js';
import { textOfBytes } from '../../wire/json.js';
import type { GroupLinks } from '../links.js';
import type { GroupMembers } from '../membership.js';
import { SERVER_METHOD } from './reports.js';

/**
 * A server's answer to a founder. It names the backup, so that a founder that does not know of
 * `restoreFrom`, since its tags are old, founds nothing.
 */
export function serverAnswer({ id, group, backup }: Server): string {
  if (group !== undefined || backup === undefined) return group ?? `id ${id}`;
  return `id ${id} backup ${backup}`;
}

/**
 * Tags may be old, so a founder asks each living member.
 * @param onSilent - gets each member that does not answer.
 */
export async function haveAllNoGroup(
  members: readonly Member[],
  { links, membership }: { readonly links: GroupLinks; readonly membership: GroupMembers },
  onSilent: (member: Member) => void = () => undefined,
): Promise<boolean> {
  const changedAtMs = membership.changedAtMs();
  const answers = members.filter(isAlive).map((member) =>
    links.call(member, SERVER_METHOD, new Uint8Array(0), { timeoutMs: 5_000 }).then(
      (bytes) => member.server !== undefined && textOfBytes(bytes) === serverAnswer(member.server),
      () => {
        onSilent(member);
        return false;
      },
    ),
  );
  const haveNone = (await Promise.all(answers)).every(Boolean);
  return haveNone && membership.changedAtMs() === changedAtMs;
}

/** Gossip shows a killed process for some seconds, so this asks the group's servers themselves. */
export function hasLivingServer(
  members: readonly Member[],
  group: string,
  links: GroupLinks,
): Promise<boolean> {
  const answers = [...serversOf(members, group).values()].map(async (member) => {
    const bytes = await links.call(member, SERVER_METHOD, new Uint8Array(0), { timeoutMs: 2_000 });
    if (textOfBytes(bytes) !== group) throw new Error('another server runs there');
    return true;
  });
  return Promise.any(answers).catch(() => false);
}

import { hasElections, type ReplicatorStatus, type RoleState } from '@konsul/replicator/internal';

/** The members whose answers a restored, restarted or promoted primary lacks. An elected one needs only a majority. */
export function awaitedMembers({ record, closed }: RoleState, own: string): readonly string[] {
  if (record === undefined || closed?.without !== 'nobody' || hasElections(record)) return [];
  const heard = new Set([own, ...closed.heard.map(({ datacenter }) => datacenter)]);
  return record.members.filter((name) => !heard.has(name));
}

/** Names these members; undefined if there are none. A promotion can lose data, so it is advised only if all are silent. */
function waitingText(role: RoleState, own: string, silent: readonly string[]): string | undefined {
  const awaited = awaitedMembers(role, own);
  if (awaited.length === 0) return undefined;
  const text = `${own} waits for ${awaited.join(', ')}, which may hold newer global data`;
  if (!awaited.every((name) => silent.includes(name))) return text;
  const isRestored = role.closed?.reason === 'restored';
  const ofCopy = isRestored ? '; a test copy must be restored with -isolated instead' : '';
  return `${text}${ofCopy}; restore the link, or continue without that data: konsul datacenter promote ${own}`;
}

/** A primary's own error comes first, since it may be the reason for the wait. */
export function waitingError(
  role: RoleState,
  own: string,
  { silent, lastError }: Pick<ReplicatorStatus, 'silent' | 'lastError'>,
): string | undefined {
  const text = waitingText(role, own, silent);
  return text !== undefined && lastError ? `${lastError}; ${text}` : text;
}

import type { Configuration } from '@konsul/raft';
import { formatOfEntry } from '../store/command-set.js';
import { PEER_LOG_FORMAT } from '../version.js';
import { withoutFormerNames } from './gossip/former-names.js';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';

/** The log formats that the servers can read, by the servers' Raft ids. */
export type ServerFormats = ReadonlyMap<string, { readonly name: string; readonly format: number }>;

/**
 * Records the log formats that members announce. A server that has left keeps its last format: if
 * it returns, it must be able to read everything that was written meanwhile.
 *
 * Not everybody in the pool may change the format of a server that is already known. An
 * announcement by an alive member counts only if `isCredible` accepts the member. An announcement
 * by any other member counts only if the member has the name that was last recorded for the server.
 */
export function learnFormats(
  known: ServerFormats,
  members: readonly PoolMember[],
  isCredible: (member: PoolMember) => boolean = () => true,
): ServerFormats {
  const formats = new Map(known);
  for (const member of withoutFormerNames(members)) {
    const server = decodeServerTags(member.tags);
    if (server === undefined || server.id === '') continue;
    const last = known.get(server.id);
    const isBelieved = member.status === 'alive' ? isCredible(member) : last?.name === member.name;
    if (last !== undefined && !isBelieved) continue;
    formats.set(server.id, { name: member.name, format: server.logFormat });
  }
  return formats;
}

/** The servers that must be able to read the log. */
export interface LogReaders {
  /** The newest log format of all entries in the log. */
  readonly writtenFormat: number;
  readonly servers: Configuration;
  readonly formats: ServerFormats;
}

/**
 * Returns the reason why an entry must not be written yet: some server of the Raft group may be
 * unable to read its format. Returns undefined if it may be written.
 */
export function entryBlocker(entry: Uint8Array, readers: LogReaders): string | undefined {
  return logFormatBlocker(formatOfEntry(entry), readers);
}

/**
 * Returns the reason why no entry or restored backup in this log format may be written yet, or
 * undefined if it may. A format that every peer reads is always allowed. So is one that the log
 * already contains, since servers that cannot read it are useless to the group anyway. After a
 * restart, the group thus need not wait to hear from a server that never returns.
 */
export function logFormatBlocker(
  needed: number,
  { writtenFormat, servers, formats }: LogReaders,
): string | undefined {
  if (needed <= Math.max(writtenFormat, PEER_LOG_FORMAT)) return undefined;
  const group = [...servers.voters, ...servers.votersOutgoing, ...servers.learners];
  const known = group.flatMap(({ id }) => formats.get(id) ?? []);
  const behind = known.filter(({ format }) => format < needed);
  if (behind.length > 0) {
    const names = behind.map(({ name, format }) => `${name} (${format})`).join(', ');
    return `this needs servers that read log format ${needed}; upgrade or remove first: ${names}`;
  }
  // Also refuse while a server has not announced its format, since it may run the last release.
  // After a restart, the announcements take some seconds.
  const unheard = group.filter(({ id }) => !formats.has(id)).map(({ address }) => address);
  if (unheard.length === 0) return undefined;
  return `this needs servers that read log format ${needed}; not heard from yet: ${unheard.join(', ')}`;
}

/**
 * Returns the reason why a server may not join the Raft group: it could not read the entries that
 * are already written. Returns undefined if it may join.
 */
export function admissionBlocker(
  member: { readonly name: string; readonly format: number },
  writtenFormat: number,
): string | undefined {
  if (member.format >= writtenFormat) return undefined;
  return `server ${member.name} reads log format ${member.format}, and the log holds ${writtenFormat}: upgrade it`;
}

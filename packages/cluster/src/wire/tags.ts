import type { SerfMember, Tags } from '@konsul/serf';
import manifest from '../../package.json' with { type: 'json' };
import {
  AWAITED_GROUP,
  type Member,
  NO_BACKUP_FILE,
  type Recovery,
  type Server,
  STAGES,
} from '../core/member.js';

/** The part that a member has in one group. */
export type GroupPart = Pick<
  Member,
  'server' | 'failedAt' | 'hasWatchers' | 'hasStopped' | 'isCopy'
>;

/** The hash ring reads this tag itself, and gives such a member no keys. */
export const STORE_ONLY_TAGS: Tags = { weight: '0' };

/** This release as `MAJOR.MINOR`, so that a later one can tell whether it may run beside this member. */
const RELEASE = manifest.version.split('.', 2).join('.');

/** The gossip tags of a member, without those of its store. */
export function encodeTags(own: Pick<Member, 'run' | 'isTyped'> & GroupPart): Tags {
  const { run, server, failedAt, isTyped, hasWatchers } = own;
  const codec = isTyped === true ? 'typed' : 'json';
  // With two large groups, gossip has no room for both `failedAt` and the release.
  const common = failedAt === undefined ? { run, codec, v: RELEASE } : { run, codec, failedAt };
  if (server === undefined) return common;
  const { id, startCount, expect, stage, backup } = server;
  const isAwaiting = server.group === undefined && backup !== undefined;
  const recovery = server.recovery === undefined ? '' : JSON.stringify(server.recovery);
  return {
    id,
    starts: String(startCount),
    expect: String(expect),
    group: isAwaiting ? AWAITED_GROUP : (server.group ?? ''),
    ...(isAwaiting && { backup }),
    stage,
    recovery,
    watchers: hasWatchers === true ? '1' : '0',
    ...common,
  };
}

export function decodeMember({ name, endpoint, status, tags }: SerfMember): Member {
  const { run = '', failedAt, codec, watchers, weight } = tags;
  const { id, starts, expect, group, stage, recovery, backup } = tags;
  const isAwaiting = group === AWAITED_GROUP;
  const server = (id: string): Server => ({
    id,
    startCount: Number(starts),
    expect: Number(expect),
    group: isAwaiting ? undefined : group || undefined,
    backup: isAwaiting ? (backup ?? NO_BACKUP_FILE) : undefined,
    stage: STAGES.find((known) => known === stage) ?? 'new',
    recovery: recovery ? (JSON.parse(recovery) as Recovery) : undefined,
  });
  return {
    name,
    host: endpoint.host,
    port: endpoint.port,
    run,
    // A member that is leaving still answers, and still owns its keys.
    status: status === 'leaving' ? 'alive' : status,
    server: id === undefined ? undefined : server(id),
    failedAt,
    isTyped: codec === 'typed',
    isStoreOnly: weight === '0',
    hasWatchers: watchers !== '0',
  };
}

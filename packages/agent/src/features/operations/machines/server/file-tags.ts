// The gossip tags from which `secure move` learns whether the agents are ready for its next step.
import { OWN_FILE_TAG, READS_FILES_TAG } from '../../../../cluster/gossip/agent-tags.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { isLiving } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { ListedMachine } from '../messages.js';
import { enrollingFile } from './machine-log.js';

/** Sorts out the living client agents that have no security file, and so could not take a new one. */
export function outdatedOf(member: PoolMember): 'outdated' | undefined {
  const readsFiles = READS_FILES_TAG in member.tags || decodeServerTags(member.tags) !== undefined;
  return isLiving(member) && !readsFiles ? 'outdated' : undefined;
}

/** The lines of `machine list` for those members. A cluster without security files has none. */
export function outdatedRows({ context, members }: ServerParts): readonly ListedMachine[] {
  if (context.config.security === undefined) return [];
  return Array.from(members.namesWith(outdatedOf, 'outdated'), (name) => ({
    name,
    status: 'outdated',
    nodeId: members.get(name)?.tags['id'] ?? '',
    address: members.get(name)?.endpoint.host ?? '',
    accessorId: '',
    sinceMs: context.clock.wallMs(),
    reason: 'it has no security_file',
  }));
}

/** Whether gossip lists a server that has not loaded the security file of its datacenter. */
export function lacksOwnFile({ lan }: ServerParts, name: string): boolean {
  const member = lan.member(name);
  return member !== undefined && member.tags[OWN_FILE_TAG] === undefined;
}

/** Tells the other servers which kind of file this one has, after a reload. */
export async function announceFile(server: ServerParts): Promise<void> {
  const { [OWN_FILE_TAG]: announced, ...tags } = server.lan.localMember().tags;
  const hasOwn = enrollingFile(server) !== undefined;
  if (hasOwn !== (announced !== undefined))
    await server.lan.setTags(hasOwn ? { ...tags, [OWN_FILE_TAG]: '1' } : tags);
}

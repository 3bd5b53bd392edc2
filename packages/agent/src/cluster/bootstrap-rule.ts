import { formatEndpoint } from '@konsul/runtime/internal';
import type { AgentConfig } from '../config/agent-config.js';
import { withoutFormerNames } from './gossip/former-names.js';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';

/** A server that may take part in bootstrapping the cluster. */
export interface FoundingServer {
  readonly id: string;
  readonly address: string;
}

export type BootstrapDecision =
  | { readonly type: 'wait'; readonly knownCount: number }
  | {
      readonly type: 'found';
      readonly servers: readonly FoundingServer[];
      /**
       * The names of those servers that gossip reports as failed. The cluster is bootstrapped only
       * once this list is empty.
       */
      readonly lostNames: readonly string[];
    }
  /** The servers are configured to start the cluster in different ways, so none may start it. */
  | { readonly type: 'refuse'; readonly reason: string };

/**
 * Decides whether the servers that know each other by gossip may bootstrap a cluster.
 *
 * Every server applies this rule to the same members, and so writes the same first Raft
 * configuration. Two different first configurations would be two clusters. So if one server expects
 * a different number of servers, or is configured to bootstrap alone, no server bootstraps the
 * cluster. Neither does any while only some have access control, since the others would serve all
 * data without a token.
 */
export function decideBootstrap(
  members: readonly PoolMember[],
  expected: { readonly datacenter: string; readonly count: number },
): BootstrapDecision {
  const founders: FoundingServer[] = [];
  const lostNames: string[] = [];
  const names: { withAcl?: string; withoutAcl?: string } = {};
  for (const member of withoutFormerNames(members)) {
    if (member.status === 'left') continue;
    const tags = decodeServerTags(member.tags);
    if (tags === undefined || tags.datacenter !== expected.datacenter || tags.isNonVoter) continue;
    if (tags.isBootstrap) {
      return {
        type: 'refuse',
        reason: `member ${member.name} is in bootstrap mode, expect disabled`,
      };
    }
    if (tags.expectCount !== 0 && tags.expectCount !== expected.count) {
      return {
        type: 'refuse',
        reason: `member ${member.name} expects ${tags.expectCount} servers, not ${expected.count}`,
      };
    }
    names[tags.hasAcls ? 'withAcl' : 'withoutAcl'] ??= member.name;
    const address = formatEndpoint({ host: member.endpoint.host, port: tags.rpcPort });
    founders.push({ id: tags.id, address });
    if (member.status === 'failed') lostNames.push(member.name);
  }
  if (names.withAcl !== undefined && names.withoutAcl !== undefined) {
    return {
      type: 'refuse',
      reason: `member ${names.withAcl} has access control, but ${names.withoutAcl} has none; give all servers the same security_file or block acl`,
    };
  }
  if (founders.length < expected.count) return { type: 'wait', knownCount: founders.length };
  founders.sort((a, b) => (a.id < b.id ? -1 : 1));
  return { type: 'found', servers: founders, lostNames: lostNames.sort() };
}

/**
 * Describes what a server without a cluster is waiting for, according to its configuration.
 * `isStuck` is true if it is configured neither to bootstrap a cluster nor to join one.
 */
export function awaitedBeginning(
  config: Pick<AgentConfig, 'bootstrapExpect' | 'startJoin' | 'retryJoin'>,
): { readonly isStuck: boolean; readonly text: string } {
  const { bootstrapExpect, startJoin, retryJoin } = config;
  if (bootstrapExpect > 0) {
    const text = `the cluster is bootstrapped once bootstrap_expect servers know each other: ${bootstrapExpect}`;
    return { isStuck: false, text };
  }
  if (startJoin.length + retryJoin.length > 0) {
    const text = 'waiting to be added to a cluster; the servers of a new one need bootstrap_expect';
    return { isStuck: false, text };
  }
  const text =
    'this server is in no cluster; set bootstrap_expect to bootstrap a new one, or retry_join to join one';
  return { isStuck: true, text };
}

import type { Consensus } from '../../../../cluster/consensus.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { AgentContext } from '../../../../cluster/gossip/pools.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { Federation } from '../../../global/federation/server/federation.js';
import type { BoundsModule } from '../../global-bounds/server/bounds-server.js';

/** The parts of a server that rollouts use. */
export interface RolloutParts extends Pick<ServerParts, 'holder' | 'formatBlocker' | 'requester'> {
  readonly context: AgentContext;
  readonly consensus: Pick<Consensus, 'propose'>;
  readonly federation: Federation;
  readonly quotaUse?: BoundsModule['quotaUse'];
  /** The servers of other datacenters that are known through gossip. */
  readonly wideMembers: () => readonly PoolMember[];
}

import { syncedVersionOf } from '@konsul/replicator';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Standing } from '../../../../request/standing.js';
import { growthOfEntry } from '../../../../store/command-set.js';
import { roleOf } from '../table.js';
import { ownItemCount } from './federation-report.js';
import { LISTEN_MS } from './federation-rule.js';
import { federationServer } from './federation-server.js';
import { seenDatacenters } from './seen-datacenters.js';
import { listedText, loneRegionsBlocker, loneWriteBlocker } from './standing-rule.js';

/**
 * The tag in the LAN pool by which a leader names a datacenter that lists its own as a member. Only
 * the leader hears from other datacenters, but every server answers their stale reads.
 */
const LISTED_TAG = 'listed_by';

export interface StandingModule extends ServerModule {
  readonly standing: Standing;
}

/** Keeps a member of a federation that has lost its data from acting as if it stood alone. */
export function standingServer(server: ServerParts): StandingModule {
  const { context, holder, lan, consensus, widePools } = server;
  const { federation, onCalled } = server.use(federationServer);
  const seen = seenDatacenters({
    wideMembers: () => widePools().flatMap((pool) => pool.members()),
  });
  let leadingSinceMs = 0;
  let announced: string | undefined;
  /** The value of the tag on another server. */
  let heard: string | undefined;

  const isLone = (): boolean => {
    const { record } = roleOf(holder.state);
    return record === undefined || (record.members.length === 1 && record.cuts === 0);
  };
  const commonFacts = () => {
    const { automaticFailover, witness } = context.config.globalData;
    return {
      listedBy: consensus.isReadyLeader ? federation.listedBy : heard,
      isRemoved: roleOf(holder.state).removal !== undefined,
      wantsElections: automaticFailover === true || witness === true,
    };
  };
  const announce = (): void => {
    const listedBy = isLone() ? federation.listedBy : undefined;
    if (listedBy === announced) return;
    announced = listedBy;
    const { [LISTED_TAG]: _, ...tags } = lan.localMember().tags;
    lan.setTags(listedBy === undefined ? tags : { ...tags, [LISTED_TAG]: listedBy }).catch(() => {
      announced = lan.localMember().tags[LISTED_TAG];
    });
  };
  onCalled(announce);

  const standing: Standing = {
    requireOwnData(entry, isDurable) {
      if (!isLone()) return;
      const { state } = holder;
      const { datacenter, settings, acl, retryJoinWan } = context.config;
      const facts = {
        ...commonFacts(),
        isFounder: roleOf(state).record !== undefined,
        own: datacenter,
        configured: settings.primaryDatacenter?.toLowerCase(),
        isLinked: retryJoinWan.length > 0 || seen().some((name) => name !== datacenter),
        isListening: context.clock.nowMs() < leadingSinceMs + LISTEN_MS,
        hasOwnItems: ownItemCount(state) > 0,
        isJoinExplicit: acl.isEnabled === true,
      };
      const { commands } = server.group.replicated.schema;
      const isDeletion = entry !== undefined && growthOfEntry(commands, entry, state) === 'none';
      const blocker = loneWriteBlocker(facts, { isDurable, isDeletion });
      if (blocker === undefined) return;
      const what = isDurable ? 'durable writes' : 'global writes';
      throw new RequestError('NOT_READY', `"${datacenter}" accepts no ${what}: ${blocker}`);
    },
    requireTokens() {
      const listedBy = isLone() ? commonFacts().listedBy : undefined;
      if (listedBy === undefined) return;
      const { datacenter } = context.config;
      throw new RequestError('NOT_READY', `"${datacenter}" lacks tokens: ${listedText(listedBy)}`);
    },
    regionsBlocker() {
      if (isLone()) return loneRegionsBlocker(commonFacts());
      const isCopied = syncedVersionOf(roleOf(holder.state).line) !== undefined;
      return isCopied ? undefined : 'it is still copying the global data';
    },
  };
  return {
    standing,
    begin() {
      leadingSinceMs = context.clock.nowMs();
    },
    end: announce,
    membersChanged() {
      heard = (isLone() ? lan.members() : []).find(
        ({ status, tags }) => status === 'alive' && LISTED_TAG in tags && decodeServerTags(tags),
      )?.tags[LISTED_TAG];
    },
  };
}

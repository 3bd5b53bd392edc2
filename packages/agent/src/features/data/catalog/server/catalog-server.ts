import type { Pace } from '@konsul/runtime/internal';
import { mergeInto, withoutFormerSegments } from '../../../../cluster/gossip/former-names.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { allDone } from '../../../../cluster/promises.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { linkedDatacenters } from '../../../../config/consul-link-settings.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { catalogDatacenters } from '../endpoints.js';
import { LOCAL_NAME } from '../local-name.js';
import { RESTORED_EVENT } from '../reserved-names.js';
import { CatalogReconciler, catalogViewOf } from './catalog-reconciler.js';
import { isAt } from './clone-filter.js';

/** Returns a member as the catalogue may follow it; undefined: not at all. */
export type MemberRule = (member: PoolMember) => PoolMember | undefined;

export interface CatalogServer extends ServerModule {
  /** Sets the rule that every member passes before it is compared with the catalogue. */
  follow(rule: MemberRule): void;
  /** Compares these members again, because the rule has another result for them. */
  compare(names: readonly string[]): void;
}

/**
 * The part of the catalogue that runs only on servers: registers and removes nodes as gossip
 * reports them.
 */
export function catalogServer(server: ServerParts): CatalogServer {
  const { datacenters, mayLearn, isLocalNameTaken } = server.use(reachServer);
  const pools = [server.lan, ...server.segments.values()];
  let followed: MemberRule = (member) => member;
  // Gossip does not notice a name that lives in two segments. The registered machine keeps it.
  const isRegistered = (member: PoolMember): boolean =>
    isAt(member, catalogViewOf(server.holder.state, member.name)?.node);
  const lanMembers = async (pace: Pace): Promise<readonly PoolMember[]> => {
    const byName = new Map<string, PoolMember>();
    // List all pools at one moment, or a client that changes its segment could seem to have left.
    for (const members of pools.map((pool) => pool.members())) {
      for (const listed of members) {
        const member = followed(listed);
        if (member !== undefined) mergeInto(byName, member, isRegistered);
        await pace.spend();
      }
    }
    return [...byName.values()];
  };
  const reconciler = new CatalogReconciler({
    ...server,
    lanMembers,
    lanMember(name) {
      const listed = pools.flatMap((pool) => pool.member(name) ?? []);
      const members = listed.flatMap((member) => followed(member) ?? []);
      return withoutFormerSegments([members], isRegistered)[0];
    },
    backupCount: () => server.group.replicated.backupCount,
    async announceRestore() {
      await allDone(pools.map((pool) => pool.userEvent(RESTORED_EVENT, new Uint8Array(0))));
    },
  });
  return {
    answers: [
      bind(catalogDatacenters, ({ withFormerLocal }, { neighbour }) => {
        // A link serves only the callers of its own datacenter.
        if (neighbour !== undefined)
          return datacenters().filter((datacenter) => mayLearn(neighbour, datacenter));
        const known = new Set([...datacenters(), ...linkedDatacenters(server.context.config)]);
        if (!withFormerLocal) return [...known];
        return isLocalNameTaken().then((isTaken) => [...(isTaken ? known.add(LOCAL_NAME) : known)]);
      }),
    ],
    follow(rule) {
      followed = rule;
    },
    compare: (names) => reconciler.clientsChanged(names.map((name) => ({ name }))),
    begin: () => reconciler.begin(),
    end: () => reconciler.end(),
    membersChanged: () => reconciler.membersChanged(),
    clientsChanged: (clients) => reconciler.clientsChanged(clients),
    stop: () => reconciler.stop(),
  };
}

import { withLibrary } from '../../../../certificates/load-library.js';
import { clientCertificateProblem } from '../../../../certificates/shown-certificates.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { FeatureServices } from '../../../../cluster/server-module.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { globalLogOf } from '../../../global/federation/server/federation-server.js';
import { roleOf } from '../../../global/federation/table.js';
import {
  agentCertify,
  autoEncryptSign,
  caConfigure,
  caFound,
  caSign,
  caSignForMember,
  caSignIntermediate,
  caSignWithRoot,
} from '../endpoints.js';
import type { SigningRequest } from '../messages.js';
import { rootTable } from '../table.js';
import { rootPemsOf } from '../trusted-roots.js';
import { Authority } from './authority.js';
import { AUTO_ENCRYPT, serveUnauthenticated } from './certificate-handler.js';

/**
 * The part of the certificate authority that runs only on servers. It also gives certificates to
 * agents that have none yet.
 */
export function authorityServer(
  server: ServerParts,
): ServerModule & Pick<FeatureServices, 'strangerObjection'> {
  const { context, consensus, holder, listener } = server;
  const { config, clock } = context;
  const authority = new Authority({
    ...context,
    ...globalLogOf(server),
    state: () => holder.state,
    requester: server.requester,
    isLeading: () => consensus.isLeading,
    propose: (entry) => consensus.propose(entry),
  });
  if (config.security !== undefined) server.members.index(hostOf);
  consensus.onLeaderChanged(() => authority.look());
  const stopWatching = watchRoots(holder, () => authority.look());
  return {
    answers: [
      bind(caFound, () => authority.found()),
      bind(caConfigure, (change, { may }) => authority.configure(change, may)),
      bind(caSign, (request) => authority.signing.sign(request)),
      bind(caSignIntermediate, (request) => authority.signIntermediate(request)),
      bind(caSignForMember, (call) =>
        authority.signIntermediate(authority.rootSigning.requestOfMember(call)),
      ),
      bind(caSignWithRoot, (call) => authority.rootSigning.take(call)),
      bind(autoEncryptSign, (request) => authority.signing.signClient(request)),
      bind(agentCertify, (request) => certifyClient(server, request)),
    ],
    connect(requests) {
      if (config.autoEncrypt.isIssuing)
        serveUnauthenticated(AUTO_ENCRYPT, listener, requests, context);
    },
    strangerObjection(shown) {
      const rootPems = rootPemsOf(holder.state);
      return clientCertificateProblem(
        shown,
        { rootPems, datacenter: config.datacenter },
        clock.wallMs(),
      );
    },
    stop() {
      stopWatching();
      authority.stop();
    },
  };
}

/**
 * Signs the certificate of a client agent. Addresses of other members are left out, even if the
 * request asks for them.
 */
export async function certifyClient(
  { context, lan, wan, segments, members, lanServers }: ServerParts,
  request: SigningRequest,
  furtherNames: readonly string[] = [],
): Promise<string> {
  const { addressesOfOthers, certifyClient: certify } = await withLibrary(
    () => import('./agent-signer.js'),
  );
  // A server may have another address in each pool.
  const servers = [lan, ...segments.values()]
    .flatMap((pool) => lanServers().flatMap(({ name }) => pool.member(name) ?? []))
    .concat(wan?.members() ?? []);
  const at = (address: string): readonly PoolMember[] =>
    [...members.namesWith(hostOf, address)].flatMap((name) => members.get(name) ?? []);
  return await certify(request, {
    config: context.config,
    furtherNames,
    isOfAnother: (address) =>
      addressesOfOthers([...servers, ...at(address)], request.name).includes(address),
    nowMs: context.clock.wallMs(),
  });
}

function hostOf({ endpoint }: PoolMember): string {
  return endpoint.host;
}

/** Calls back when the primary datacenter, the members or the trusted roots have changed. */
function watchRoots(holder: ServerParts['holder'], onOther: () => void): () => void {
  // A move of the primary and a removal both raise the epoch.
  const claimOf = (): string => {
    const { record } = roleOf(holder.state);
    return `${record?.primary} ${record?.epoch}`;
  };
  let claim = claimOf();
  return holder.onChanged((touched) => {
    const before = claim;
    claim = claimOf();
    const isOther = touched?.some(({ table }) => table === rootTable.name) ?? true;
    if (isOther || claim !== before) onOther();
  });
}

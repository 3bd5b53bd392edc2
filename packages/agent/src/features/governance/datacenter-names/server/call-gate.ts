import type { CallContext, PeerIdentity, RpcHandler } from '@konsul/rpc';
import type { PortGuard } from '../../../../cluster/port-guard.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { requestEnvelopeCodec } from '../../../../request/envelope-codec.js';
import { toMethodError } from '../../../../request/remote-failure.js';
import { RequestError } from '../../../../request/request-error.js';
import { isMalformed } from '../../../../store/codec.js';
import { federationCall, federationWrite } from '../../../global/federation/endpoints.js';
import { federationExecute } from '../../../global/federation/requests/endpoint.js';
import { isTenant } from '../../../links/areas/trust.js';
import { NAMES_METHOD } from '../../../links/tenants/server/tenant-port-guard.js';
import { describeClusters } from '../describe.js';
import { linkedServers } from './cluster-servers.js';
import type { Names } from './names.js';

/** The requests that carry global writes and votes. Only servers send them. */
const OF_MEMBERS = [federationCall, federationWrite, federationExecute].map(({ name }) => name);

/**
 * Lets calls pass only between admitted clusters. Each call is judged, since a connection outlasts a
 * decision. A peer is known by the node id in its hello.
 */
export class CallGate {
  readonly #server: ServerParts;
  readonly #names: Names;

  constructor(server: ServerParts, names: Names) {
    this.#server = server;
    this.#names = names;
  }

  /** Why a call must not go to a peer, or come from it. */
  refusal({ datacenter, nodeId }: PeerIdentity, method: string): string | undefined {
    const own = this.#server.context.config.datacenter;
    if (datacenter === own || method === NAMES_METHOD) return undefined;
    const { core, ownBlocker } = this.#names;
    if (ownBlocker !== undefined) return describeClusters(core.names.get(own));
    const name = core.names.get(datacenter);
    const clusterId = name.clusterOfNode(nodeId);
    if (name.statusOf(clusterId) === 'admitted') return undefined;
    if (clusterId !== undefined) this.#names.step({ type: 'seen', datacenter, clusterId });
    // An unknown node is a client agent or a new server. It passes unless it could be a rival's.
    else if (!name.mayHaveRivals) return;
    return describeClusters(name);
  }

  /** Puts this gate behind another guard, so that a caller without a link learns nothing from it. */
  behind(guard: PortGuard): PortGuard {
    const checked =
      <Answer extends ReturnType<RpcHandler>>(
        handler: (context: CallContext, body: Uint8Array) => Answer,
      ) =>
      (context: CallContext, body: Uint8Array): Answer => {
        const { peer, method } = context;
        const reason = this.refusal(peer, method) ?? this.#unknownCallerRefusal(peer, body);
        if (reason === undefined) return handler(context, body);
        const linkCause = 'name-conflict';
        throw toMethodError(new RequestError('DATACENTER_UNREACHABLE', reason, { linkCause }));
      };
    return {
      objection: (sender, certified) => guard.objection(sender, certified),
      connectionCountMaxOf: (datacenter) => guard.connectionCountMaxOf(datacenter),
      frameBytesMaxOf: (datacenter) => guard.frameBytesMaxOf(datacenter),
      direct: (name, handler) => guard.direct(name, checked(handler)),
      whole: (handler) => guard.whole(checked(handler)),
      long: (handler) => guard.long(checked(handler)),
    };
  }

  /** A copy that has joined at one server can call another before that one has heard of it. */
  #unknownCallerRefusal(peer: PeerIdentity, body: Uint8Array): string | undefined {
    const { datacenter, nodeId } = peer;
    const name = this.#names.core.names.get(datacenter);
    if (datacenter === this.#server.context.config.datacenter) return undefined;
    if (name.clusterOfNode(nodeId) !== undefined || name.holder === undefined) return undefined;
    // These requests are closed to tenants anyway, with a refusal that says so.
    if (isTenant(this.#server.holder.state, datacenter)) return undefined;
    const envelope = requestEnvelopeCodec.decode(body);
    if (isMalformed(envelope) || !OF_MEMBERS.includes(envelope.endpoint)) return undefined;
    // Gossip can list a server before its tags name a cluster.
    if (linkedServers(this.#server).some(({ server }) => server.id === nodeId)) return undefined;
    return `gossip has yet to tell which cluster of "${datacenter}" the caller belongs to`;
  }
}

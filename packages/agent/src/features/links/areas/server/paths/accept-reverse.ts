import { areaKey } from '@konsul/area-transport/internal';
import { REVERSE_CONNECTION_PROTOCOL } from '@konsul/rpc/internal';
import { createOccasionalLog } from '@konsul/runtime/internal';
import { isDialOnly } from '../../../../../cluster/gossip/member-tags.js';
import type { ReverseOptions } from './offer-reverse.js';

/** The part of a hello that names a server. */
interface Sender {
  readonly nodeName: string;
  readonly datacenter: string;
  readonly nodeId: string;
}

/**
 * Accepts the idle connections that dial-only servers of the peer datacenter open, so that this
 * server can call them in reverse. Only members of the area may open such connections, each in its
 * own name. The counter `area.ways.refused` counts refusals by reason.
 *
 * @returns a function that stops this and closes the idle connections.
 */
export function acceptReverseConnections(options: ReverseOptions): () => void {
  const { context, area, pool, memory, connections, listener } = options;
  const { clock, logger, metrics, config } = context;
  const { peerDatacenter } = area;
  const key = areaKey(config.datacenter, peerDatacenter);
  const log = createOccasionalLog({ logger, clock });

  const refuse = (reason: string, text: string): string => {
    metrics.increment('area.ways.refused', 1, { area: key, reason });
    return text;
  };
  const peerObjection = (sender: Sender): string | undefined => {
    const name = nameOf(sender);
    const member = pool.member(name);
    // A peer may connect before gossip has announced it to this server. It is refused and tries
    // again.
    if (member === undefined || member.status === 'left')
      return refuse('no-member', `"${name}" is not a member of the area here`);
    if (!isDialOnly(member.tags)) return refuse('can-be-dialled', `"${name}" can be dialled`);
    if (member.tags['id'] === sender.nodeId) return undefined;
    const text = 'a server opened a connection in the name of another one';
    log.warn(name, text, { name, nodeId: sender.nodeId });
    return refuse('wrong-name', `"${name}" is another server, with the id ${member.tags['id']}`);
  };
  const stopExpecting = connections.returnWays.expect((name) => {
    const tags = pool.member(name)?.tags;
    // After a restart, a peer's packets may arrive before gossip lists it as a member, so use the
    // stored information.
    if (tags === undefined) return memory.wasDialOnly(area.id, name);
    return tags['dc'] === peerDatacenter && isDialOnly(tags);
  });
  const route = {
    protocol: REVERSE_CONNECTION_PROTOCOL,
    area: key,
    fromDatacenters: [peerDatacenter],
    // An area may run without TLS on a port that has it.
    hidesUnprovenDatacenter: false,
    requiresTls: () => connections.usesTls && options.usesTls(),
    peerObjection,
    // Do not limit connections by source address: all servers behind one NAT share it. The
    // connection pool has a limit for each server instead.
    isCountedBySource: false,
  };
  const stopHandling = listener.handle(route, (connection) =>
    connections.returnWays.keep(nameOf(connection.hello), connection),
  );
  return () => {
    stopHandling();
    stopExpecting();
  };
}

/** The name of a server in pools that several datacenters share. */
function nameOf({ nodeName, datacenter }: Sender): string {
  return `${nodeName}.${datacenter}`;
}

import type { ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { readValues } from '../../../../store/read-table.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { membersOf } from '../../../federation-members.js';
import { areaApply } from '../../../links/areas/endpoints.js';
import { areaTable, areaWith } from '../../../links/areas/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { addressesOf } from '../describe.js';
import type { Confirmations, ListedCluster } from '../endpoints.js';
import { type ClusterRef, hasRivals } from '../record.js';
import { announcedBy } from './cluster-servers.js';
import type { Names } from './names.js';
import type { RecordExchange } from './record-exchange.js';
import type { RecordFile } from './record-file.js';
import type { RecordMessages } from './record-messages.js';

const CONFIRMATION_WAIT_MS = 5000;
const LOOK_INTERVAL_MS = 100;

export interface NameParts {
  readonly server: ServerParts;
  readonly names: Names;
  readonly file: RecordFile;
  readonly messages: RecordMessages;
  readonly exchange: RecordExchange;
}

/** The clusters that a caller from the datacenter `asker` may learn of. */
export function listClusters(parts: NameParts, asker: string): readonly ListedCluster[] {
  const { server, names, messages } = parts;
  const { core } = names;
  const own = { datacenter: server.context.config.datacenter, clusterId: server.clusterId() ?? '' };
  const listed: ListedCluster[] = core.names.records
    .filter(({ datacenter }) => messages.mayLearn(asker, datacenter))
    .flatMap(({ datacenter }) => {
      const name = core.names.get(datacenter);
      return name.clusters.map((cluster) => ({
        datacenter,
        clusterId: cluster.id,
        status: name.statusOf(cluster.id) ?? '',
        addresses: addressesOf(cluster),
        isLocal: datacenter === own.datacenter && cluster.id === own.clusterId,
      }));
    });
  if (own.clusterId !== '' && !listed.some(({ isLocal }) => isLocal)) {
    const addresses = server.lanServers().flatMap((one) => announcedBy(one)?.server.address ?? []);
    listed.push({ ...own, status: 'unchallenged', addresses, isLocal: true });
  }
  return listed.sort((a, b) => a.datacenter.localeCompare(b.datacenter));
}

/** Stores an operator's choice, and waits briefly until the linked datacenters have it. */
export async function admitCluster(
  parts: NameParts,
  { datacenter, clusterId }: ClusterRef,
  asker: string,
): Promise<Confirmations> {
  const { server, names, file, messages, exchange } = parts;
  const { clock, logger, config } = server.context;
  const { core } = names;
  if (datacenter === '' || clusterId === '') {
    throw new RequestError('INVALID', 'Missing ?name= of the datacenter, or ?cluster= with the id');
  }
  const known = messages.mayLearn(asker, datacenter) ? core.names.get(datacenter).clusters : [];
  if (!known.some(({ id }) => id === clusterId)) {
    const ids = known.map(({ id }) => id).join(', ') || 'none';
    const text = `no claim of the cluster "${clusterId}" to the name "${datacenter}" is known here; known claims: ${ids}`;
    throw new RequestError('NOT_FOUND', text);
  }
  names.step({ type: 'admit', datacenter, clusterId });
  logger.info('an operator has admitted a cluster', { datacenter, clusterId });
  await file.save();
  const linked = linkedDatacenters(server).filter(
    (one) =>
      one !== config.datacenter &&
      messages.mayLearn(one, datacenter) &&
      messages.mayLearn(asker, one),
  );
  const untilMs = clock.nowMs() + CONFIRMATION_WAIT_MS;
  for (;;) {
    await new Promise<void>((resolve) => names.after(LOOK_INTERVAL_MS, resolve));
    const found = exchange.confirmations(datacenter, linked);
    if (found.unconfirmed.length === 0 || clock.nowMs() >= untilMs) return found;
  }
}

/** The datacenters with a direct link, whether or not it works. */
export function linkedDatacenters(server: ServerParts): readonly string[] {
  const inWan = (server.wan?.members() ?? []).flatMap(({ tags }) => tags['dc'] ?? []);
  return [...new Set([...areaPeers(server), ...inWan])].sort();
}

/**
 * A datacenter outside of the federation is removed by deleting its only link. A name with rivals is
 * kept, since other datacenters may still be linked with it, and would forget them, too.
 */
export function freeUnlinked({ server, names }: NameParts): CallRule {
  const { holder, use } = server;
  const isUnlinked = (name: string): boolean =>
    areaWith(holder.state, name) === undefined &&
    !hasRivals(names.core.names.get(name).record) &&
    !membersOf(holder.state).includes(name) &&
    !use(reachServer).reach.isInWanPool(name);
  return {
    interceptWrite(write, next) {
      if (write.endpoint.name !== areaApply.name) return next(write);
      const known = areaPeers(server).filter((name) => names.core.names.get(name).holder);
      return next(write).finally(() => {
        for (const datacenter of known.filter(isUnlinked)) names.step({ type: 'free', datacenter });
      });
    },
  };
}

function areaPeers({ holder }: ServerParts): readonly string[] {
  return readValues(holder.state, areaTable, ignoredWatches).value.map((one) => one.peerDatacenter);
}

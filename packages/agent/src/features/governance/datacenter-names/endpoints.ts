import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { flag, listCodec, messageCodec, text, texts } from '../../../store/message.js';
import { demandGlobally } from '../../global/federation/global-rights.js';
import type { ClusterRef } from './record.js';

export interface ListedCluster extends ClusterRef {
  readonly status: string;
  readonly addresses: readonly string[];
  readonly isLocal: boolean;
}

/** The datacenters with a direct link, by whether one of their servers has confirmed a choice. */
export interface Confirmations {
  readonly confirmed: readonly string[];
  readonly unconfirmed: readonly string[];
}

/** The clusters that the answering server knows under each datacenter's name. */
export const clustersList: ServerEndpoint<NoRequest, readonly ListedCluster[]> = {
  name: 'Clusters.List',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: listCodec(
    messageCodec<ListedCluster>({
      datacenter: text(1),
      clusterId: text(2),
      status: text(3),
      addresses: texts(4),
      isLocal: flag(5),
    }),
  ),
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Gives a name to one cluster. It needs neither a leader nor the primary, which may be shut out. */
export const clustersAdmit: ServerEndpoint<ClusterRef, Confirmations> = {
  name: 'Clusters.Admit',
  kind: 'server',
  rule: demandGlobally(() => [{ resource: 'operator', name: '', access: 'write' }]),
  request: messageCodec<ClusterRef>({ datacenter: text(1), clusterId: text(2) }),
  response: messageCodec<Confirmations>({ confirmed: texts(1), unconfirmed: texts(2) }),
  isLeaderOnly: false,
  isRepeatable: false,
};

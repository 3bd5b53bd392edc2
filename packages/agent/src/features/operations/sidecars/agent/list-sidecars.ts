import type * as api from '@konsul/client/api';
import { answerWithin } from '../../../../cluster/promises.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestOptions } from '../../../../request/requester.js';
import { tableKey } from '../../../../store/byte-string.js';
import { CONNECT_PROXY } from '../../../data/catalog/mesh.js';
import { healthConnectNodes } from '../../../data/catalog/mesh-endpoints.js';
import {
  type SidecarQuestion,
  type SidecarReport,
  type SidecarStatus,
  sidecarsList,
} from '../endpoints.js';
import type { SidecarContext } from './own-sidecars.js';

const LEADER_TIMEOUT_MS = 3000;
const NO_REPORT = 'the leader has no report from its agent, which may be down or cut off';

interface Reports {
  readonly reports: readonly SidecarReport[];
  /** The reason for a sidecar that they lack. */
  readonly gap: string;
}

/** Lists the proxies that the catalogue shows to the caller, each with its state. */
export async function listSidecars(
  context: SidecarContext,
  question: SidecarQuestion,
  options: RequestOptions,
): Promise<readonly api.InstanceSidecar[]> {
  const { requester, config, local } = context;
  const { service: name, node: wanted } = question;
  const request = { service: name, tags: [], passingOnly: false, nodeMeta: {}, near: '' };
  const proxies = (await requester.read(healthConnectNodes, request, options)).value.filter(
    ({ node, service }) =>
      service.kind === CONNECT_PROXY && (wanted === '' || tableKey(node.node) === tableKey(wanted)),
  );
  if (proxies.length === 0) return [];
  const { reports, gap } = await askLeader(context, question, options);
  const isHere = (options.datacenter || config.datacenter) === config.datacenter;
  const own = isHere ? [{ node: config.nodeName, sidecars: local.sidecars.list() }] : [];
  const known = new Map<string, SidecarStatus>();
  for (const { node, sidecars } of [...reports, ...own])
    for (const status of sidecars) known.set(tableKey(node, status.proxyId), status);
  return proxies.map(({ node: { node }, service }) => {
    const status = known.get(tableKey(node, service.id));
    return {
      Node: node,
      ServiceID: service.proxy?.destinationServiceId ?? '',
      ProxyID: service.id,
      ...(status === undefined ? { State: 'unknown', Reason: gap } : stateView(status)),
    };
  });
}

async function askLeader(
  { requester, clock }: SidecarContext,
  question: SidecarQuestion,
  options: RequestOptions,
): Promise<Reports> {
  try {
    const { reports } = await answerWithin(LEADER_TIMEOUT_MS, clock, (signal) =>
      requester.serve(sidecarsList, question, { ...options, signal }),
    );
    return { reports, gap: NO_REPORT };
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return { reports: [], gap: `the leader cannot be asked: ${error.detail}` };
  }
}

function stateView({ state, sinceWallMs, reason }: SidecarStatus): api.SidecarState {
  const why = reason === '' ? {} : { Reason: reason };
  if (state !== 'connected' && state !== 'closed' && state !== 'absent')
    return { State: 'unknown', ...why };
  // Unlike `toISOString`, this does not throw for a time out of range.
  const since: string | null = new Date(sinceWallMs).toJSON();
  return { State: state, ...(since !== null && { Since: since }), ...why };
}

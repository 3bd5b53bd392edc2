import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { count, flag, listCodec, messageCodec, text, texts } from '../../../store/message.js';
import { dumpNodes, type NodeDump } from '../../data/catalog/nodes.js';
import {
  addDumps,
  instancesOn,
  ServiceSummaries,
  type SummedService,
  type WholeNode,
} from './service-summaries.js';

const READ_ALL = [
  { resource: 'node', name: '', access: 'read', isPrefix: true },
  { resource: 'service', name: '', access: 'read', isPrefix: true },
] as const;

/**
 * The sums over all instances of each service. A server keeps them until the catalog changes. A caller
 * that may not read all nodes and services gets an empty list, and must sum up the instances that it sees.
 */
export const uiSummedServices: ReadEndpoint<
  NoRequest,
  readonly SummedService[],
  Filtered<SummedService>
> = {
  name: 'Ui.SummedServices',
  kind: 'read',
  rule: {
    authorise: () => undefined,
    show: (value, may) =>
      READ_ALL.every((demand) => may(demand))
        ? { value, isTrimmed: false }
        : { value: [], isTrimmed: value.length > 0 },
  },
  request: noRequestCodec,
  response: listCodec(
    messageCodec<SummedService>({
      key: text(1),
      kind: text(2),
      isConnectNative: flag(3),
      hasProxies: flag(4),
      areProxiesTransparent: flag(5),
      tags: texts(6),
      nodes: texts(7),
      externalSources: texts(8),
      passing: count(9),
      warning: count(10),
      critical: count(11),
    }),
  ),
  sharing: { nameOf: ({ key }) => key },
  read(state, _request, watch) {
    const { index, value } = dumpNodes(state, watch);
    return { index, value: sumUp(value) };
  },
};

function* sumUp(dumps: Filtered<NodeDump>): Generator<SummedService | typeof filteredOut> {
  const nodes: WholeNode[] = [];
  for (const dump of dumps) {
    if (dump !== filteredOut) addDumps(nodes, [dump]);
    yield filteredOut;
  }
  const summaries = new ServiceSummaries();
  for (const instance of instancesOn(nodes)) {
    summaries.add(instance);
    yield filteredOut;
  }
  yield* summaries.services();
}

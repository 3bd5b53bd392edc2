import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import type { CostRow } from '../../../request/load/cost-ledger.js';
import { count, decimal, listCodec, many, messageCodec, text } from '../../../store/message.js';

/** The recent work of one server. */
export interface ServerLoad {
  readonly server: string;
  /** Why the server could not be asked; empty: it answered. */
  readonly error: string;
  /** The time that the rows cover. */
  readonly spanMs: number;
  readonly waitingCount: number;
  /** The longest delay of the event loop in about the last minute. */
  readonly lagMs: number;
  /** The costliest callers, each with the node and endpoint of its costliest row. */
  readonly callers: readonly CostRow[];
  /** The costliest endpoints, each with the caller of its costliest row. */
  readonly endpoints: readonly CostRow[];
}

const rowCodec = messageCodec<CostRow>({
  accessor: text(1),
  node: text(2),
  datacenter: text(3),
  endpoint: text(4),
  callCount: count(5),
  refusedCount: count(6),
  bytes: count(7),
  timeMs: decimal(8),
});

const loadCodec = messageCodec<ServerLoad>({
  server: text(1),
  error: text(2),
  spanMs: decimal(3),
  waitingCount: count(4),
  lagMs: decimal(5),
  callers: many(6, rowCodec),
  endpoints: many(7, rowCodec),
});

/** The answering server's own load. */
export const operatorLoad: ServerEndpoint<NoRequest, ServerLoad> = {
  name: 'Operator.Load',
  kind: 'server',
  isUrgent: true,
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: loadCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** The load of every server of the datacenter. It works without a leader. */
export const operatorTop: ServerEndpoint<NoRequest, readonly ServerLoad[]> = {
  name: 'Operator.Top',
  kind: 'server',
  isUrgent: true,
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: listCodec(loadCodec),
  isLeaderOnly: false,
  isRepeatable: true,
};

import { demandAll } from '../../../kit/access-rules.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { count, many, messageCodec, text } from '../../../store/message.js';
import type { ReportAnswer } from '../conditions/endpoints.js';

/** The state of one sidecar proxy, as its agent sees it. */
export interface SidecarStatus {
  readonly proxyId: string;
  /** The name of the service behind the proxy. */
  readonly service: string;
  /** A value of `SidecarState.State`, or one of a newer release. */
  readonly state: string;
  readonly sinceWallMs: number;
  readonly reason: string;
}

/** All sidecars of one agent. It replaces the agent's former report. */
export interface SidecarReport {
  readonly node: string;
  readonly sidecars: readonly SidecarStatus[];
}

export interface SidecarQuestion {
  readonly service: string;
  /** Empty for all nodes. */
  readonly node: string;
}

export interface SidecarList {
  readonly reports: readonly SidecarReport[];
}

const statusCodec = messageCodec<SidecarStatus>({
  proxyId: text(1),
  service: text(2),
  state: text(3),
  sinceWallMs: count(4),
  reason: text(5),
});

const reportCodec = messageCodec<SidecarReport>({ node: text(1), sidecars: many(2, statusCodec) });

export const sidecarsReport: ServerEndpoint<SidecarReport, ReportAnswer> = {
  name: 'Sidecars.Report',
  kind: 'server',
  rule: demandAll(({ node }) => [{ resource: 'node', name: node, access: 'write' }]),
  request: reportCodec,
  response: messageCodec<ReportAnswer>({ memberCount: count(1) }),
  isLeaderOnly: true,
  isRepeatable: true,
};

/** The reported sidecars of a service, on the living nodes that the caller may read. */
export const sidecarsList: ServerEndpoint<SidecarQuestion, SidecarList> = {
  name: 'Sidecars.List',
  kind: 'server',
  rule: demandAll(({ service }) => [{ resource: 'service', name: service, access: 'read' }]),
  request: messageCodec<SidecarQuestion>({ service: text(1), node: text(2) }),
  response: messageCodec<SidecarList>({ reports: many(1, reportCodec) }),
  isLeaderOnly: true,
  isRepeatable: true,
};

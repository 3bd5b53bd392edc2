import type { FederationRouter } from '@konsul/federation-router';
import type { Clock, Metrics } from '@konsul/runtime';
import {
  type IsServer,
  serversOnlyFilter,
} from '../features/data/agentless/server/servers-only.js';
import { FarCallMetrics } from '../features/links/reach/server/far-call-metrics.js';
import { FarCalls, type FarCallsOptions } from '../features/links/reach/server/far-calls.js';
import { relayFilter } from '../features/links/reach/server/relay-rule.js';
import type { Relays } from '../features/links/reach/server/relays.js';
import { ExitRule, type SendFar } from '../features/links/tenants/server/exit-rule.js';
import { TenantFilter } from '../features/links/tenants/server/tenant-filter.js';
import { residencyOf } from '../features/residency.js';
import type { Answer } from '../request/answer.js';
import type { Authorizer } from '../request/authorizer.js';
import type { Call } from '../request/call.js';
import type { DatacenterRules, OutboundParts, Send } from '../request/datacenter-rules.js';
import type { Endpoint } from '../request/endpoint.js';
import type { ServerRole } from '../request/server-role.js';
import type { Conditions } from '../telemetry/conditions.js';
import { createReuseRules } from './reuse-rules.js';

export interface DatacenterRuleParts {
  readonly datacenter: string;
  /** The datacenter that the configuration names as the primary. */
  readonly primaryDatacenter?: string | undefined;
  readonly role: Pick<ServerRole, 'state'>;
  readonly authorizer: Authorizer;
  readonly router: FederationRouter;
  readonly relays: Relays;
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  /** Answers for a datacenter that still runs Consul; undefined for any other. */
  readonly byLink?: (call: Call) => Promise<Answer> | undefined;
  readonly advise?: FarCallsOptions['advise'];
  readonly admissionWaitMs?: FarCallsOptions['admissionWaitMs'];
  /** The round trip of the best route, if there is one. */
  readonly roundTripMsTo?: (datacenter: string) => number | undefined;
  /** The size of the request path's waiting room, if it is not the default. */
  readonly waitingCountMax?: number | undefined;
  readonly conditions?: Conditions | undefined;
  /** If absent, the requests to other datacenters are not counted. */
  readonly metrics?: Metrics | undefined;
  /** Default: no caller is a server of this datacenter. */
  readonly isFromServer?: IsServer;
  readonly clock: Clock;
}

/**
 * Puts the features' rules for calls between datacenters in order (ADR 56). The tenants' filter is
 * the first, so that no later refusal tells a tenant of other datacenters.
 */
export function createDatacenterRules(parts: DatacenterRuleParts): DatacenterRules {
  const { datacenter, role, relays, waitingCountMax, conditions, metrics, clock } = parts;
  const farMetrics = metrics && new FarCallMetrics({ datacenter, metrics, clock });
  return {
    inbound: [
      new TenantFilter(datacenter, role, waitingCountMax, conditions),
      serversOnlyFilter(parts.isFromServer ?? (() => false)),
      relayFilter(datacenter, relays),
    ],
    outbound: (pathParts) => createOutbound(parts, pathParts, farMetrics),
    reuse: createReuseRules(parts, farMetrics),
    isUntrusted: (other) => residencyOf(role.state, datacenter)?.isOutside(other) === true,
  };
}

/** A call takes a link to Consul, or passes the exit rule and then the best route that works. */
function createOutbound(
  parts: DatacenterRuleParts,
  { forwarder, isCurrent }: OutboundParts,
  metrics: FarCallMetrics | undefined,
): Send {
  const { datacenter, role, relays, byLink, advise, admissionWaitMs, clock } = parts;
  const exit = new ExitRule({ ...parts, state: () => role.state, isCurrent });
  const farCalls = new FarCalls({
    relays,
    toServers: (call, to, canTake) => forwarder.toServers(call, to, canTake),
    exitRefusal: (call, to) =>
      residencyOf(role.state, datacenter)?.exitRefusal(call, to) ?? exit.relayRefusal(call, to),
    advise,
    admissionWaitMs,
    metrics,
    clock,
  });
  const send: SendFar = (call, recheck) =>
    forwarder.outcome(call, farCalls.send(call, call.options.datacenter, recheck));
  return (call) => byLink?.(call) ?? exit.send(call, send);
}

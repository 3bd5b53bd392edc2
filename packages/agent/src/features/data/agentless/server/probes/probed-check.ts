import type { CheckRegistration } from '../../../../../config/definitions.js';
import { type ByteString, tableKey } from '../../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../../store/state.js';
import { isIsolated } from '../../../../links/isolation/table.js';
import { isMarkedExternal } from '../../../catalog/agentless-nodes.js';
import { hasAgent } from '../../../catalog/check-secrets.js';
import type { CheckProbe } from '../../../catalog/model.js';
import { checkTable, nodeTable, serviceTable } from '../../../catalog/table.js';
import { RETURN_MS } from '../../instance-timers.js';
import { type CheckResult, isTtl, type RegistrationKey, sendsHeartbeats } from '../../model.js';
import { instanceTable } from '../../table.js';

/** For an external check that names no interval. Source: consul-esm. */
const EXTERNAL_INTERVAL_MS = 30_000;

/** The check in which consul-esm stores its ping of a node that has the metadata `external-probe`. */
const PING_CHECK_ID = 'externalNodeHealth';

/** Names a check that servers run. */
export interface CheckName {
  readonly isExternal: boolean;
  /** Its key among the catalog's checks if it is external, else in the instances' index `check`. */
  readonly key: ByteString;
}

/** A check that servers run, as the state has it. */
export interface ProbedCheck {
  readonly node: string;
  readonly checkId: string;
  /** The name of its service; empty for a check of a node. */
  readonly service: string;
  /** The address that `localhost` stands for. */
  readonly address: string;
  readonly definition: CheckRegistration;
  /** Why no server can run it, whatever its settings are; absent for a check with a probe. */
  readonly problem?: string;
  readonly stored: CheckResult;
  /** The index at which the definition was last written. */
  readonly index: number;
  /** Undefined for a check of an external node. */
  readonly instance: RegistrationKey | undefined;
}

/** Finds a check; undefined if it is gone, or is none that servers run at this time. */
export function probedCheckAt(
  state: State,
  { isExternal, key }: CheckName,
  wallMs: number,
): ProbedCheck | undefined {
  // The targets of a copy belong to production.
  if (isIsolated(state)) return undefined;
  return isExternal ? externalCheckAt(state, key) : instanceCheckAt(state, key, wallMs);
}

function instanceCheckAt(state: State, key: ByteString, wallMs: number): ProbedCheck | undefined {
  const instance = treeOf(state, instanceTable, 'check').get(key);
  const check = instance?.checks.find(({ id }) => tableKey(id, instance.node) === key);
  if (instance === undefined || check === undefined || isTtl(check)) return undefined;
  const { node, id, registrationIndex, service, hidden } = instance;
  const isOver = hidden && (hidden.isBySetting || wallMs >= hidden.atWallMs + RETURN_MS.probe);
  // Heartbeats bring an instance back only after the probe that removed it has passed.
  if (isOver && !sendsHeartbeats(instance)) return undefined;
  return {
    node,
    checkId: check.id,
    service: service.service,
    address: service.address,
    definition: check.definition,
    stored: check,
    index: registrationIndex,
    instance: { node, id, registrationIndex },
  };
}

function externalCheckAt(state: State, key: ByteString): ProbedCheck | undefined {
  const check = treeOf(state, checkTable).get(key);
  if (check === undefined) return undefined;
  const definition = definitionOf(check.probe);
  if (definition === undefined && check.checkId !== PING_CHECK_ID) return undefined;
  const node = treeOf(state, nodeTable).get(tableKey(check.node));
  if (node === undefined || !isMarkedExternal(node) || hasAgent(state, node)) return undefined;
  if (definition === undefined && node.meta['external-probe'] !== 'true') return undefined;
  const service = treeOf(state, serviceTable).get(tableKey(check.node, check.serviceId));
  return {
    node: check.node,
    checkId: check.checkId,
    service: check.serviceName,
    address: service?.address || node.address,
    definition: definition ?? { intervalMs: EXTERNAL_INTERVAL_MS },
    ...(definition === undefined && { problem: 'servers do not ping nodes, as consul-esm does' }),
    stored: { status: check.status, output: check.output, isSilent: false },
    index: check.modifyIndex,
    instance: undefined,
  };
}

/** Undefined for a check without a probe, whose status its owner writes. */
function definitionOf(probe: CheckProbe): CheckRegistration | undefined {
  const { http, tcp, grpc, udp, settings } = probe;
  if (!(http || tcp || grpc || udp || settings)) return undefined;
  const more: Record<string, unknown> = Object(JSON.parse(settings ?? '{}'));
  if (!(http || tcp || grpc || udp || more['H2PING'] || more['ScriptArgs'])) return undefined;
  // The catalog's type of a check has the same precedence.
  const target = (grpc && { grpc }) || (http && { http }) || (tcp && { tcp }) || {};
  return {
    method: probe.method,
    body: probe.body,
    header: probe.header,
    tlsServerName: probe.tlsServerName,
    tlsSkipVerify: probe.tlsSkipVerify,
    disableRedirects: more['DisableRedirects'] === true,
    tcpUseTls: more['TCPUseTLS'] === true,
    grpcUseTls: more['GRPCUseTLS'] === true,
    intervalMs: probe.intervalMs > 0 ? probe.intervalMs : EXTERNAL_INTERVAL_MS,
    timeoutMs: probe.timeoutMs,
    ...target,
  };
}

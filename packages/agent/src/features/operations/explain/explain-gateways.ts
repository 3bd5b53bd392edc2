import { GATEWAY_PORT } from '../../../config/gateway-addresses.js';
import type { Cause, CauseName } from './causes.js';
import type { DatacenterFindings, GatewayFinding, LinkFailure, ServerFinding } from './findings.js';

/** Whether a cause blames the gateway itself, rather than the server behind it. */
export function isOfGateway(cause: string | undefined): cause is 'gateway-down' | 'gateway-wrong' {
  return cause === 'gateway-down' || cause === 'gateway-wrong';
}

/**
 * Whether the failure may mean that nothing listens at the address: the connection was refused, not
 * answered, or had no route.
 */
export function isOfAddress(failure: LinkFailure | undefined): boolean {
  return failure !== undefined && ['refused', 'no-answer', 'no-route'].includes(failure.cause);
}

/**
 * Decides whether a gateway or a server is to blame for each failed connection through a gateway. A
 * gateway is to blame if no server can be reached through it. A pure function.
 *
 * @returns the causes that concern gateways, and the findings without the failures that those
 * causes explain.
 */
export function blameGateways(findings: DatacenterFindings): {
  readonly causes: readonly Cause[];
  readonly findings: DatacenterFindings;
} {
  const { datacenter, gateways = [] } = findings;
  const causes = gateways.flatMap((gateway) => causeOfGateway(datacenter, gateway) ?? []);
  const isClosed = gateways.length > 0 && causes.length === gateways.length;
  const servers = findings.servers.flatMap((server): readonly ServerFinding[] => {
    const { failure } = server;
    if (failure === undefined) return [server];
    const named = (cause: CauseName): readonly ServerFinding[] => [
      { ...server, failure: { ...failure, cause } },
    ];
    if (isOfGateway(failure.cause)) return isClosed ? [] : named('behind-gateway');
    return gateways.length > 0 && isOfAddress(failure) ? named('gateway-unset') : [server];
  });
  const joins = findings.joins.map((join) =>
    isOfAddress(join) && join.address.endsWith(`:${GATEWAY_PORT}`)
      ? { ...join, cause: 'gateway-down' as const }
      : join,
  );
  return { causes, findings: { ...findings, servers, joins } };
}

function causeOfGateway(
  datacenter: string,
  { address, outcomes }: GatewayFinding,
): Cause | undefined {
  const [first] = outcomes;
  if (first === undefined || !outcomes.every((one) => isOfGateway(one?.cause))) return undefined;
  const subject = `the gateway ${address} of ${datacenter}`;
  return { cause: first.cause, subject, evidence: [first.detail] };
}

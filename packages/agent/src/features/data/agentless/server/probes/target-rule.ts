// The bounds of what a token can make servers send. The functions are pure.
import type { Endpoint } from '@konsul/runtime';
import { parseIp, withinNetworks } from '../../../../../config/address-ranges.js';
import type { CheckRegistration } from '../../../../../config/definitions.js';
import {
  endpointOfUrl,
  parseGrpcAddress,
  parseProbeAddress,
  parseProbeUrl,
} from '../../../../../probes/probe-target.js';

/** The addresses of one server, and the ports on which it listens there. */
export interface ServerPorts {
  readonly hosts: readonly string[];
  readonly ports: readonly number[];
}

/** The facts that decide which addresses a server may dial. */
export interface TargetRule {
  readonly checkTargets: readonly string[];
  readonly servers: readonly ServerPorts[];
}

/** Unspecified addresses lead to the dialling machine. The others are for multicast and broadcast. */
const isNoHost = withinNetworks([
  '0.0.0.0/8',
  '::/128',
  '224.0.0.0/4',
  '255.255.255.255/32',
  'ff00::/8',
]);
const isLoopbackIp = withinNetworks(['127.0.0.0/8', '::1/128']);

/** Only an entry of `check_targets` that lies within one of these ranges opens addresses in it. */
const GUARDED_RANGES = [
  { network: '127.0.0.0/8', name: 'a loopback address' },
  { network: '::1/128', name: 'a loopback address' },
  { network: '169.254.0.0/16', name: 'a link-local address' },
  { network: 'fe80::/10', name: 'a link-local address' },
  { network: 'fd00:ec2::/32', name: 'an address of the metadata service of AWS' },
  // A translator passes these on to any IPv4 address.
  { network: '64:ff9b::/96', name: 'a NAT64 address' },
].map(({ network, name }) => ({ name, bits: hostBitsOf(network), has: withinNetworks([network]) }));

const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
/** Frameworks take the method from these headers, so a GET could delete. */
const METHOD_HEADER = /^x[-_](?:http[-_])?method(?:[-_]override)?$/i;
const CONTROL_CHARACTER = /[^\t -~\x80-\uffff]/;

/**
 * Returns why a server may not dial an IP address and port; undefined if it may. The text continues
 * a sentence about the target, and holds nothing of the address.
 */
export function dialProblem({ host, port }: Endpoint, rule: TargetRule): string | undefined {
  // A zone names an interface of the dialling machine.
  const ip = host.includes('%') ? undefined : parseIp(host)?.toString();
  if (ip === undefined || isNoHost(ip)) return 'is not the address of one host';
  if (!withinNetworks(rule.checkTargets)(ip)) return 'is not in agentless.check_targets';
  const guarded = GUARDED_RANGES.find(({ has }) => has(ip));
  // Of two networks that share an address, the smaller lies within the larger.
  const own = guarded && rule.checkTargets.filter((network) => hostBitsOf(network) <= guarded.bits);
  if (guarded && !withinNetworks(own ?? [])(ip)) {
    return `is ${guarded.name}, which needs a range of its own in agentless.check_targets`;
  }
  const isHere = (one: string): boolean =>
    parseIp(one)?.toString() === ip || (isLoopbackIp(ip) && isLoopbackIp(one));
  const isServer = rule.servers.some(
    ({ hosts, ports }) => ports.includes(port) && hosts.some(isHere),
  );
  return isServer ? 'is a port of a server' : undefined;
}

/**
 * Returns why servers may not run a check of the instance or node at `address`; undefined if they
 * may. A host name passes, since its addresses are tested at each dial. The text holds nothing of the
 * definition, so it can be a check's output.
 */
export function checkProblem(
  check: CheckRegistration,
  address: string,
  rule: TargetRule,
): string | undefined {
  if (check.ttlMs !== undefined) return undefined;
  if ((check.http ?? check.tcp ?? check.grpc) === undefined || check.args !== undefined) {
    return 'servers run only TTL, HTTP, TCP and gRPC checks; others need a local agent';
  }
  const problem = check.http === undefined ? undefined : requestProblem(check);
  if (problem !== undefined) return problem;
  if (rule.checkTargets.length === 0)
    return 'servers send no probes, since agentless.check_targets is empty';
  const target = targetOf(check, address);
  if (target === undefined) return 'its target is not a valid URL or host:port';
  const ofDial = isName(target.host) ? undefined : dialProblem(target, rule);
  return ofDial && `its target ${ofDial}`;
}

/** The host and port of a check's first connection; undefined if it has no valid one. */
export function targetOf(
  { http, grpc, tcp }: CheckRegistration,
  address: string,
): Endpoint | undefined {
  const url = http === undefined ? undefined : parseProbeUrl(http);
  const other =
    grpc === undefined ? parseProbeAddress(tcp ?? '') : parseGrpcAddress(grpc)?.endpoint;
  const named = http === undefined ? other : url && endpointOfUrl(url);
  return named && { host: meantHost(named.host, address), port: named.port };
}

/** Checks were written for an agent beside the service, so `localhost` means the service's address. */
export function meantHost(host: string, address: string): string {
  return /^(?:localhost\.?|127\.0\.0\.1|::1)$/i.test(host) ? address : host;
}

/** Whether a host must be looked up. */
export function isName(host: string): boolean {
  return !host.includes(':') && parseIp(host) === undefined;
}

function requestProblem({
  method = '',
  body,
  expectedText,
  header = {},
}: CheckRegistration): string | undefined {
  if (!/^(?:GET|HEAD|)$/i.test(method) || body || expectedText) {
    return 'servers send only GET and HEAD, without Body or ExpectedText';
  }
  for (const [name, values] of Object.entries(header)) {
    if (METHOD_HEADER.test(name)) return 'servers send no header that overrides the method';
    if (!HEADER_NAME.test(name) || values.some((value) => CONTROL_CHARACTER.test(value))) {
      return 'a header has a character that HTTP does not allow';
    }
  }
  return undefined;
}

/** The number of bits in which the addresses of a network differ. */
function hostBitsOf(network: string): number {
  return (network.includes(':') ? 128 : 32) - Number(network.slice(network.indexOf('/') + 1));
}

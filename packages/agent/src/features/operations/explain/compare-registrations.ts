import { formatEndpoint } from '@konsul/runtime/core/internal';
import { canonicalAddress } from '../../data/catalog/address-owner.js';
import { isLoopback } from '../../data/catalog/loopback.js';
import { serviceAddress } from '../../data/catalog/reachable-address.js';
import { SERF_CHECK_ID } from '../../data/catalog/reserved-names.js';
import type { ServiceHealth } from '../../data/catalog/service-health.js';
import type { Cause } from './causes.js';
import type { SentCause } from './messages.js';
import { type NoteName, noteOf } from './notes.js';
import { probeTargets } from './probe-targets.js';

/** The most instances that are named for one kind of finding. */
const SHOWN_COUNT_MAX = 20;
/** The types of checks whose output is the user's text, which may begin with any URL. */
const WITH_FREE_OUTPUT: readonly string[] = ['ttl', 'script', 'docker'];

/** The fields of registrations that do not fit together. */
export interface Mismatches {
  readonly causes: readonly Cause[];
  /** Those that can be intended. */
  readonly notes: readonly SentCause[];
}

/**
 * Compares the fields of a service's instances with each other, and with those of their proxies. A
 * pure function, whose time is linear in the number of instances.
 */
export function compareRegistrations(
  instances: readonly ServiceHealth[],
  inMesh: readonly ServiceHealth[],
): Mismatches {
  const byHost = Map.groupBy(instances, hostOf);
  const byPlace = Map.groupBy(instances, placeOf);
  const byId = Map.groupBy(instances, ({ node, service }) =>
    JSON.stringify([node.node, service.id]),
  );
  const served = ({ node, service }: ServiceHealth): ServiceHealth | undefined =>
    byId.get(JSON.stringify([node.node, service.proxy?.destinationServiceId]))?.[0];
  const proxied = new Set(inMesh.map(served));
  const shared = [...byPlace.values()].filter(isOnSeveralNodes);
  const copied = shared.flatMap(copiedAddresses);
  const notes = (name: NoteName, found: readonly Finding[]): readonly SentCause[] =>
    shown(found).map(({ subject, evidence }) => noteOf(name, subject, evidence));
  const causes = (cause: Cause['cause'], found: readonly Finding[]): readonly Cause[] =>
    shown(found).map((finding) => ({ cause, ...finding }));
  return {
    causes: [
      ...causes(
        'check-misdirected',
        instances.flatMap((one) => misdirectedCheck(one, byHost)),
      ),
      ...causes('address-copied', copied),
    ],
    notes: [
      ...notes('no-port', instances.filter((one) => !proxied.has(one)).flatMap(missingPort)),
      ...notes(
        'proxy-port-differs',
        inMesh.flatMap((proxy) => otherLocalPort(proxy, served(proxy))),
      ),
      ...notes('address-shared', shared.filter((all) => !ownerAmong(all)).flatMap(sharedAddress)),
      ...notes('wan-address-loopback', instances.flatMap(loopbackForWan)),
    ],
  };
}

type Finding = Pick<Cause, 'subject' | 'evidence'>;

/** Beside a check of the instance itself, one of a peer can be intended. */
function misdirectedCheck(
  instance: ServiceHealth,
  byHost: ReadonlyMap<string, readonly ServiceHealth[]>,
): readonly Finding[] {
  const { node, service, checks } = instance;
  const own = [
    hostOf(instance),
    ...[node.address, ...Object.values(node.taggedAddresses)].map(folded),
    ...Object.values(service.taggedAddresses).map(({ address }) => folded(address)),
  ];
  const targets = probeTargets(checks.filter(({ type }) => !WITH_FREE_OUTPUT.includes(type)));
  const peers = targets.map(({ host }) =>
    isLoopback(host) || own.includes(folded(host)) ? undefined : byHost.get(folded(host))?.[0],
  );
  const [[target], [peer]] = [targets, peers];
  const ownChecks = checks.filter(({ serviceId }) => serviceId !== '');
  if (!target || !peer || peers.includes(undefined) || targets.length < ownChecks.length) return [];
  const probed = `its check probes ${formatEndpoint(target)}, the host of ${subjectOf(peer)}`;
  return [finding(instance, `${probed}; callers get ${hostOf(instance)}`)];
}

/** The instances that have the address and the port of one that is on its own node's address. */
function copiedAddresses(group: readonly ServiceHealth[]): readonly Finding[] {
  const owner = ownerAmong(group);
  if (owner === undefined) return [];
  return group
    .filter((one) => !isAtOwnNode(one))
    .map((one) =>
      finding(
        one,
        `${placeOf(one)} belongs to ${subjectOf(owner)}; its own node has ${one.node.address}`,
      ),
    );
}

function sharedAddress(group: readonly ServiceHealth[]): readonly Finding[] {
  const [first, second] = group;
  if (first === undefined || second === undefined) return [];
  const more = group.length > 2 ? ` and ${group.length - 2} more` : '';
  return [finding(first, `${placeOf(first)} is also registered for ${subjectOf(second)}${more}`)];
}

function missingPort(instance: ServiceHealth): readonly Finding[] {
  const { port, ports = [], socketPath } = instance.service;
  if (port > 0 || ports.length > 0 || socketPath) return [];
  return [finding(instance, 'SRV records and the HTTP API give the port 0')];
}

/** An instance that is on loopback for all callers has a cause of its own. */
function loopbackForWan(instance: ServiceHealth): readonly Finding[] {
  const { address } = serviceAddress(instance.service, { isTranslated: true });
  if (!isLoopback(address) || isLoopback(hostOf(instance))) return [];
  return [finding(instance, `agents with translate_wan_addrs give ${address}`)];
}

function otherLocalPort(
  proxy: ServiceHealth,
  served: ServiceHealth | undefined,
): readonly Finding[] {
  if (served === undefined || served.service.port === 0) return [];
  const { LocalServicePort: forwarded = 0 }: { LocalServicePort?: number } = JSON.parse(
    proxy.service.proxy?.settings || '{}',
  );
  const { id, port, ports = [] } = served.service;
  if ([0, port, ...ports.map((one) => one.port)].includes(forwarded)) return [];
  return [finding(proxy, `it forwards to the port ${forwarded}, and ${id} has the port ${port}`)];
}

/** Loopback means another machine on each node, and instances without a port share nothing. */
function isOnSeveralNodes(group: readonly ServiceHealth[]): boolean {
  const [first] = group;
  if (first === undefined || first.service.port === 0 || isLoopback(hostOf(first))) return false;
  return group.some(({ node }) => node.node !== first.node.node);
}

/**
 * The instance on the node that has the group's address, unless all nodes have it. A node without an
 * agent need not be a machine: it may stand for an external service, or for a program that copies
 * registrations.
 */
function ownerAmong(group: readonly ServiceHealth[]): ServiceHealth | undefined {
  if (!group.every(hasAgent) || group.every(isAtOwnNode)) return undefined;
  return group.find(isAtOwnNode);
}

function hasAgent({ checks }: ServiceHealth): boolean {
  return checks.some(({ checkId }) => checkId === SERF_CHECK_ID);
}

function isAtOwnNode(instance: ServiceHealth): boolean {
  return hostOf(instance) === folded(instance.node.address);
}

function hostOf({ node, service }: ServiceHealth): string {
  return folded(service.address || node.address);
}

function placeOf(instance: ServiceHealth): string {
  return formatEndpoint({ host: hostOf(instance), port: instance.service.port });
}

function folded(host: string): string {
  return canonicalAddress(host.toLowerCase());
}

function subjectOf({ node, service }: ServiceHealth): string {
  return `${service.id} on ${node.node}`;
}

function finding(instance: ServiceHealth, evidence: string): Finding {
  return { subject: subjectOf(instance), evidence: [evidence] };
}

function shown(found: readonly Finding[]): readonly Finding[] {
  return found.slice(0, SHOWN_COUNT_MAX);
}

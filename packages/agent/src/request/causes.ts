/**
 * The texts for a cause. `text` continues a sentence that begins with the name of the cause's
 * subject; `cure` is the advice.
 */
interface CauseWords {
  readonly text: string;
  readonly cure: string;
}

/** The name of a cause, on which programs can rely. */
export type CauseName =
  | 'agent-down'
  | 'agent-silent'
  | 'agent-unreachable'
  | 'denied'
  | 'disk-full'
  | 'clock'
  | 'issuer-expired'
  | 'own-certificate-purpose'
  | 'certificate-purpose'
  | 'own-certificate-expired'
  | 'certificate-expired'
  | 'certificate-early'
  | 'certificate-foreign'
  | 'certificate-name'
  | 'certificate-refused'
  | 'tls-one-sided'
  | 'gossip-key'
  | 'version'
  | 'consul'
  | 'wrong-datacenter'
  | 'address-elsewhere'
  | 'address-private'
  | 'gateway-down'
  | 'gateway-wrong'
  | 'gateway-unset'
  | 'behind-gateway'
  | 'servers-left'
  | 'nothing-found'
  | 'name-unresolved'
  | 'no-route'
  | 'refused'
  | 'no-answer'
  | 'one-way'
  | 'dial-only'
  | 'interrupted'
  | 'overloaded'
  | 'area-missing'
  | 'relay-denied'
  | 'no-way'
  | 'route-lost'
  | 'no-leader'
  | 'no-tokens'
  | 'not-federated'
  | 'own-global-data'
  | 'primary-unreachable'
  | 'no-elected-primary'
  | 'majority-behind'
  | 'no-spare-datacenter'
  | 'voters-unlinked'
  | 'server-unhealthy'
  | 'no-spare-server'
  | 'frequent-elections'
  | 'node-awaited'
  | 'server-placement'
  | 'node-left'
  | 'node-failed'
  | 'maintenance'
  | 'checks-failing'
  | 'proxy-failing'
  | 'address-loopback'
  | 'failed-over'
  | 'failover-unusable'
  | 'not-registered'
  | 'service-cut-off'
  | 'service-elsewhere'
  | 'instances-hidden'
  | 'name-hidden'
  | 'not-joined'
  | 'unknown';

/**
 * All causes of failures that can be reported, root causes first: a full disk can be the reason why
 * a server is gone, and a server that is gone can be the reason why there is no leader.
 */
export const causeTable: Readonly<Record<CauseName, CauseWords>> = {
  'agent-down': {
    text: 'does not run: nothing listens at its address',
    cure: 'Start the agent, or name the address of a running one with -http-addr. If it exited unexpectedly, the end of its log gives the reason.',
  },
  'agent-silent': {
    text: 'accepts connections, but does not answer',
    cure: 'Check whether its machine has CPU time and memory left, then restart the agent.',
  },
  'agent-unreachable': {
    text: 'cannot be asked',
    cure: 'Correct the address, scheme or certificate of the call, as the evidence says.',
  },
  denied: {
    text: 'may not be seen with this token',
    cure: 'Give a token with the right that the evidence names, by -token or CONSUL_HTTP_TOKEN.',
  },
  'disk-full': {
    text: 'has no space left on the disk of its data directory',
    cure: 'Free space there or enlarge the disk, then start the agent if it has ended.',
  },
  clock: {
    text: 'has a clock that differs from the others',
    cure: 'Synchronise the clocks by NTP. Until then certificates and tokens may be refused.',
  },
  'issuer-expired': {
    text: 'cannot be reached, because a certificate authority has expired',
    cure: 'Renew or replace the authority, and issue the certificates below it again; a new certificate from the old authority does not help. Update ca_file and cert_file, or the security files, and reload the agents.',
  },
  'own-certificate-purpose': {
    text: 'refuses the certificate of this side, which lacks an extended key usage',
    cure: 'Issue the certificate of this agent with both serverAuth and clientAuth, and reload this agent.',
  },
  'certificate-purpose': {
    text: 'shows a certificate that lacks an extended key usage',
    cure: 'Issue its certificate with both serverAuth and clientAuth, and reload the agent there.',
  },
  'own-certificate-expired': {
    text: 'refuses the certificate of this side, which has expired',
    cure: 'Issue a new certificate (konsul tls cert create) and reload this agent.',
  },
  'certificate-expired': {
    text: 'shows a certificate that has expired',
    cure: 'Issue a new certificate for it (konsul tls cert create) and reload the agent there.',
  },
  'certificate-early': {
    text: 'shows a certificate that is not valid yet',
    cure: 'Synchronise the clocks of both machines by NTP. If they are right, issue a new certificate.',
  },
  'certificate-foreign': {
    text: 'shows a certificate of an authority that is not trusted here',
    cure: 'Let both sides trust the same authorities: add the missing one to ca_file, or issue the certificate with the common one.',
  },
  'certificate-name': {
    text: 'shows the certificate of another server',
    cure: 'Issue its certificate for its own datacenter: konsul tls cert create -server -dc=DATACENTER.',
  },
  'certificate-refused': {
    text: 'refuses the certificate of this side',
    cure: 'Issue the certificate of this agent with an authority that the other side trusts, and for its own datacenter.',
  },
  'tls-one-sided': {
    text: 'uses TLS while this side does not, or the reverse',
    cure: 'Set verify_outgoing, ca_file, cert_file and key_file in the same way on both sides.',
  },
  'gossip-key': {
    text: 'uses another gossip key',
    cure: 'Set the same encrypt key on both sides. For the WAN pool all datacenters need a common key; see konsul keyring -list.',
  },
  version: {
    text: 'runs a release that does not understand this one',
    cure: 'Upgrade the older side. Consecutive releases work together.',
  },
  consul: {
    text: 'runs Consul, whose agents cannot be in one cluster with those of Konsul',
    cure: 'Replace Consul there by Konsul, or take its address out of retry_join and retry_join_wan.',
  },
  'wrong-datacenter': {
    text: 'belongs to another datacenter than this agent',
    cure: 'Correct the setting datacenter of this agent, or the addresses that it joins (retry_join).',
  },
  'address-elsewhere': {
    text: 'announces an address at which another server answers',
    cure: 'Set advertise_addr_wan there to an address that leads to it from outside. The same private address may be in use in both networks.',
  },
  'address-private': {
    text: 'announces an address that does not lead to it from here, though another address does',
    cure: 'Set advertise_addr_wan there to the address that works, and open the server port for it.',
  },
  'gateway-down': {
    text: 'is down: no gateway answers there',
    cure: 'Start konsul gateway there. If it runs, open the firewall for its port, and compare its outside address with wan_gateway of the servers.',
  },
  'gateway-wrong': {
    text: 'answers, but passes no connection on to the servers',
    cure: 'Check that wan_gateway is set on the servers there, that the address is that of a gateway of their datacenter, and that its token has node:read. The log of the gateway gives the reason.',
  },
  'gateway-unset': {
    text: 'announces no gateway, unlike other servers of its datacenter, and is not reached at its own address',
    cure: 'Set wan_gateway on this server, too, and start it again.',
  },
  'behind-gateway': {
    text: 'is not reached by the gateway of its datacenter, although the gateway works',
    cure: 'Start the agent there. If it runs, let the gateway connect to its server port (ports.server).',
  },
  'servers-left': {
    text: 'has no servers: they have all left',
    cure: 'Start its servers again. If they run and do not come back, check their network area with this datacenter, and join them again: konsul operator area join, or konsul join -wan.',
  },
  'nothing-found': {
    text: 'finds no address to join',
    cure: "Compare the cloud query in retry_join with the tags or labels of the servers, and give this agent's credentials the right to list them.",
  },
  'name-unresolved': {
    text: 'has a name that does not resolve',
    cure: 'Correct the name, or add it to the DNS servers that this machine uses.',
  },
  'no-route': {
    text: 'is in a network to which no route leads from here',
    cure: 'Add a route or a VPN between the two networks.',
  },
  refused: {
    text: 'refuses connections: nothing listens on its port',
    cure: 'Start the agent there. If it runs, compare its ports with the announced one, and look for a firewall that rejects the connections.',
  },
  'no-answer': {
    text: 'does not answer: packets to it are lost',
    cure: 'Check whether its machine runs, and whether routes and firewalls let TCP pass to its port.',
  },
  'one-way': {
    text: 'is reached from here, but cannot connect back',
    cure: 'Open the firewall for connections from there to the server port here (ports.server).',
  },
  'dial-only': {
    text: 'must open the connections itself (dial_only), and has none open to this side',
    cure: 'Check whether its agent runs, and whether it reaches the server port here (ports.server).',
  },
  interrupted: {
    text: 'ends the connection before it is usable',
    cure: 'Look for the reason in its log, and check proxies and firewalls between the two sides.',
  },
  overloaded: {
    text: 'accepts connections, but answers too slowly',
    cure: 'Look for a lack of processor time, memory or disk speed on its machine.',
  },
  'area-missing': {
    text: 'has no network area with this datacenter',
    cure: 'Create the area there, too: konsul operator area create -peer-datacenter=DATACENTER.',
  },
  'relay-denied': {
    text: 'is behind a datacenter that does not relay calls from here',
    cure: 'Connect the two datacenters by a network area, or let the datacenter between them relay calls: run konsul operator area update -peer-datacenter=FROM -relay-to=LIST in that datacenter. The list replaces the old one, so keep the names that it has.',
  },
  'no-way': {
    text: 'is in the federation, but no route leads there from here',
    cure: 'Connect the two datacenters by a network area, or let a datacenter between them relay calls.',
  },
  'route-lost': {
    text: 'was reachable earlier, but no route leads there from here',
    cure: 'If it was reached through a hub, the hub may have lost contact with it, or may have stopped relaying calls to it: run konsul explain and konsul operator area list at the hub. Otherwise join it again.',
  },
  'no-leader': {
    text: 'has no leader, and accepts no writes',
    cure: 'Start servers until a majority of the voters runs. If they are lost for good: konsul cluster recover.',
  },
  'no-tokens': {
    text: 'has no tokens yet, and serves no request that needs one',
    cure: 'Link it with the primary datacenter, by konsul operator area create and area join or by konsul join -wan, or restore its backup. The management token of its security file may do that.',
  },
  'not-federated': {
    text: 'has yet to join the federation that primary_datacenter names, so its global locks wait and, if it has a link, its global writes are refused',
    cure: 'Link it with the primary datacenter, by konsul operator area create or konsul join -wan, and give the primary the same primary_datacenter. If it is meant to stand alone, remove the setting.',
  },
  'own-global-data': {
    text: 'does not join the federation that primary_datacenter names, because it has global data of its own',
    cure: 'Join with konsul datacenter federate, which first lists the items that it sets aside. If it is meant to stand alone, remove the setting.',
  },
  'primary-unreachable': {
    text: 'is the primary of the federation and is not reached or has no leader, so global data cannot be written here',
    cure: 'Repair the primary or the link to it; local data and reads of global data work meanwhile. If it is lost for good, and automatic failover is off, make another datacenter the primary: konsul datacenter promote.',
  },
  'no-elected-primary': {
    text: 'has no elected primary as seen from here, so global data cannot be written here',
    cure: 'An election takes some seconds. If this lasts, repair datacenters or links until most voters reach each other: konsul datacenter list. Only if they are lost for good: konsul datacenter promote -without=majority.',
  },
  'majority-behind': {
    text: 'has global writes that most voting datacenters lack, and delays further ones',
    cure: 'Read the last error of the datacenters that lack them: konsul datacenter list.',
  },
  'no-spare-datacenter': {
    text: 'may stop global writes if one more voting datacenter is lost',
    cure: 'Repair the voters or links that the evidence names. Remove a voter that is lost for good, and let another datacenter vote: konsul datacenter remove.',
  },
  'voters-unlinked': {
    text: 'has voters that do not reach each other, so they cannot elect each other',
    cure: 'Run konsul explain in one of the two, with the name of the other. If they have no link, create an area in both: konsul operator area create.',
  },
  'server-unhealthy': {
    text: 'does not keep up with the leader',
    cure: 'Start the agent there. If it runs, check the network between it and the leader, and the speed of its disk: konsul operator autopilot state.',
  },
  'no-spare-server': {
    text: 'stops accepting writes if one more server fails',
    cure: 'Repair the unhealthy servers, or add a server: three servers tolerate one failure.',
  },
  'frequent-elections': {
    text: 'changes its leader often',
    cure: 'Give the servers more processor time or faster disks, or raise performance.raft_multiplier.',
  },
  'node-awaited': {
    text: 'was imported from Consul, and its agent has not joined since',
    cure: 'Stop Consul there without a leave, and start Konsul with the same data directory.',
  },
  'server-placement': {
    text: 'has redundancy zones or automated upgrades that do not protect it as intended',
    cure: "Run servers in at least three zones. Give each server the node_meta that autopilot's tags name, and an agent token that may register its node: konsul operator autopilot state.",
  },
  'node-left': {
    text: 'has left the cluster',
    cure: 'Start the agent there again, and let it join.',
  },
  'node-failed': {
    text: 'no longer answers the other members',
    cure: 'Check whether its machine and its agent run, and whether UDP and TCP reach its gossip port.',
  },
  maintenance: {
    text: 'is in maintenance mode',
    cure: 'End the maintenance: konsul maint -disable, with -service=ID for a service.',
  },
  'checks-failing': {
    text: 'has failing checks',
    cure: 'Fix the problem that the output of the check reports. If the connection is refused, nothing listens on that port: start the service, or correct the port in its definition.',
  },
  'proxy-failing': {
    text: 'is a proxy with failing checks, so calls through the service mesh may not reach its service',
    cure: 'Start the proxy: konsul connect proxy -sidecar-for SERVICE_ID. If it runs, fix the problem that the output of the check reports.',
  },
  'address-loopback': {
    text: 'is registered with a loopback address, which leads other machines to themselves',
    cure: 'Register an address that callers reach, or none: that of the node is then used.',
  },
  'failed-over': {
    text: 'has no healthy instance here, so its failover block sends callers to another datacenter',
    cure: 'Repair the local instances; callers then return in steps.',
  },
  'failover-unusable': {
    text: 'has a failover block with a datacenter that cannot take over',
    cure: 'Correct the name of the datacenter, repair the link to it (konsul explain DATACENTER), or start the service there.',
  },
  'not-registered': {
    text: 'runs on this agent, but is missing in the catalogue',
    cure: 'Give the agent a token with service:write for it (acl.tokens.default); its log tells what was refused.',
  },
  'service-cut-off': {
    text: 'was last seen in a datacenter that has stopped reporting its services',
    cure: 'Repair that datacenter or the link to it (konsul explain DATACENTER), or start the service in another datacenter. If that datacenter works, its access control may refuse to list its services to this one.',
  },
  'service-elsewhere': {
    text: 'is registered only in other datacenters',
    cure: 'Examine it there: konsul explain -datacenter=DATACENTER SERVICE. Callers here find it as SERVICE.service.global.consul, or by naming its datacenter.',
  },
  'instances-hidden': {
    text: 'has instances or proxies that this token may not read, and that were not examined',
    cure: 'Give a token with node:read on their nodes and service:read on the proxies, by -token or CONSUL_HTTP_TOKEN.',
  },
  'name-hidden': {
    text: 'may be a service or a node that this token may not read',
    cure: 'Give a token with the rights that the evidence names, by -token or CONSUL_HTTP_TOKEN.',
  },
  'not-joined': {
    text: 'was never joined, or its servers have been forgotten',
    cure: 'Start its servers if they do not run. Name the address of one of its servers: konsul operator area join -peer-datacenter=DATACENTER ADDRESS.',
  },
  unknown: {
    text: 'is known as neither datacenter, service nor node',
    cure: 'Correct the name, or join the datacenter by konsul join -wan ADDRESS or a network area. For a node of another datacenter, add -datacenter=DATACENTER. A datacenter behind a hub is hidden unless the hub relays calls to it: at the hub, konsul operator area list shows the relay lists, and konsul explain whether the hub reaches it.',
  },
};

const ranks: ReadonlyMap<string, number> = new Map(
  Object.keys(causeTable).map((name, rank) => [name, rank]),
);

/** Whether this release knows a cause of that name. */
export function isCauseName(name: string): name is CauseName {
  return ranks.has(name);
}

/** A reason why something does not work. */
export interface Cause {
  readonly cause: CauseName;
  /** The server, node, service or datacenter that the cause concerns. */
  readonly subject: string;
  /** The observations that led to the cause. */
  readonly evidence: readonly string[];
}

/** One sentence that names the subject and the cause. */
export function causeText({ cause, subject }: Pick<Cause, 'cause' | 'subject'>): string {
  return `${subject} ${causeTable[cause].text}`;
}

/** Sorts causes, root causes first, and merges the evidence of equal ones. */
export function sortCauses(found: readonly Cause[]): readonly Cause[] {
  const merged = new Map<string, Cause>();
  for (const one of found) {
    const key = JSON.stringify([one.cause, one.subject]);
    const evidence = new Set([...(merged.get(key)?.evidence ?? []), ...one.evidence]);
    merged.set(key, { ...one, evidence: [...evidence] });
  }
  const rankOf = ({ cause }: Cause): number => ranks.get(cause) ?? ranks.size;
  return [...merged.values()].sort((left, right) => rankOf(left) - rankOf(right));
}

import { CHOOSE_CLUSTER, NEW_ADDRESS, ONE_CLUSTER } from '../../../telemetry/condition-kinds.js';

/**
 * The reasons why an agent or a server is not reached, root causes first. `text` continues a
 * sentence that begins with the name of the cause's subject; `cure` is the advice.
 */
export const linkCauses = {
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
    cure: 'Give a token with the permission that the evidence names, by -token or CONSUL_HTTP_TOKEN.',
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
    text: 'cannot be reached, because a CA has expired',
    cure: 'Renew or replace the CA, and issue the certificates below it again; a new certificate from the old CA does not help. Update ca_file and cert_file, or the security files, and reload the agents.',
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
    text: 'shows a certificate from a CA that is not trusted here',
    cure: 'With a security_file, give both sides files that were written with the same konsul-root.json. Without one, let both sides trust the same CAs: add the missing one to ca_file, or issue the certificate with the common one.',
  },
  'certificate-name': {
    text: 'shows the certificate of another server',
    cure: 'Issue its certificate for its own datacenter: konsul tls cert create -server -dc=DATACENTER.',
  },
  'certificate-refused': {
    text: 'refuses the certificate of this side',
    cure: 'With a security_file, give this agent the current file of its datacenter, written with the same konsul-root.json as that of the other side, and restart it. Without one, issue the certificate of this agent with a CA that the other side trusts, and for its own datacenter.',
  },
  'tls-one-sided': {
    text: 'uses TLS while this side does not, or the reverse',
    cure: 'Set verify_outgoing, ca_file, cert_file and key_file in the same way on both sides.',
  },
  'gossip-key': {
    text: 'uses another gossip key',
    cure: 'With a security_file, give the agent the current file of its own datacenter, delete serf/local.keyring in its data directory, and restart it; only members of one federation share a key for the WAN pool. Without one, set the same encrypt key on both sides, and a common key in all datacenters of a WAN pool; see konsul keyring -list. Then delete the files serf/*.keyring* of the agent that you have changed, and restart it.',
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
    cure: 'Correct the addresses that this agent joins (retry_join). Or correct its setting datacenter and empty its data directory, which belongs to the old one. Then restart it.',
  },
  'wrong-segment': {
    text: 'is in another network segment than this agent',
    cure: "Correct the setting segment of this agent, or join the servers at the segment's port (retry_join), and restart it. The servers must list the segment (segments).",
  },
  'wrong-pool': {
    text: 'is the port of another gossip pool',
    cure: 'Name the LAN port (ports.serf_lan) in retry_join, and the WAN port (ports.serf_wan) of a server in retry_join_wan. Then restart the agent.',
  },
  'other-cluster': {
    text: 'belongs to another cluster with the same datacenter name',
    cure: ONE_CLUSTER as string,
  },
  'name-conflict': {
    text: 'cannot be called from here, because several clusters have the datacenter name that the evidence gives',
    cure: CHOOSE_CLUSTER as string,
  },
  'node-id-taken': {
    text: 'knows another running machine with the node ID of this agent',
    cure: 'If this machine is a copy, stop its agent, empty its data directory, and start it with a node_name and node_id of its own. A machine that was only renamed or moved is admitted automatically.',
  },
  'address-lost': {
    text: 'announces an address that its machine does not have any more',
    cure: NEW_ADDRESS as string,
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
    text: 'has no servers that are known here: they have left the pool, as they do when they stop, or when their side of the area is deleted or changed',
    cure: 'If its servers have stopped, start them again. If they run, check that their datacenter has an area with this one. With -retry-join, they then return automatically; otherwise, or to be quicker, join them again (konsul operator area join). In the WAN pool, add them to retry_join_wan.',
  },
  'nothing-found': {
    text: 'finds no address to join',
    cure: "Compare the cloud query in retry_join with the tags or labels of the servers, and give this agent's credentials the permission to list them.",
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
    text: 'refuses connections: probably nothing listens on its port',
    cure: 'Check whether its agent runs, whether it listens on this address and port (bind_addr, serf_wan, ports), and whether a firewall rejects the connections.',
  },
  'no-answer': {
    text: 'does not answer: it may be down, or packets may be lost on the way',
    cure: 'Check whether its machine runs and still has that address, and whether routes and firewalls let TCP pass to its port. If small requests pass, the link may drop large packets: compare the MTU along the way.',
  },
  'one-way': {
    text: 'is reached from here, but cannot connect back',
    cure: 'Check whether firewalls let connections from there reach the server port here (ports.server), and whether that port listens on the announced address (bind_addr, advertise_addr_wan).',
  },
  'dial-only': {
    text: 'must open the connections itself (dial_only), and has none open to this side',
    cure: 'Check whether its agent runs, and whether it reaches the server port here (ports.server).',
  },
  interrupted: {
    text: 'ends the connection before it is usable',
    cure: 'Look for the reason in its log, and in that of any proxy between the two sides.',
  },
  overloaded: {
    text: 'accepts connections, but its answers do not arrive in time',
    cure: 'Its machine may lack CPU time, memory or disk speed: check its load. If it answers quickly on that machine, the link may drop large packets: compare the MTU along the way.',
  },
  'handshake-unanswered': {
    text: 'accepts connections, but does not answer the handshake of a server',
    cure: 'Check that the port is the server port (ports.server), that both sides use TLS or neither does, and that no proxy ends the connection.',
  },
  'peer-differs': {
    text: 'is a server of another datacenter than the network area names',
    cure: "Either the area's peer datacenter or its address is wrong. Replace the area on this side by one in which they agree.",
  },
  'area-missing': {
    text: 'has no network area with this datacenter',
    cure: 'Create the area there, too, by an area block or by konsul operator area create -peer-datacenter=DATACENTER. Add -tenant if that side does not trust this one. If konsul operator area list shows the area there, compare its spelling of this datacenter.',
  },
  'relay-denied': {
    text: 'is behind a datacenter that does not relay calls from here',
    cure: 'Connect the two datacenters by a network area, or let the datacenter between them relay calls: run konsul operator area update -peer-datacenter=FROM -relay-to=LIST in that datacenter. The list replaces the old one, so keep the names that it has. If an area block declares that area, change its relay_to instead, and reload the servers.',
  },
  unexplained: {
    text: 'fails for a reason that Konsul does not know',
    cure: 'Read the error in the evidence, and the logs of both sides.',
  },
} as const;

export type LinkCause = keyof typeof linkCauses;

export function isLinkCause(name: string): name is LinkCause {
  return Object.hasOwn(linkCauses, name);
}

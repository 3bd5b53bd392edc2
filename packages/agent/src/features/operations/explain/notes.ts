import type { SentCause } from './messages.js';

/** Findings that can be intended. They are shown like causes, and change no verdict or exit code. */
export const noteKinds = {
  'no-port': {
    text: 'is registered without a port',
    cure: 'Unless its callers know the port, register it again with one.',
  },
  'proxy-port-differs': {
    text: 'forwards to another port than its service has registered',
    cure: 'Unless the service listens there, as it may in a container, register the proxy again with the right local_service_port.',
  },
  'address-shared': {
    text: 'has the address and the port of an instance on another node',
    cure: 'Unless they share one, as behind a load balancer, register each instance with its own address.',
  },
  'port-shared': {
    text: 'has the address and the port of another service on its node',
    cure: 'Unless one program serves both, register it again with its own port, also in its check.',
  },
  'wan-address-loopback': {
    text: 'has a loopback address for the WAN, which leads callers in other datacenters to themselves',
    cure: 'Unless those callers have a tunnel there, register it again with a WAN address that they reach, or with none.',
  },
  'name-unregistered': {
    text: 'has a rule for a service that is not registered',
    cure: 'Unless that service runs only at times, or without a registration, correct its name in the entry.',
  },
  'settings-differ': {
    text: 'has settings that differ, although they should agree',
    cure: 'Unless a change is being rolled out, give each setting one value. Settings of global_data need a reload, and the others a restart.',
  },
  'release-too-old': {
    text: 'has agents of a release before 0.11, which may not work with this one',
    cure: 'Upgrade them, servers first. They stay members meanwhile.',
  },
  'audience-missing': {
    text: 'has OIDCDiscoveryURL and no BoundAudiences, so it refuses every JWT that names an audience',
    cure: 'Unless its JWTs have no claim aud, set BoundAudiences to the audience of those that are meant for Konsul, with konsul acl auth-method update.',
  },
  'policy-key-repeated': {
    text: 'sets a key twice in one block, so it may grant more than its first value says',
    cure: 'Keep only the value that is meant, and store the rules with konsul acl policy update.',
  },
  'failover-off-at-primary': {
    text: 'has no automatic failover, because it is off at the primary',
    cure: 'Unless failover is meant to be off, set global_data.automatic_failover on the servers of the primary, and reload them.',
  },
  'areas-waiting': {
    text: 'has network areas whose peers have not joined',
    cure: 'Unless they are prepared for future sites, check their names, and give one side of each area an address with -retry-join, or with retry_join in its area block.',
  },
  'dialled-without-area': {
    text: 'knows no other member of a federation, but other datacenters dial it for network areas that it lacks',
    cure: 'If it has lost its data, restore its backup with -recover: until then, its global writes reach no other datacenter. Otherwise create the areas here, or delete them there.',
  },
  isolated: {
    text: 'is an isolated copy: it links with no other datacenter, and runs no backup.command',
    cure: 'Isolation never ends. For a linked datacenter, restore a backup on empty servers, with -recover instead of -isolated.',
  },
  'configured-primary-removed': {
    text: 'was removed from the federation, but primary_datacenter or the security file still names it as the primary',
    cure: 'Name the current primary in the files of all servers, since rebuilt servers follow their files. The runbook "Retire a datacenter" has the steps.',
  },
  'wan-address-silent': {
    text: 'is in retry_join_wan, and has not answered since this server started',
    cure: 'Unless its server is only down, correct or remove the address, and restart this server. Until then, it keeps trying the address.',
  },
  'removed-still-linked': {
    text: 'is no longer in one federation with this datacenter, but is still linked with it',
    cure: 'Unless they are meant to trust each other, delete their areas or split their WAN pool. Then replace the tokens and the root certificate of services that both have kept.',
  },
} as const;

export type NoteName = keyof typeof noteKinds;

export function noteOf(cause: NoteName, subject: string, evidence: readonly string[]): SentCause {
  const { text, cure } = noteKinds[cause];
  return { cause, subject, text: `${subject} ${text}`, cure, evidence };
}

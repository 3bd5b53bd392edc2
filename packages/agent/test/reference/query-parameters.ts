/** Parameters of every read of the replicated state. */
export const readParameters: Readonly<Record<string, string>> = {
  index:
    'The `X-Consul-Index` of an earlier response. The request waits until the data has a higher index, or until `wait` is over.',
  wait: 'The longest time to wait, such as `30s`.',
  consistent: 'Before it answers, the leader asks a majority whether it still leads.',
  stale: 'Any server may answer.',
  max_stale:
    'Like `stale`, but a follower may answer only if its data is at most this old. Otherwise the leader answers, and without a leader the read fails.',
  leader: 'The leader must answer, even if `discovery_max_stale` is set.',
  cached: 'The agent may answer from its cache; `Cache-Control` limits the age of the answer.',
};

/** Parameters of every request that servers answer. */
export const clusterParameters: Readonly<Record<string, string>> = {
  dc: 'The datacenter that must answer; `local` is that of the agent, unless its servers have ever known one of this name. For the instances of a service, `*` stands for [all datacenters](../guides/discovery-across-datacenters.md#global-names).',
  datacenter: 'The same as `dc`.',
  overview:
    'With `dc`: the request is one of many that ask all datacenters. It is refused, and its token stays here, if the datacenter is a tenant, or lies behind an area and outside the federation.',
  durable:
    'Answer a write of global data only once a majority of the datacenters holds it. The header `X-Konsul-Durable` says whether that was seen.',
  token: 'An ACL token; the header `X-Consul-Token` keeps it out of logs.',
};

/** All other parameters. */
export const ownParameters: Readonly<Record<string, string>> = {
  'delete-keys': "Also delete the keys of the mirror's copies.",
  'dry-run': 'Only check the request, and report which datacenters each wave would reach.',
  overwrite: 'Also replace values that were written after the item was set aside.',
  plan: 'Only report what would happen to each item.',
  pem: 'Return the certificates as a PEM file.',
  target: 'The datacenter in which the service would be called.',
  to: 'The number of the revision to restore.',
  rotate: 'Also make a new root certificate.',
  acquire:
    'Lock the key for this session. The answer is false if another session has the lock, or during the lock delay after the session of a former holder has ended. For a global lock, any UUID that names the holder.',
  action: '`found`, `join`, `remove`, `promote` or `switch`.',
  address:
    'The address of a server. On the routes of services and checks, the address of a caller without a local agent, which selects among instances with equal ids.',
  by: '`source` or `destination`: the end of an intention that the names refer to.',
  authmethod: 'Only objects that belong to this auth method.',
  cas: 'Change it only if its `ModifyIndex` is this; 0: only if it does not exist. For an undo: only if this is the current revision.',
  cluster: 'The id of a cluster.',
  connect: 'Only instances that take part in the service mesh.',
  destination: 'The service that is called; `*` stands for all.',
  dial: 'Also open a TCP connection to up to 16 instances that a lookup of the service gives. A failure is a fault.',
  'try-dial': 'Like `dial`, but for up to 3 instances, and a failure is only a note.',
  enable: '`true` begins the maintenance, `false` ends it.',
  epoch: 'Make the change only if the federation is at this epoch.',
  expanded: 'Also return the policies and roles that give the token its permissions.',
  failover:
    'Datacenters, separated by commas. If the local datacenter has no healthy instance, the answer comes from the first listed one that has. If empty, the datacenters that the service itself names are used.',
  filter: 'Only items that match this expression.',
  flags: 'A number that is stored with the key.',
  force: 'Make the change even if it would cut agents off.',
  format: '`text` or `json`; for metrics `prometheus`.',
  global: 'Include every datacenter that can be reached.',
  hash: 'The `X-Consul-Contenthash` of an earlier response. The request waits until the hash differs, or until `wait` is over.',
  id: 'The id of a server.',
  isolated: 'Plan an isolated restore. The restore itself is `PUT /v1/snapshot/isolated`.',
  keys: 'Return only the names of the keys below the prefix, without values.',
  limit: 'The largest number of instances.',
  'local-only': 'Ask only the local datacenter.',
  logjson: 'Return each line as JSON.',
  loglevel: 'The lowest level to show: `trace`, `debug`, `info`, `warn` or `error`.',
  name: 'The name of a datacenter or event; for intentions, the names of services.',
  'merge-central-config':
    'Has no effect, which the header `X-Konsul-No-Effect` says: proxies are shown as they were registered.',
  near: 'Sort by distance from this node. `_agent` is the node of the agent that is asked. For prepared queries, `_ip` is the node of the caller, or that with the address in the client subnet of a DNS query.',
  node: 'Only this node; for an event, the nodes whose name matches this regular expression.',
  'node-meta': 'Only nodes with this `key:value`; repeatable.',
  note: 'The output of the check.',
  'of-node': 'Only changes of the node with this name.',
  'of-service': 'Only changes of the service with this name.',
  passing: 'Only instances whose checks all pass.',
  peer: 'A peered cluster to ask. Konsul has no cluster peering, so the answer is empty.',
  policy: 'Only objects with the policy of this id.',
  pool: 'Only this pool of the local datacenter: `lan` with its segments, or `wan`.',
  prune: 'Remove the member from the list at once.',
  raw: 'Return only the value, unencoded.',
  reason: 'The reason that is shown with the maintenance.',
  recover:
    "Restore another cluster's backup even if the datacenter is linked with others afterwards, and go on if the present state cannot be saved.",
  recurse: 'All keys below the prefix.',
  'relay-factor': 'The number of other members that also pass on each answer, 0 to 5.',
  release: 'Unlock the key. The answer is false if this session does not have the lock.',
  renew: 'Start the TTL of a global lock again, if this holder has it.',
  'replace-existing-checks': 'Remove checks of the service that are missing in the body.',
  role: 'Only tokens with the role of this id.',
  search:
    'Only keys that contain this string, or instances that match this search of the web interface, in any letter case.',
  segment: 'Only this network segment.',
  separator:
    'Cut each key after the first occurrence of this string that follows the prefix, and list equal results once.',
  seperator: 'The same as `separator`.',
  service: 'Only nodes with a service whose id matches this regular expression.',
  source: 'The service that calls; `*` stands for all.',
  servicename: 'Only tokens with the service identity of this name.',
  tag: 'Only instances with this tag; repeatable. For events, a regular expression.',
  ttl: 'The time after which a global lock expires without a renewal: `1s` to `24h`, by default `10s`.',
  'up-to': 'Forget the set-aside items up to and including this index.',
  values: 'Search the first 512 KiB of each value, too.',
  wan: 'Use the WAN pool instead of the LAN pool.',
  without:
    'The datacenters that a promotion does not wait for: `nobody` (default), `silent` (those that do not answer) or `unmerged` (also those that cannot send their data).',
};

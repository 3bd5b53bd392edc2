const NO_EXPORT =
  'there are no peers or partitions to export to. Every joined datacenter finds a service by ?dc=DATACENTER or as SERVICE.service.DATACENTER.consul';
const NO_ENTERPRISE = 'it belongs to the paid edition of Consul';

/** Commands of Consul that Konsul does not have, each with its replacement if there is one. */
export const consulCommands: Readonly<Record<string, string>> = {
  'acl translate-rules': 'legacy rules are not supported; rewrite them in the current syntax',
  'connect expose':
    'there are no ingress gateways. Publish the port of the service itself, or that of a proxy before it',
  'connect redirect-traffic':
    'traffic is not redirected. Neither Envoy nor the built-in proxy has a transparent mode: call the local port of an upstream',
  exec: 'remote execution is not supported. Have them run a program of their own with a watch of type event in their configuration, and call it by `konsul event`',
  license: NO_ENTERPRISE,
  namespace: NO_ENTERPRISE,
  'operator utilization':
    'there is no licence to report for. `konsul operator usage instances` counts nodes and services',
  partition: NO_ENTERPRISE,
  peering:
    'there are no peers. Join datacenters by `konsul join -wan`, or two of them by `konsul operator area create`',
  resource: 'the resource API is not supported. `konsul config` works with config entries',
  'services export': NO_EXPORT,
  'services exported-services': NO_EXPORT,
  'snapshot agent':
    'servers make backups automatically once `backup.interval` is set in their configuration',
  'snapshot decode': 'use `konsul snapshot inspect`',
  troubleshoot:
    'the log of `konsul connect proxy` tells why a connection was refused. `konsul cluster status` shows how the servers are',
};

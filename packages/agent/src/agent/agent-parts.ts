import type { FederationRouter } from '@konsul/federation-router';
import type { ConnectionPool } from '@konsul/rpc';
import type { Client } from '../cluster/client.js';
import type { Server } from '../cluster/server.js';
import type { LocalServicesRuntime } from '../machine/local-services-options.js';
import type { OwnProxies } from '../machine/proxies/own-proxies.js';
import type { DnsListeners } from '../surfaces/dns/dns-listeners.js';
import type { HttpListeners } from '../surfaces/http/http-listeners.js';
import type { Watches } from '../watch/watches.js';

/** The parts of an agent in the order in which they were started. */
export interface Parts {
  readonly connections: ConnectionPool;
  readonly router: FederationRouter;
  readonly member: Server | Client;
  readonly local: LocalServicesRuntime;
  readonly http: HttpListeners;
  readonly dns: DnsListeners;
  readonly watches: Watches;
  readonly proxies: OwnProxies;
}

import type { TlsCredentials } from '@konsul/rpc';
import { disposable } from '@konsul/runtime/internal';
import { systemLookup } from '@konsul/swim/internal';
import { refuseOption } from '../../errors.js';
import { type Host, hostOf, randomId } from '../../node/host.js';
import { PeerResolver } from '../../node/peer-resolver.js';
import { checkNames, credentialsOf } from '../../node/tls.js';
import { Changes } from '../../node/waiting.js';
import { checkedClientOptions, DEFAULT_PORT, peersOf } from '../../options.js';
import type { WaitOptions } from '../../wait-options.js';
import { withLogger } from '../adapter-parts.js';
import { DEFAULT_BYTES_MAX, DEFAULT_DRAIN_MS } from '../api/limits.js';
import { storeHost } from '../api/store-host.js';
import { oldHeapBytes } from '../bounds/heap.js';
import { OpenWrites, writeLimits } from '../bounds/open-writes.js';
import { RunningWork } from '../locks/running-work.js';
import { type MapParts, Maps } from '../maps/maps.js';
import { Fences } from '../sending/fences.js';
import { Sender } from '../sending/sender.js';
import { storeCalls } from '../store-calls.js';
import { ClientAccess } from './client-access.js';
import { ClientReads } from './client-reads.js';
import { ClientRoute } from './client-route.js';
import { Connection } from './connection.js';
import type { Part } from './protocol.js';
import type { ConnectOptions, StoreClient } from './store-client.js';

const POLL_MS = 10;

/**
 * Uses the store of a cluster without being a member: it needs no port, no disk and no copy of the data. The
 * first call dials, and only open calls keep the process running.
 *
 * @example
 * ```ts
 * const store = connectStore({ name: 'shop', peers: 'shop.internal', secret });
 * await store.queue('mails').add({ to: 'ann' });
 * ```
 * @throws ClusterError INVALID_CONFIG. A missing secret fails the first call instead, so that a build can
 * load the module.
 */
export function connectStore(options: ConnectOptions): StoreClient {
  return openClient(options).store;
}

/** A client, with the calls that only the command line has. */
export interface OpenClient {
  readonly store: StoreClient;
  parts(options: WaitOptions): Promise<Part[]>;
}

export function openClient(given: ConnectOptions): OpenClient {
  const options = checkedClientOptions(given);
  const host = storeHost(hostOf(options, () => 0));
  const { clock, rng } = host;
  const run = randomId(rng) + randomId(rng).slice(0, 4);
  const connection = connectionOf(options, host, run);
  const { hold } = connection;
  const route = new ClientRoute(connection, clock, run);
  const fences = new Fences();
  const reads = new ClientReads(connection, route.abandoned, clock);
  const access = new ClientAccess({
    connection,
    route,
    reads,
    sender: new Sender(route, fences),
    host,
    history: connection.history,
    fences,
    openWrites: new OpenWrites(writeLimits(oldHeapBytes(), DEFAULT_BYTES_MAX)),
    problem: () => connection.problem,
    onCall: (call) => call.finally(hold.take()),
  });
  const work = new RunningWork(access, run);
  const maps = new Maps(access, mapParts(access, connection, work));
  const close = async (): Promise<void> => {
    const release = hold.take();
    const drainMs = Number(options.drainMs ?? DEFAULT_DRAIN_MS);
    work.beginClosing(drainMs);
    await new Changes(clock, POLL_MS).until(() => hold.count === 1, drainMs);
    await work.close();
    await connection.close().finally(release);
  };
  let closed: Promise<void> | undefined;
  const client = {
    ...storeCalls({ access, maps, work, workOf: () => () => needsReplica('work') }),
    schedule: () => needsReplica('schedule'),
    backup: async () => refuseOption('a client takes no backup; use konsul-cluster backup'),
    status: () => ({
      role: 'client' as const,
      member: connection.member,
      problem: connection.problem,
      version: connection.progress?.version,
    }),
    close: () => (closed ??= close()),
  };
  return {
    store: disposable(withLogger(client, host.logger)),
    parts: (limits) => reads.parts(limits),
  };
}

function connectionOf(options: ConnectOptions, host: Host, run: string): Connection {
  const { name: clusterName, network, lookup = systemLookup } = options;
  const firstPort = Number(options.port ?? DEFAULT_PORT);
  const named = peersOf(options, firstPort);
  const peers = named.length > 0 ? named : [{ host: '127.0.0.1', port: firstPort }];
  checkNames(options.tls);
  let credentials: TlsCredentials | undefined;
  return new Connection({
    clusterName,
    ownName: `client-${run}`,
    resolver: new PeerResolver(peers, lookup, host.clock),
    firstPort,
    credentials: () => (credentials ??= clientCredentials(options)),
    network,
    host,
  });
}

function clientCredentials(options: ConnectOptions): TlsCredentials | undefined {
  const { secret, tls, network } = options;
  if ((secret ?? '') === '' && tls === undefined && network === undefined)
    refuseOption("secret is missing or empty; give this client the members' secret");
  return credentialsOf(options);
}

function mapParts({ log }: ClientAccess, connection: Connection, work: RunningWork): MapParts {
  return {
    closing: work.closing,
    localCalls: () => ({ peek: () => needsReplica('peek'), watch: () => needsReplica('watch') }),
    boundOf: (map, bytesMax) => () => {
      if (connection.confirmedVersion === 1) {
        const message =
          'the bytesMax of a map has no effect until the store has moved to version 2';
        log.warn(`bound ${map}`, message, { map });
      }
      return bytesMax;
    },
  };
}

function needsReplica(call: string): never {
  return refuseOption(
    `${call} needs a copy of the store, which a client lacks. Use startCluster, and openStore({ role: 'copy' })`,
  );
}

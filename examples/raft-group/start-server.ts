import {
  createFileSnapshotStore,
  createRaft,
  createStreamRaftTransport,
  createWalLogStore,
  formGroup,
  loadServerId,
  type StateMachine,
} from '@konsul/raft';
import {
  createConnectionPool,
  createPortListener,
  createProtocolStreamTransport,
  createRpcServer,
  defineMethod,
  type TlsCredentials,
} from '@konsul/rpc';
import { createSystemRng, type Logger, type Network, nodeDisk, systemClock } from '@konsul/runtime';

export interface ServerOptions<Result> {
  /** The DNS name of this server, and those of all servers, in the same order everywhere. */
  readonly name: string;
  readonly names: readonly string[];
  readonly directory: string;
  readonly stateMachine: StateMachine<Result>;
  readonly logger: Logger;
  /** Required on a real network. With `false`, everybody who reaches the port can take over the group. */
  readonly tls?: TlsCredentials | false;
  /** The address to listen on. Default: all of IPv4. */
  readonly host?: string;
}

const port = 8300;
const clusterId = 'jobs';
const report = defineMethod({ name: 'report' });
const system = { clock: systemClock, rng: createSystemRng(), disk: nodeDisk };

/** Runs at every start of every server. A test passes a simulated node as `machine`. */
export async function startServer<Result>(
  { name, names, directory, stateMachine, logger, tls, host = '0.0.0.0' }: ServerOptions<Result>,
  machine: typeof system & { readonly network?: Network } = system,
) {
  const { clock, rng, disk, network } = machine;
  const id = await loadServerId({ directory, disk, rng });
  const address = `${name}:${port}`;
  const identity = { datacenter: clusterId, nodeName: name };
  const ports = { identity, network, clock };
  const listener = createPortListener({ ...ports, tls, host, port, logger });
  const pool = createConnectionPool({ ...ports, tls: tls || undefined, rng });
  await listener.listen();

  const owner = { clusterId, nodeId: id, rng };
  const route = { protocol: 'raft', fromDatacenters: [clusterId] };
  const streams = createProtocolStreamTransport({ ...route, listener, pool });
  const raft = createRaft({
    id,
    address,
    stateMachine,
    logStore: createWalLogStore({ ...owner, disk, directory: `${directory}/log` }),
    snapshotStore: createFileSnapshotStore({
      clusterId,
      nodeId: id,
      disk,
      directory: `${directory}/snapshots`,
    }),
    transport: createStreamRaftTransport({ ...owner, streams, address, clock, logger }),
    clock,
    rng,
    logger,
  });
  await raft.start();

  const formation = formGroup({
    raft,
    address,
    addresses: names.map((peer) => `${peer}:${port}`),
    ask: (peer) => pool.call({ host: peer.replace(/:\d+$/, ''), port }, report, undefined),
    clock,
    logger,
  });
  const methods = [report.handle(() => formation.report())];
  listener.handle({ protocol: 'rpc' }, createRpcServer({ methods, clock, logger }).accept);

  async function stop(): Promise<void> {
    await formation.close();
    await raft.stop();
    await pool.close();
    await listener.close();
  }
  return { raft, stop };
}

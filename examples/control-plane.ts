// A small control plane: three datacenters of three servers each. Every datacenter keeps the version that it runs
// in a Raft group of its own, and takes orders from the others. Two network areas lead from each datacenter to the
// other ones. Each server needs a single port.
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { createAreaTransport } from '@konsul/area-transport';
import { attachPool, createFederationRouter, isRouterError } from '@konsul/federation-router';
import {
  createMemoryLogStore,
  createMemorySnapshotStore,
  createRaft,
  createStreamRaftTransport,
  isRaftError,
} from '@konsul/raft';
import {
  createConnectionPool,
  createPortListener,
  createProtocolStreamTransport,
  createRpcServer,
  isRpcError,
  methodError,
  type RpcHandler,
} from '@konsul/rpc';
import { createSerf, type Serf } from '@konsul/serf';

const DATACENTERS = ['berlin', 'lima', 'oslo'];
const encode = (words: string): Uint8Array => new TextEncoder().encode(words);

/** Opens the port of a server. It carries calls, Raft and gossip. */
async function openServer(datacenter: string, nodeName: string) {
  const identity = { datacenter, nodeName };
  const listener = createPortListener({ host: '127.0.0.1', port: 0, identity });
  const { host, port } = await listener.listen();
  const pool = createConnectionPool({ identity });
  const address = `${host}:${port}`;

  // The servers of a datacenter agree on its version.
  let version = 'nothing';
  const raft = createRaft<string>({
    id: nodeName,
    address,
    logStore: createMemoryLogStore(),
    snapshotStore: createMemorySnapshotStore(),
    transport: createStreamRaftTransport({
      streams: createProtocolStreamTransport({ protocol: 'raft', listener, pool }),
      nodeId: nodeName,
      address,
      clusterId: datacenter,
    }),
    stateMachine: {
      apply: (entries) =>
        entries.map(({ data }) => {
          version = new TextDecoder().decode(data);
          return `${datacenter} runs ${version}`;
        }),
      snapshot: () => ({ data: [encode(version)] }),
      restore: async (_, data) => {
        version = await text(data);
      },
    },
  });

  // Only the leader accepts a version. The others report `isNotRun`, so the router tries another server.
  const deploy: RpcHandler = async (_, wanted) => {
    try {
      return encode(await raft.propose(wanted));
    } catch (error) {
      if (!isRaftError(error, 'NOT_LEADER') && !isRaftError(error, 'DROPPED')) throw error;
      throw methodError(error.code, error.message, { isNotRun: true });
    }
  };
  const show: RpcHandler = async () => encode(await raft.read(() => version));
  const methods = new Map([
    ['deploy', deploy],
    ['show', show],
  ]);
  const calls = createRpcServer({ methods });
  listener.handle({ protocol: 'rpc' }, calls.accept);

  // Each area's gossip pool has the servers of two datacenters. The router uses these members.
  const router = createFederationRouter({ localDatacenter: datacenter, pool });
  const areas = new Map<string, Serf>();
  for (const peerDatacenter of DATACENTERS.filter((name) => name !== datacenter)) {
    const area = { datacenter, peerDatacenter };
    const transport = createAreaTransport({ area, pool, listener });
    const serf = createSerf({ name: `${nodeName}.${datacenter}`, transport });
    await serf.start();
    attachPool({
      router,
      areaId: peerDatacenter,
      pool: serf,
      toServer: ({ name, endpoint }) => ({ name, endpoint, datacenter: name.split('.')[1] ?? '' }),
    });
    areas.set(peerDatacenter, serf);
  }
  const stop = async (): Promise<void> => {
    await calls.close();
    router.stop();
    await Promise.all([...areas.values()].map((serf) => serf.stop()));
    await raft.stop();
    await pool.close();
    await listener.close();
  };
  return { datacenter, id: nodeName, address, raft, router, areas, stop };
}

type Server = Awaited<ReturnType<typeof openServer>>;

/** Starts a datacenter of three servers. */
async function startDatacenter(datacenter: string): Promise<readonly Server[]> {
  const names = ['a', 'b', 'c'];
  const servers = await Promise.all(names.map((name) => openServer(datacenter, name)));
  const voters = servers.map(({ id, address }) => ({ id, address }));
  for (const { raft } of servers) await raft.bootstrap({ voters }).then(() => raft.start());
  return servers;
}

const [berlin = [], lima = [], oslo = []] = await Promise.all(DATACENTERS.map(startDatacenter));
const everybody = [...berlin, ...lima, ...oslo];
for (const { datacenter, areas } of everybody) {
  for (const [peerDatacenter, area] of areas) {
    // One address of each side is enough to join: gossip finds the other servers.
    const sides = [datacenter, peerDatacenter];
    const seeds = everybody.filter(
      (server) => server.id === 'a' && sides.includes(server.datacenter),
    );
    await area.join(seeds.map(({ address }) => address));
  }
}

/** Sends an order from Berlin. An order that no server has begun is repeated: a leader may be missing. */
async function deploy(datacenter: string, version: string): Promise<string> {
  for (;;) {
    try {
      const answer = await berlin[0]?.router.call(datacenter, 'deploy', encode(version));
      return new TextDecoder().decode(answer);
    } catch (error) {
      if (!isRpcError(error) || error.mayHaveRun) throw error;
      await setTimeout(100);
    }
  }
}

for (const datacenter of DATACENTERS) console.log(await deploy(datacenter, 'v1'));

const leader = oslo.find(({ raft }) => raft.status().role === 'leader');
await leader?.stop();
console.log(`oslo has lost its leader, ${leader?.id}`);
console.log(await deploy('oslo', 'v2'));

const others = oslo.filter((server) => server !== leader);
await Promise.all(others.map((server) => server.stop()));
console.log('oslo has lost its other servers, too');
const refusal = await deploy('oslo', 'v3').catch((error: unknown) => error);
if (!isRouterError(refusal, 'DATACENTER_UNREACHABLE')) throw refusal;
console.log(refusal.message);

// The other datacenters keep working without the lost one. A read is always safe to repeat.
console.log(await deploy('lima', 'v3'));
const options = { isRepeatable: true };
const shown = await lima[1]?.router.call('berlin', 'show', new Uint8Array(0), options);
const version = new TextDecoder().decode(shown);
console.log(`lima asks berlin, which runs ${version}`);
if (version !== 'v1') throw new Error('berlin must have kept its version');
for (const server of [...berlin, ...lima]) await server.stop();

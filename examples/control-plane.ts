// A small control plane: three datacenters of three servers each. Every datacenter keeps the version that it runs
// in a Raft group of its own, and takes orders from the others. Two network areas lead from each datacenter to the
// other ones. Each server needs a single port.
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { isRouterError, startFederatedServer } from '@konsul/federation-router';
import {
  createMemoryLogStore,
  createMemorySnapshotStore,
  createRaft,
  createStreamRaftTransport,
  isRaftError,
} from '@konsul/raft';
import { createProtocolStreamTransport, defineMethod, isRpcError, methodError } from '@konsul/rpc';
import { z } from 'zod';

const DATACENTERS = ['berlin', 'lima', 'oslo'];
const DEPLOY = defineMethod({ name: 'deploy', request: z.string(), response: z.string() });
// A read is always safe to repeat.
const SHOW = defineMethod({ name: 'show', response: z.string(), isRepeatable: true });

/** Opens the port of a server. It carries calls, Raft and gossip. */
async function openServer(datacenter: string, nodeName: string) {
  const server = await startFederatedServer({
    datacenter,
    name: nodeName,
    bind: { host: '127.0.0.1', port: 0 },
    // The system chooses the ports, so the servers join each other below.
    peers: Object.fromEntries(DATACENTERS.map((name) => [name, []])),
    methods: [DEPLOY.handle(propose), SHOW.handle(() => raft.read(() => version))],
  });
  const { listener, pool, endpoint } = server;
  const address = `${endpoint.host}:${endpoint.port}`;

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
      snapshot: () => ({ data: [Buffer.from(version)] }),
      restore: async (_, data) => {
        version = await text(data);
      },
    },
  });

  // Only the leader accepts a version. The others report `isNotRun`, so the router tries another server.
  async function propose(wanted: string): Promise<string> {
    try {
      return await raft.propose(Buffer.from(wanted));
    } catch (error) {
      if (!isRaftError(error, 'NOT_LEADER') && !isRaftError(error, 'DROPPED')) throw error;
      throw methodError(error.code, error.message, { isNotRun: true });
    }
  }
  const stop = async (): Promise<void> => {
    await server.close();
    await raft.stop();
  };
  return { ...server, datacenter, id: nodeName, address, raft, stop };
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
async function deploy(datacenter: string, version: string): Promise<string | undefined> {
  for (;;) {
    try {
      return await berlin[0]?.call(datacenter, DEPLOY, version);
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

// The other datacenters keep working without the lost one.
console.log(await deploy('lima', 'v3'));
const version = await lima[1]?.call('berlin', SHOW, undefined);
console.log(`lima asks berlin, which runs ${version}`);
if (version !== 'v1') throw new Error('berlin must have kept its version');
for (const server of [...berlin, ...lima]) await server.stop();

import { createAreaTransport } from '@konsul/area-transport';
import { attachPool, createFederationRouter } from '@konsul/federation-router';
import { createConnectionPool, createPortListener, createRpcServer } from '@konsul/rpc';
import { createSerf } from '@konsul/serf';

const NOTHING = new Uint8Array(0);

/** A server that uses one port for calls and for gossip with the other datacenter. */
async function startServer(name: string, datacenter: string, peerDatacenter: string) {
  const identity = { datacenter, nodeName: name };
  const hello = async (): Promise<Uint8Array> => Buffer.from(`hello from ${name}`);
  const listener = createPortListener({ host: '127.0.0.1', port: 0, identity });
  const calls = createRpcServer({ methods: new Map([['hello', hello]]) });
  listener.handle({ protocol: 'rpc' }, calls.accept);
  const { port } = await listener.listen();
  const pool = createConnectionPool({ identity });

  // Gossip finds the servers and their addresses; a tag names each server's datacenter.
  const area = { datacenter, peerDatacenter };
  const serf = createSerf({
    name: `${name}.${datacenter}`,
    transport: createAreaTransport({ area, pool, listener }),
    tags: { dc: datacenter },
  });
  await serf.start();

  // The router tracks the gossip members, and calls them over the connection pool.
  const router = createFederationRouter({ localDatacenter: datacenter, pool });
  const detach = attachPool({
    router,
    areaId: 'area',
    pool: serf,
    toServer: ({ name, endpoint, tags }) => ({ name, endpoint, datacenter: tags['dc'] ?? '' }),
  });
  const stop = async (): Promise<void> => {
    detach();
    router.stop();
    await serf.stop();
    await pool.close();
    await listener.close();
  };
  return { serf, router, address: `127.0.0.1:${port}`, stop };
}

const alpha = await startServer('alpha', 'dc1', 'dc2');
const beta = await startServer('beta', 'dc2', 'dc1');
await alpha.serf.join([beta.address]);

const answer = await alpha.router.call('dc2', 'hello', NOTHING, { isRepeatable: true });
console.log(Buffer.from(answer).toString());
if (Buffer.from(answer).toString() !== 'hello from beta') throw new Error('beta must answer');

await alpha.stop();
await beta.stop();

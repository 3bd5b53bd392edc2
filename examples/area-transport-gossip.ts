import { createAreaTransport } from '@konsul/area-transport';
import { createConnectionPool, createPortListener } from '@konsul/rpc';
import { createSwim } from '@konsul/swim';

async function start(name: string, datacenter: string, peerDatacenter: string) {
  // The server's one port, and its connections to others. Calls and Raft can share both.
  const identity = { datacenter, nodeName: name };
  const listener = createPortListener({ host: '127.0.0.1', port: 0, identity });
  const endpoint = await listener.listen();
  const pool = createConnectionPool({ identity });

  // Gossip uses them in place of UDP. An area is the gossip between two datacenters.
  const transport = createAreaTransport({ area: { datacenter, peerDatacenter }, pool, listener });
  const member = createSwim({ name: `${name}.${datacenter}`, transport, bind: endpoint });
  await member.start();

  async function stop() {
    await member.stop();
    await pool.close();
    await listener.close();
  }
  return { member, port: endpoint.port, stop };
}

const oslo = await start('a', 'oslo', 'berlin');
const berlin = await start('b', 'berlin', 'oslo');

// An address begins with the name of the member that is expected there.
await oslo.member.join([`b.berlin/127.0.0.1:${berlin.port}`]);
if (oslo.member.member('b.berlin')?.state !== 'alive') throw new Error('oslo must see berlin');
console.log('oslo sees b.berlin');

await oslo.stop();
await berlin.stop();

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineMethod, startCluster } from '@konsul/cluster';

const secret = randomBytes(32).toString('hex'); // in a service: process.env.CLUSTER_SECRET
const folder = mkdtempSync(join(tmpdir(), 'shop-'));
const greet = defineMethod({ name: 'greet' });

/** Each process of a service runs this once. Without `peers`, members meet on this machine. */
async function startMember(id: string) {
  const methods = [greet.handle((user) => `${id} greets ${user}`)];
  const name = `shop ${process.pid}`;
  const cluster = await startCluster({ name, secret, methods, codec: 'typed' });
  cluster.topic('news').subscribe((text) => console.log(`${id} hears: ${text}`));

  let count = 0;
  const machine = {
    apply: () => ++count,
    snapshot: () => count,
    restore: (saved: number) => {
      count = saved;
    },
  };
  const group = await cluster.replicate({ directory: join(folder, id), expect: 3, machine });
  await cluster.ready();
  return { cluster, group, readCount: () => group.read(() => count) };
}

const [a, b, c] = await Promise.all([startMember('a'), startMember('b'), startMember('c')]);
console.log(await a.cluster.callOwner('user:42', greet, 'Ann'));
a.cluster.topic('news').publish('the shop is open');
await b.group.submit('order', { id: 'order-1' });
await c.group.submit('order', { id: 'order-1' }); // the same id, so it runs once
if ((await a.readCount()) !== 1) throw new Error('every member must count one order');

await Promise.all([a, b, c].map(({ cluster }) => cluster.close()));
rmSync(folder, { recursive: true });

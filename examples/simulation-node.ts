import { World } from '@konsul/simulation';
import { createSwim } from '@konsul/swim';

const world = new World({ seed: 7 });
const names = ['ann', 'bob', 'cat'];
const members = new Map<string, ReturnType<typeof createSwim>>();
for (const name of names) {
  // This function runs at every start of the node, and receives the node's clock, network and disk.
  world.addNode(name, async (node) => {
    const { clock, rng, address } = node;
    const bind = { host: address, port: 7946 };
    const transport = { datagrams: node.datagram(bind.port), streams: node.stream(bind.port) };
    const swim = createSwim({ name, bind, transport, clock, rng });
    members.set(name, swim);
    await swim.start();
    if (name !== 'ann') await swim.join([world.addressOf('ann')]);
  });
}
const liveOf = (name: string) => members.get(name)?.members().length;
const runUntil = async (what: string, isSo: () => boolean) => {
  if (!(await world.runUntilAsync(isSo, 60_000))) throw new Error(`never: ${what}`);
  console.log(`${what} after ${world.clock.nowMs().toFixed(0)} ms of virtual time`);
};
await runUntil('all three met', () => names.every((name) => liveOf(name) === 3));

world.crash('cat');
await runUntil('cat is missed', () => liveOf('ann') === 2 && liveOf('bob') === 2);

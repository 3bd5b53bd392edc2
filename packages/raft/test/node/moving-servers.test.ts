import { expect, it } from 'vitest';
import { named, StreamGroup } from './stream-group.js';

const ids = ['a', 'b', 'c'];

it('addressOf finds servers that have all moved and swapped their addresses', async () => {
  const group = new StreamGroup();
  const { world } = group;
  const voters = ids.map((id, index) => ({ id, address: `10.0.0.${index + 1}` }));
  let isKnown = false;
  const addressOf = (id: string) => (isKnown ? world.addressOf(id) : undefined);
  for (const id of ids) group.add(id, voters, { addressOf });
  await group.pass(1000);
  expect(group.leader()).toBeDefined();
  world.move('a');
  world.move('b', '10.0.0.1');
  world.move('c');
  for (const id of ids) world.restart(id);
  await group.pass(3000);
  expect(group.leader()).toBeUndefined();
  // The dials to the old addresses would go on for another 7 s.
  isKnown = true;
  await group.pass(2000);
  expect(group.leader()).toBeDefined();
});

it('a peer that is nowhere is not dialled, and one that answers keeps its connection', async () => {
  const group = new StreamGroup();
  const { world } = group;
  let isKnown = false;
  const addressOf = (id: string) => (isKnown ? world.addressOf(id) : null);
  for (const id of ids) group.add(id, named(...ids), { addressOf });
  await group.pass(3000);
  expect(world.network.count('stream-opened')).toBe(0);
  expect(group.takeLines('a')).toContainEqual(expect.objectContaining({ reason: 'no-address' }));
  isKnown = true;
  await group.pass(3000);
  const { leader, term } = group.raft('a').status();
  expect(leader).toBeDefined();
  isKnown = false;
  await group.pass(8000);
  expect(group.raft('a').status()).toMatchObject({ leader, term });
});

it('an addressOf that throws is logged and stops nothing', async () => {
  const group = new StreamGroup();
  const addressOf = () => {
    throw new Error('no gossip yet');
  };
  group.add('a', named(...ids), { addressOf });
  await group.pass(1000);
  expect(group.raft('a').status().isRunning).toBe(true);
  expect(group.takeLines('a')[0]).toMatchObject({ error: 'no gossip yet' });
});

it('the requests of a peer that has moved do not keep the connection to its old address', async () => {
  const group = new StreamGroup();
  for (const id of ids) group.add(id, named(...ids));
  await group.pass(1000);
  const leader = group.leader();
  const follower = ids.find((id) => id !== leader) ?? '';
  group.world.move(follower);
  group.world.restart(follower);
  await group.pass(7500);
  expect(group.raft(follower).status().leader?.id).toBe(leader);
});

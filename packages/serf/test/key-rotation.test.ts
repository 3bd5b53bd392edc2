import { World } from '@konsul/simulation';
import { Keyring } from '@konsul/swim';
import { expect, test } from 'vitest';
import { createSerf, type Serf, type SerfError } from '../src/index.js';
import { PORT } from './support/deployed-pools.js';

const OLD_KEY = new Uint8Array(16).fill(1);
const NEW_KEY = new Uint8Array(16).fill(2);
const NAMES = ['a', 'b', 'c'];

/** Three members. Those in `saving` keep their keys over a restart, and the others have no hook. */
async function encryptedPool(saving: readonly string[] = NAMES, seed = 1) {
  const world = new World({ seed, tracesNetwork: false });
  const members = new Map<string, Serf>();
  const saved = new Map<string, readonly Uint8Array[]>();
  for (const name of NAMES) {
    world.addNode(name, async (node) => {
      const onKeyringChange = async (keyring: Keyring) => void saved.set(name, keyring.list());
      const member = createSerf({
        name,
        clock: node.clock,
        rng: node.rng,
        transport: { datagrams: node.datagram(PORT), streams: node.stream(PORT) },
        seeds: [`${world.addressOf('a')}:${PORT}`],
        keyring: new Keyring(saved.get(name) ?? [OLD_KEY]),
        ...(saving.includes(name) && { onKeyringChange }),
      });
      members.set(name, member);
      await member.start();
    });
  }
  const run = (ms: number) => world.runAsync(world.clock.nowMs() + ms);
  await run(3_000);
  const sender = members.get('a') as Serf;
  const { keys } = sender;
  const errorOf = async (step: Promise<unknown>): Promise<SerfError> =>
    (await world.complete(step.catch((error: unknown) => error))) as SerfError;
  const aliveCounts = (): number[] =>
    [...members.values()].map((one) => one.members().filter((m) => m.status === 'alive').length);
  return { world, sender, keys, run, errorOf, aliveCounts };
}

test.each([1, 2, 3])('a step that a paused member misses rejects (seed %i)', async (seed) => {
  const { world, keys, run, errorOf, aliveCounts } = await encryptedPool(NAMES, seed);
  world.pause('c');
  const error = await errorOf(keys.install(NEW_KEY));
  expect(error.code).toBe('KEY_CHANGE_INCOMPLETE');
  expect(error.detail).toBe('keys.install was confirmed by 2 of 3 members; c: no answer');
  expect(error.tally).toMatchObject({ responseCount: 2, silentMembers: new Set(['c']) });
  await run(20_000);
  // The pool lists the member as failed by now, so the repeated step does not ask it.
  const repeated = await errorOf(keys.install(NEW_KEY));
  expect(repeated.detail).toMatch(/by 2 of 3 members; c: failed.*forceLeave/);
  world.resume('c');
  await run(60_000);
  for (const step of [keys.install, keys.use]) await world.complete(step(NEW_KEY));
  await world.complete(keys.remove(OLD_KEY));
  world.crash('c');
  world.restart('c');
  await run(20_000);
  expect(aliveCounts()).toEqual([3, 3, 3]);
});

test('members that have left or were removed hold up no step', async () => {
  const { world, sender, keys, run } = await encryptedPool();
  world.crash('c');
  await run(20_000);
  await world.complete(sender.forceLeave('c'));
  expect(await world.complete(keys.install(NEW_KEY))).toMatchObject({ responseCount: 2 });
});

test('the use of a key that nobody has rejects', async () => {
  const { keys, errorOf } = await encryptedPool();
  const error = await errorOf(keys.use(NEW_KEY));
  expect(error.detail).toMatch(/by 0 of 3 members; .: Requested key is not in the keyring/);
  expect(error.tally?.errorCount).toBe(3);
});

test('list resolves although a member is silent', async () => {
  const { world, keys } = await encryptedPool();
  world.pause('c');
  expect((await world.complete(keys.list())).silentMembers).toEqual(new Set(['c']));
});

test('a member that cannot save its keys refuses every change, and lists its keys', async () => {
  const { world, keys, errorOf, aliveCounts } = await encryptedPool(['a', 'b']);
  for (const step of [
    () => keys.install(NEW_KEY),
    () => keys.use(OLD_KEY),
    () => keys.remove(NEW_KEY),
  ]) {
    const { tally } = await errorOf(step());
    expect(tally?.messages.get('c')).toMatch(/a restart would undo.*onKeyringChange/);
  }
  const { keyrings } = await world.complete(keys.list());
  expect(keyrings.get('c')?.keys).toEqual([Buffer.from(OLD_KEY).toString('base64')]);
  expect(aliveCounts()).toEqual([3, 3, 3]);
});

import { expect, test } from 'vitest';
import { simulatedCluster } from '../simulated-cluster.js';
import { operatorOf } from './run-command.js';

const containing = (text) => expect.stringContaining(text);
const FILE = '/backups/app.backup';

/** A group whose backup needs several round trips. */
async function settled(settings = {}) {
  const sim = await simulatedCluster(settings).settle();
  for (let count = 0; count < 4 && settings.expect !== 0; count += 1)
    await sim.run(() => sim.leader().group.submit({ add: String(count).repeat(900_000) }));
  const { run, disk } = await operatorOf(sim);
  await sim.run(() => disk.makeDirectory('/backups'));
  const files = () => sim.run(() => disk.list('/backups'));
  const backUp = (flags = [], env = {}) => sim.run(() => run(['backup', FILE, ...flags], env));
  /** Starts a backup, and calls `act` when its first bytes are written. */
  const backUpAnd = (act, flags = [], env = {}) =>
    sim.run(() => {
      let hasActed = false;
      const open = async (...given) => {
        const file = await disk.open(...given);
        const write = file.write.bind(file);
        file.write = (position, bytes) => {
          if (!hasActed) sim.world.clock.defer(() => act(running));
          hasActed = true;
          return write(position, bytes);
        };
        return file;
      };
      const watched = new Proxy(disk, {
        get: (_, key) => (key === 'open' ? open : disk[key].bind(disk)),
      });
      const running = run(['backup', FILE, ...flags], env, { disk: watched });
      return running;
    }, 600_000);
  return { sim, files, backUp, backUpAnd };
}

test('it takes a follower, or the only member that it reaches', async () => {
  const { sim, files, backUp } = await settled();
  const followers = sim.followers();
  const from = ({ cluster }) => ({
    code: 0,
    stdout: containing(`from ${cluster.name} to ${FILE}`),
  });
  expect(await backUp()).toMatchObject(from(followers[0]));
  sim.world.partition([['operator'], followers.map(({ name }) => name)]);
  expect(await backUp()).toMatchObject(from(sim.leader()));
  expect(await files()).toEqual(['app.backup']);
});

test('it passes over a peer that cannot serve', async () => {
  const { sim, backUp } = await settled();
  const [{ name, cluster }, other] = sim.followers();
  sim.hangDisk(name);
  await sim.run(() => sim.leader().group.submit({ add: 'a' }));
  await sim.until(() => !cluster.status().isReady);
  const { code, stdout } = await backUp([], { PEERS: cluster.name });
  expect({ code, stdout }).toEqual({ code: 0, stdout: containing(`from ${other.cluster.name}`) });
});

test('it goes on at another member when the first one dies', async () => {
  const { sim, files, backUpAnd } = await settled();
  const [first, second] = sim.followers();
  const { code, stdout } = await backUpAnd(() => sim.world.crash(first.name));
  expect({ code, stdout }).toEqual({ code: 0, stdout: containing(`from ${second.cluster.name}`) });
  expect(await files()).toEqual(['app.backup']);
});

test.each([
  ['Ctrl-C', (_, running) => running.interrupt(), [], 'interrupted'],
  ['the death of the member', (sim) => sim.world.crash('n1'), [], 'has failed'],
  [
    'a silence',
    (sim) => sim.world.partition([['operator'], ['n1']]),
    ['-idle-timeout', '2'],
    'it has sent nothing for 2 s',
  ],
])('it leaves no file after %s', async (_, act, flags, text) => {
  const { sim, files, backUpAnd } = await settled({ count: 1, expect: 1 });
  const logLength = sim.log.length;
  const result = await backUpAnd((running) => act(sim, running), flags);
  expect(result).toEqual({ code: 2, stdout: '', stderr: containing(text) });
  expect(await files()).toEqual([]);
  expect(sim.log.slice(logLength)).toEqual([]);
});

test('it says why a group without a majority gives no backup', async () => {
  const { sim, files, backUp } = await settled();
  for (const name of ['n1', 'n2']) sim.world.crash(name);
  await sim.until(sim.isAgreed);
  const { code, stderr } = await backUp();
  expect(code).toBe(2);
  expect(stderr).toContain(sim.at('n3').group.status().problem);
  expect(await files()).toEqual([]);
});

test('it says that a cluster without replicate has nothing to save', async () => {
  const { backUp } = await settled({ count: 1, expect: 0 });
  expect(await backUp()).toMatchObject({
    code: 2,
    stderr: containing('has called replicate or openStore'),
  });
});

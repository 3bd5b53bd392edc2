import { expect, onTestFinished, test, vi } from 'vitest';
import { createDiskStore } from '../../src/machine/persistence.js';
import { simulateFederation } from '../../src/testing/index.js';

const CLIENT = 'dc1-client1';
const REGISTER = '/v1/agent/service/register';
const WEB = { Name: 'web', Check: { CheckID: 'beat', TTL: '10m', Status: 'passing' } };
const KEY = Buffer.alloc(32, 1).toString('base64');
const FULL = Object.assign(new Error('ENOSPC: no space'), { code: 'ENOSPC' });

async function datacenter() {
  const lines: string[] = [];
  const { world, agent, sleep, run } = await simulateFederation({
    seed: 1,
    datacenters: ['dc1'],
    clientCount: 1,
    config: () => `encrypt = "${KEY}", acl { enable_token_persistence = true }`,
    onLog: ({ name }, line) => name === CLIENT && lines.push(line),
  });
  const [client, disk] = [agent(CLIENT), world.disk(CLIENT)];
  const put = (path: string, body?: object) =>
    client.request('PUT', path, { body: JSON.stringify(body) });
  /** Kills the client, and starts it on a full disk. @returns a function that makes space. */
  async function restartFull({
    fitsLock = false,
    before = (): Promise<void> => Promise.resolve(),
  } = {}) {
    await put(REGISTER, WEB);
    await sleep(5000);
    world.crash(CLIENT, { type: 'process' });
    await before();
    const undo = disk.inject({ operation: 'grow', code: 'ENOSPC' });
    // The lock of a simulated disk needs no space.
    const lock = vi.spyOn(Object.getPrototypeOf(disk.session()), 'lock');
    if (!fitsLock) lock.mockRejectedValue(FULL);
    onTestFinished(() => lock.mockRestore());
    world.restart(CLIENT);
    await sleep(10_000);
    return () => {
      undo();
      lock.mockRestore();
    };
  }
  return { client, disk, lines, put, restartFull, sleep, run };
}

test.each([false, true])(
  'a client agent serves on a full disk, and saves again later (its lock fits: %s)',
  async (fitsLock) => {
    const { client, disk, lines, put, restartFull, sleep, run } = await datacenter();
    const conditionLines = () => lines.filter((line) => line.includes('data-directory-full'));
    await run(async () => {
      // The start would remove the first two files, and write the keys.
      const before = async () => {
        disk.writeFile('/data/services/cut.json.new', '{');
        const orphan = {
          registration: { id: 'orphan', name: 'o', serviceId: 'gone', ttlMs: 1000 },
        };
        await createDiskStore({ path: '/data', disk }).saveCheck({
          ...orphan,
          token: '',
          origin: 'api',
        });
        await disk.remove('/data/serf/local.keyring');
      };
      const makeSpace = await restartFull({ fitsLock, before });
      expect(conditionLines()).toEqual([expect.stringContaining('has no space')]);
      expect((await client.resolve('web.service.consul')).answers).toHaveLength(1);
      expect((await put('/v1/agent/check/pass/beat')).status).toBe(200);
      expect((await put(REGISTER, { Name: 'added' })).text).toContain('in force, but');
      expect((await put('/v1/agent/token/dns', { Token: 'new' })).text).toContain('in force, but');

      makeSpace();
      await sleep(3000);
      expect(conditionLines().at(-1)).toContain('a condition has ended');
      const stored = (folder: string) =>
        disk.readdir(folder).filter((name) => name.endsWith('.json'));
      expect([stored('/data/services').length, stored('/data/checks').length]).toEqual([2, 1]);
      expect(disk.readFile('/data/acl-tokens.json', 'utf8')).toContain('"new"');
      expect(disk.readFile('/data/serf/local.keyring', 'utf8')).toContain(KEY);
      await disk.remove('/data/serf/local.snapshot');
      await sleep(30_000);
      expect(disk.readFile('/data/serf/local.snapshot', 'utf8')).toContain('alive: dc1-server1');
      expect(client.exits).toEqual([]);
    });
  },
);

test('a client agent without the lock ends if another process has written its directory', async () => {
  const { client, disk, lines, restartFull, sleep, run } = await datacenter();
  await run(async () => {
    (await restartFull())();
    disk.writeFile('/data/acl-tokens.json', '{}');
    await sleep(3000);
    expect(client.exits).toMatchObject([{ exitCode: 1 }]);
    expect(lines).toContainEqual(expect.stringContaining('was changed by another process'));
  });
});

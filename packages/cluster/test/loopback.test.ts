import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dial } from '@konsul/rpc/internal';
import { systemClock } from '@konsul/runtime';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { isClusterError, silentLogger, startCluster } from '../src/index.js';
import { materialOf } from '../src/node/tls.js';
import { commands, listMachine, whoAreYou } from './simulated-cluster.js';

const [OLD, NEW] = ['o', 'n'].map((letter) => letter.repeat(32));

async function start(options = {}) {
  const methods = [whoAreYou.handle((_, call) => `encrypted: ${call.isEncrypted}`)];
  const common = { name: 'test', secret: OLD, port: 0, logger: silentLogger, methods };
  const cluster = await startCluster({ ...common, ...options });
  onTestFinished(() => cluster.close());
  return cluster;
}

async function makeDirectory() {
  const directory = await mkdtemp(join(tmpdir(), 'cluster-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

const ask = (from, to) => from.call(to.name, whoAreYou, undefined);
const portOf = (cluster) => cluster.members().find(({ name }) => name === cluster.name).port;

test('members on one machine find each other without peers, and share a state', async () => {
  const directory = await makeDirectory();
  const probe = await start();
  const port = portOf(probe);
  await probe.close();
  const clusters = await Promise.all([1, 2, 3].map(() => start({ port })));
  const machines = clusters.map(listMachine);
  const groups = await Promise.all(
    clusters.map((cluster, at) =>
      cluster.replicate({
        directory: join(directory, `${at}`),
        expect: '3',
        commands,
        machine: machines[at],
      }),
    ),
  );
  await Promise.all(clusters.map((cluster) => cluster.ready()));
  await groups[0].submit({ add: 'a' });
  expect(await groups[2].read(() => machines[2].items)).toEqual(['a']);
  await Promise.all(clusters.map((cluster) => cluster.close()));
  await expect(groups[0].submit({ add: 'b' })).rejects.toMatchObject({ code: 'CLOSED' });
});

test('members find each other behind the ports of another cluster', async () => {
  const port = portOf(await start({ name: 'other' }));
  for (let count = 0; count < 4; count += 1) await start({ name: `other ${count}`, port });
  await start({ port });
  expect((await start({ port })).members()).toHaveLength(2);
});

describe('TLS', () => {
  test('a wrong secret is refused at the start, and the error does not show it', async () => {
    const first = await start();
    const error = await start({ secret: NEW, peers: first.name }).catch((thrown) => thrown);
    expect(isClusterError(error, 'WRONG_SECRET')).toBe(true);
    expect(error.message).toContain(first.name);
    expect(error.message).not.toContain(NEW);
    expect(first.members()).toHaveLength(1);
  });

  test('a process with another secret cannot dispute the address of a member', async () => {
    const [port, otherPort] = [await freePort(), await freePort()];
    const common = { name: 'disputed', host: '127.0.0.1' };
    await start({ ...common, secret: NEW, port: otherPort, advertise: `127.0.0.1:${port}` });
    const peer = await start(common);
    const member = await start({ ...common, port, peers: [`127.0.0.1:${otherPort}`, peer.name] });
    expect(member.status()).toMatchObject({ isReady: true, problem: undefined, memberCount: 2 });
  });

  test('another name is another cluster, also with the same secret', async () => {
    const first = await start();
    const other = await start({ name: 'other', peers: first.name });
    expect([first, other].map((cluster) => cluster.members().length)).toEqual([1, 1]);
  });

  test('a member with both secrets works with those before and after the change', async () => {
    for (const secret of [OLD, NEW]) {
      const single = await start({ secret: Buffer.from(`\uFEFF${secret}\r\n`) });
      const both = await start({ secret: [NEW, OLD], peers: [single.name] });
      await expect.poll(() => single.members()).toHaveLength(2);
      expect([await ask(single, both), await ask(both, single)]).toEqual([
        'encrypted: true',
        'encrypted: true',
      ]);
    }
  });

  test('certificates of your own work, as bytes too', async () => {
    // These certificates have only a common name.
    const names = ['member'];
    const asBytes = (pems) =>
      Object.fromEntries(Object.entries(pems).map(([key, pem]) => [key, Buffer.from(pem)]));
    const first = await start({
      secret: undefined,
      tls: { ...materialOf('authority', [OLD]), names },
    });
    const second = await start({
      secret: undefined,
      tls: { ...asBytes(materialOf('authority', [OLD])), names },
      peers: first.name,
    });
    expect(await ask(second, first)).toBe('encrypted: true');
  });

  test.each([['rpc'], ['raft'], ['gossip-packet', 'test'], ['gossip-stream', 'test']])(
    '%s is refused without TLS',
    async (protocol, area = '') => {
      const cluster = await start();
      await cluster.replicate({
        directory: await makeDirectory(),
        expect: 1,
        machine: listMachine(),
      });
      if (protocol === 'raft') await cluster.ready();
      const identity = {
        datacenter: 'test',
        nodeName: 'plain',
        nodeId: '',
        capabilities: [],
        frameBytesMax: 4096,
      };
      const peer = { host: '127.0.0.1', port: portOf(cluster) };
      const dialled = dial({
        peer,
        protocol,
        area,
        identity,
        timeoutMs: 60_000,
        clock: systemClock,
      });
      await expect(dialled).rejects.toMatchObject({ refusalCode: 'TLS_REQUIRED' });
      await cluster.close();
    },
  );
});

test.each([
  [{ secret: undefined }, 'secret is missing or empty; make one with'],
  [{ secret: '' }, 'secret is missing or empty'],
  [{ secret: 'short' }, 'secret needs 32 or more random characters, and has 5'],
  [{ secret: Buffer.alloc(32, 0x99) }, 'write a random secret as hex'],
  [{ tls: {} }, 'give secret or tls, not both'],
  [
    {
      secret: undefined,
      tls: { certificatePem: 'a.pem', privateKeyPem: 'b', authorityPem: 'c', names: 'any' },
    },
    'not its path',
  ],
  [{ name: '' }, 'name must be a string of 1 to 128'],
  [{ peer: 'a' }, 'did you mean peers?'],
  [{ peers: ['http://a:1'] }, 'each entry of peers must be'],
  [{ peers: 'a' }, 'host:port, since port is 0'],
  [{ port: 'http' }, 'port must be an integer'],
  [{ host: 'example' }, 'host must be an IP address'],
  [{ advertise: '0.0.0.0' }, 'advertise must be the address of one machine'],
  [{ methods: [whoAreYou] }, 'each from handle of a method'],
])('%j is refused with its cause', async (options, text) => {
  await expect(start(options)).rejects.toMatchObject({
    code: 'INVALID_CONFIG',
    message: expect.stringContaining(text),
  });
});

test('replicate refuses a wrong machine and a foreign or damaged directory, and changes nothing', async () => {
  const directory = await makeDirectory();
  const options = { directory, expect: 1, machine: listMachine() };
  const first = await start();
  const withMachine = (changes) =>
    first.replicate({ ...options, machine: { ...listMachine(), ...changes } });
  await expect(withMachine({ async apply() {} })).rejects.toThrow(
    'machine.apply must not be async',
  );
  await expect(withMachine({ snapshot() {} })).rejects.toThrow(
    'machine.snapshot must return the state',
  );
  await expect(withMachine({ restore: (saved) => saved.rows.length })).rejects.toThrow(
    'machine.restore must take',
  );
  await (await first.replicate(options)).submit({ add: 'a' });
  await expect(first.replicate(options)).rejects.toThrow('has been called already');
  await first.close();

  await expect((await start({ name: 'other' })).replicate(options)).rejects.toThrow(
    'belongs to the cluster "test"',
  );
  const file = join(directory, 'server.json');
  const saved = await readFile(file);
  const again = await start();
  await writeFile(file, '');
  await expect(again.replicate(options)).rejects.toThrow('server.json is damaged');
  expect(again.status()).toMatchObject({
    isReady: false,
    problem: expect.stringContaining('damaged'),
  });
  await rm(file);
  await expect(again.replicate(options)).rejects.toThrow('it has a log but no server.json');
  await writeFile(file, saved);
  const machine = listMachine();
  expect(await (await again.replicate({ ...options, machine })).read(() => machine.items)).toEqual([
    'a',
  ]);
  await again.close();
});

import { createConnectionPool, createTlsCredentials, defineMethod } from '@konsul/rpc';
import { silentLogger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { freePort } from '../../../../test/support/free-port.js';
import {
  type FederatedServer,
  type FederatedServerOptions,
  startFederatedServer,
} from '../index.js';

const whoAmI = defineMethod({ name: 'whoAmI', isRepeatable: true });
const trace = defineMethod({ name: 'trace' });

/** The answer or the error's code of each datacenter. */
async function askAll(server: FederatedServer): Promise<Record<string, unknown>> {
  const results = await server.callAll(whoAmI, undefined, { timeoutMs: 2_000 });
  return Object.fromEntries(
    results.map((one) => [one.datacenter, one.status === 'rejected' ? one.reason.code : one.value]),
  );
}

test('datacenters start in any order, and calls outlast a lost server and a cut', async () => {
  const world = new World({ seed: 1 });
  const peers = {
    berlin: ['10.0.1.1:8300', '10.0.1.2:8300'],
    oslo: ['10.0.2.1:8300'],
    lima: ['10.0.3.1:8300'],
  };
  const servers = new Map<string, FederatedServer>();
  const add = (name: string, datacenter: string, host: string): void =>
    world.addNode(
      name,
      async ({ network, clock, rng }) => {
        const methods = [whoAmI.handle(() => name)];
        const options = { datacenter, name, peers, methods, network, clock, rng };
        servers.set(name, await startFederatedServer({ ...options, bind: { host, port: 8300 } }));
      },
      { address: host },
    );
  const askAt = (name: string) =>
    world.complete(askAll(servers.get(name) ?? expect.unreachable()), 60_000);
  const wait = (ms: number) => world.runAsync(world.clock.nowMs() + ms);

  add('a', 'berlin', '10.0.1.1');
  add('b', 'berlin', '10.0.1.2');
  await wait(10_000);
  expect(servers.get('a')?.router.servers('oslo', 'berlin')).toHaveLength(2);
  expect(await askAt('a')).toMatchObject({ oslo: 'NO_PATH_TO_DATACENTER' });

  add('o', 'oslo', '10.0.2.1');
  add('l', 'lima', '10.0.3.1');
  await wait(10_000);
  world.crash('a', { type: 'process' });
  expect(await askAt('o')).toEqual({ berlin: 'b', lima: 'l', oslo: 'o' });

  const heal = world.partition([['l'], ['b', 'o']]);
  expect(await askAt('o')).toEqual({ berlin: 'b', lima: 'DEADLINE_EXCEEDED', oslo: 'o' });
  await wait(120_000);
  heal();
  await wait(120_000);
  expect(await askAt('o')).toEqual({ berlin: 'b', lima: 'l', oslo: 'o' });
});

test.each(['peers', 'link'])('servers of one datacenter find each other by %s', async (way) => {
  const world = new World({ seed: 1 });
  const own = ['10.0.1.1:8300', '10.0.1.2:8300'];
  const servers: FederatedServer[] = [];
  for (const host of ['10.0.1.1', '10.0.1.2']) {
    world.addNode(
      host,
      async ({ network, clock, rng }) => {
        const name = host.replaceAll('.', '-');
        const peers = way === 'peers' ? { berlin: own } : {};
        const options = { datacenter: 'berlin', name, peers, methods: [], network, clock, rng };
        const server = await startFederatedServer({ ...options, bind: { host, port: 8300 } });
        await server.link('oslo');
        if (way === 'link') await server.link('berlin', own);
        servers.push(server);
      },
      { address: host },
    );
  }
  await world.runAsync(10_000);
  expect(servers.map(({ router }) => router.servers('oslo', 'berlin').length)).toEqual([2, 2]);
});

test('a datacenter that has left is joined again when it returns without a list', async () => {
  const world = new World({ seed: 1 });
  const servers = new Map<string, FederatedServer>();
  const add = (datacenter: string, host: string, peers: FederatedServerOptions['peers']): void =>
    world.addNode(
      datacenter,
      async ({ network, clock, rng }) => {
        const methods = [whoAmI.handle(() => datacenter)];
        const options = { datacenter, name: 'a', peers, methods, network, clock, rng };
        const bind = { host, port: 8300 };
        servers.set(datacenter, await startFederatedServer({ ...options, bind }));
      },
      { address: host },
    );
  const at = (datacenter: string) => servers.get(datacenter) ?? expect.unreachable();
  const ask = () => world.complete(askAll(at('berlin')), 60_000);
  const wait = (ms: number) => world.runAsync(world.clock.nowMs() + ms);
  add('berlin', '10.0.1.1', { oslo: ['10.0.2.1:8300'] });
  add('oslo', '10.0.2.1', { berlin: [] });

  for (let round = 0; round < 3; round += 1) {
    await wait(60_000);
    expect(await ask()).toEqual({ berlin: 'berlin', oslo: 'oslo' });
    await world.complete(at('oslo').leave(), 60_000);
    // A server that has left accepts joins until it is closed.
    await wait(30_000);
    world.crash('oslo', { type: 'process' });
    expect(await ask()).toMatchObject({ oslo: 'NO_PATH_TO_DATACENTER' });
    world.restart('oslo');
  }
});

const bind = { host: '127.0.0.1', port: 0 };

test('two datacenters call each other with TLS, a gossip key and metadata, and one leaves', async () => {
  const authority = await createAuthority('Test CA');
  const start = async (datacenter: string, peers: FederatedServerOptions['peers']) =>
    startFederatedServer({
      datacenter,
      name: 'a',
      bind,
      peers,
      methods: [
        whoAmI.handle((_, call) => call.isEncrypted && datacenter),
        trace.handle((_, call) => call.metadata),
      ],
      tls: createTlsCredentials(await authority.issue({ dnsName: `server.${datacenter}.consul` })),
      gossip: { keyring: Buffer.alloc(32, 7), profile: 'local' },
    });
  await using berlin = await start('berlin', { oslo: [] });
  await using oslo = await start('oslo', { berlin: [`127.0.0.1:${berlin.endpoint.port}`] });
  await expect.poll(() => askAll(berlin)).toEqual({ berlin: 'berlin', oslo: 'oslo' });
  const metadata = { traceparent: '00-ab' };
  expect(await berlin.call('oslo', trace, 0, { metadata })).toEqual(metadata);
  expect(await berlin.callAll(trace, 0, { metadata })).toMatchObject([
    { value: metadata },
    { value: metadata },
  ]);
  const tooLarge = { metadata: { a: 'x'.repeat(20_000) } };
  await expect(berlin.callAll(trace, 0, tooLarge)).rejects.toThrow('at most 16384 bytes');
  await oslo.leave();
  await expect.poll(() => askAll(berlin)).toMatchObject({ oslo: 'NO_PATH_TO_DATACENTER' });
});

test('with TLS, a handler sees only the datacenter that the certificate proves', async () => {
  const authority = await createAuthority('Test CA');
  const own = await authority.issue({ dnsName: 'server.hub.consul' });
  await using hub = await startFederatedServer({
    datacenter: 'hub',
    name: 'a',
    bind,
    peers: { oslo: [] },
    methods: [whoAmI.handle((_, call) => call.peer.datacenter)],
    tls: createTlsCredentials({ ...own, isDiallerVerified: false }),
    refusesUnlinked: false,
  });
  for (const [dnsName, datacenter, seen] of [
    ['server.hub.consul', 'hub', 'hub'],
    ['client.hub.consul', 'hub', 'hub'],
    ['server.oslo.consul', 'oslo', 'oslo'],
    ['web.example.test', 'hub', ''],
    ['client.oslo.consul', 'hub', ''],
    [undefined, 'hub', ''],
    [undefined, 'oslo', ''],
  ] as const) {
    const tls = createTlsCredentials(
      dnsName ? await authority.issue({ dnsName }) : { authorityPem: own.authorityPem },
    );
    await using pool = createConnectionPool({ identity: { datacenter, nodeName: 'n' }, tls });
    expect(await pool.call(hub.endpoint, whoAmI, 0), `${dnsName} as ${datacenter}`).toBe(seen);
  }
});

test('wrong options are refused, and leave the port free', async () => {
  const options = {
    datacenter: 'berlin',
    name: 'a',
    bind: { ...bind, port: await freePort() },
    peers: { oslo: [] },
    methods: [],
  };
  for (const [wrong, reason] of [
    [{ datacenter: 'eu.berlin' }, 'a name without a dot'],
    [{ bind: { host: '0.0.0.0', port: 0 } }, 'advertise must be given'],
    [{ bind: { host: 'localhost', port: 0 } }, 'bind.host must be an IP address'],
    [{ peers: { berlin: [] } }, 'other than "berlin"'],
    [{ peers: { oslo: '127.0.0.1:1' } }, 'peers.oslo must be'],
    [{ peers: { oslo: ['127.0.0.1:port'] } }, 'INVALID_ADDRESS'],
    [{ gossip: { keyRing: 'x' } }, 'gossip.keyRing'],
    [{ gossip: { keyring: 'x' } }, 'keyring must be'],
  ] as const) {
    await expect(startFederatedServer({ ...options, ...wrong } as never)).rejects.toThrow(reason);
  }
  await using server = await startFederatedServer(options);
  expect(server.endpoint).toEqual(options.bind);
});

test.each([
  { seed: 1, crash: 'process', downMs: 15_000 },
  { seed: 2, crash: 'power', downMs: 1_000 },
] as const)(
  'a server that returns under its name at a new address gets calls at once: %o',
  async ({ seed, crash, downMs }) => {
    const world = new World({ seed });
    const servers = new Map<string, FederatedServer>();
    const lines: string[] = [];
    const note = (message: string): void => void lines.push(message);
    const add = (host: string, name: string, datacenter: string): void =>
      world.addNode(
        host,
        async ({ network, clock, rng }) => {
          const peers = { berlin: ['10.0.1.1:8300'], oslo: [] };
          const methods = [whoAmI.handle(() => host)];
          const logger = name === 'a' ? { ...silentLogger, warn: note, info: note } : silentLogger;
          const options = { datacenter, name, peers, methods, network, clock, rng, logger };
          servers.set(host, await startFederatedServer({ ...options, bind: { host, port: 8300 } }));
        },
        { address: host },
      );
    const wait = (ms: number) => world.runAsync(world.clock.nowMs() + ms);
    const berlin = [...'abcde'].map((name, at) => ({ name, host: `10.0.1.${at + 1}` }));
    const ask = () => {
      const calls = berlin.map(({ host }) =>
        servers
          .get(host)
          ?.call('oslo', whoAmI, 0, { timeoutMs: 500 })
          .catch(({ code }) => code),
      );
      return world.complete(Promise.all(calls), 60_000);
    };
    for (const { host, name } of berlin) add(host, name, 'berlin');
    add('10.0.2.1', 'o', 'oslo');
    await wait(10_000);

    for (const round of [1, 2, 3]) {
      world.crash(`10.0.2.${round}`, { type: crash });
      await ask();
      await wait(downMs);
      const host = `10.0.2.${round + 1}`;
      add(host, 'o', 'oslo');
      await wait(4_000);
      expect(await ask()).toEqual(berlin.map(() => host));
      // The last return comes before gossip has accepted the one before it.
      if (round === 1) await wait(90_000);
      expect(await ask()).toEqual(berlin.map(() => host));
    }
    expect(lines).toContain('no server of a datacenter answers');
    expect(lines).toContain('calls go to the datacenter again');
  },
);

test('the pools save their keys by one hook, and a later link has the rotated key', async () => {
  const [oldKey, newKey] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
  const saved: number[] = [];
  await using berlin = await startFederatedServer({
    datacenter: 'berlin',
    name: 'a',
    bind,
    peers: { oslo: [] },
    methods: [],
    gossip: { keyring: oldKey, onKeyringChange: async ({ size }) => void saved.push(size) },
  });
  const keys = berlin.areas.get('oslo')?.keys;
  await keys?.install(newKey);
  await keys?.use(newKey);
  await keys?.remove(oldKey);
  expect(saved).toEqual([2, 2, 1]);
  await berlin.link('rome');
  const listed = await berlin.areas.get('rome')?.keys.list();
  expect(listed?.keys).toEqual(new Map([[newKey.toString('base64'), 1]]));
});

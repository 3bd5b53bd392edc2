import { defineMethod } from '@konsul/rpc';
import { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import {
  type FederatedServer,
  type FederatedServerOptions,
  startFederatedServer,
} from '../../src/index.js';

const whoAmI = defineMethod({ name: 'whoAmI' });
const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);

/** The server `second` of Oslo dies, and one named `successor` gets its address. */
async function replaceServer(seed: number, listed: readonly string[]) {
  const world = new World({ seed });
  const servers = new Map<string, FederatedServer>();
  const add = (
    host: string,
    optionsOf: () => Pick<FederatedServerOptions, 'datacenter' | 'name' | 'peers'>,
  ): void =>
    world.addNode(
      host,
      async ({ network, clock, rng }) => {
        const options = optionsOf();
        const methods = [whoAmI.handle(() => options.name)];
        const bind = { host, port: 8300 };
        servers.set(
          host,
          await startFederatedServer({ ...options, bind, methods, network, clock, rng }),
        );
      },
      { address: host },
    );
  let second = { datacenter: 'oslo', name: 'second', peers: { berlin: ['10.0.1.1:8300'] } };
  add('10.0.1.1', () => ({ datacenter: 'berlin', name: 'caller', peers: { oslo: listed } }));
  add('10.0.2.1', () => ({ datacenter: 'oslo', name: 'first', peers: { berlin: [] } }));
  add('10.0.2.2', () => second);
  await world.runForAsync(10_000);
  const caller = servers.get('10.0.1.1') ?? expect.unreachable();
  expect(caller.router.servers('oslo', 'oslo')).toHaveLength(2);
  world.crash('10.0.2.2', { type: 'process' });
  second = { datacenter: 'oslo', name: 'successor', peers: { berlin: [] } };
  world.restart('10.0.2.2');
  // Until the caller sees its connection close, a call may be lost with it.
  await world.runForAsync(100);

  /** The servers that answer within so many calls, one in 5 s. */
  async function answersOf(callCount: number): Promise<unknown[]> {
    const answers = new Set<unknown>();
    for (let count = 0; count < callCount; count += 1) {
      answers.add(
        await world.complete(
          caller.call('oslo', whoAmI, 0).catch(() => 'nobody'),
          70_000,
        ),
      );
      await world.runForAsync(5_000);
    }
    return [...answers];
  }
  return { world, answersOf };
}

test.each(SEEDS)("another server at a dead one's address gets no calls, seed %i", async (seed) => {
  const { world, answersOf } = await replaceServer(seed, ['10.0.2.1:8300']);
  expect(await answersOf(2)).toEqual(['first']);
  world.crash('10.0.2.1', { type: 'process' });
  expect(await answersOf(40)).toEqual(['nobody']);
});

test.each(SEEDS)(
  'a server with a new name at a listed address gets calls, seed %i',
  async (seed) => {
    const { world, answersOf } = await replaceServer(seed, ['10.0.2.1:8300', '10.0.2.2:8300']);
    await world.runForAsync(6_000);
    world.crash('10.0.2.1', { type: 'process' });
    expect((await answersOf(2)).at(-1)).toBe('successor');
  },
);

const OWN = { datacenter: 'oslo', name: 'a', peers: {}, methods: [] };
const LOOPBACK = { host: '127.0.0.1', port: 0 };
const PUBLIC = { host: '10.0.2.1', port: 8300 };

test.each([{ bind: PUBLIC }, { bind: LOOPBACK, advertise: PUBLIC }])(
  'a server with %j needs a choice about TLS',
  async (place) => {
    await expect(startFederatedServer({ ...OWN, ...place })).rejects.toThrow(
      /Add tls: createTlsCredentials.* tls: false/,
    );
  },
);

test('tls: false starts a server without TLS', async () => {
  await using server = await startFederatedServer({
    ...OWN,
    bind: LOOPBACK,
    advertise: PUBLIC,
    tls: false,
  });
  expect(server.pool.usesTls).toBe(false);
});

import { expect, test } from 'vitest';
import { MANAGEMENT_TOKEN } from '../../src/testing/federation-options.js';
import { AddedMachine } from '../support/added-machine.js';
import { startScenario } from './simulated-calls.js';

const ID = '11111111-2222-4333-8444-555555555555';
const SERVER = 'retry_join = ["10.1.0.1"]';
const CLIENT = 'retry_join = ["10.1.1.1"]';
const SEGMENT = 'segment = "alpha"\nretry_join = ["10.1.0.1:8303"]';
const [FIRST, SECOND] = ['10.1.2.1', '10.1.2.2'];

async function startDatacenter() {
  const { federation, dc1 } = await startScenario({
    datacenters: ['dc1'],
    clientCount: 1,
    config: ({ isServer }) => (isServer ? 'segments = [{ name = "alpha", port = 8303 }]' : ''),
  });
  const call = <Answer>(line: string, body?: object) =>
    federation.run(() => dc1.ok<Answer>(line, body));
  return {
    federation,
    call,
    original: new AddedMachine(federation, FIRST),
    clone: new AddedMachine(federation, SECOND),
    pass: (seconds: number) => federation.run(() => federation.sleep(seconds * 1000)),
    instances: () => call<readonly object[]>('GET health/service/web?passing'),
  };
}

const settings = (join: string, serviceId = 'web'): string =>
  `node_id = "${ID}"\n${join}\nservices = [{ name = "web", id = "${serviceId}", token = "${MANAGEMENT_TOKEN}" }]`;
const only = (Node: string, Address: string): object[] => [{ Node: { Node, Address } }];

test.each([
  ['through a server', 'copy', SERVER, SERVER],
  ['through a client', 'copy', SERVER, CLIENT],
  ['through the original', 'copy', SERVER, `retry_join = ["${FIRST}"]`],
  ['in another segment', 'copy', SERVER, SEGMENT],
  ['under the same name', 'web1', SERVER, CLIENT],
  ['under the same name in another segment', 'web1', SEGMENT, SERVER],
])(
  'a clone that joins %s and leaves takes nothing from the original',
  async (_, name, home, join) => {
    const { federation, original, clone, pass, call, instances } = await startDatacenter();
    await original.start('web1', settings(home));
    await pass(10);
    await call('PUT session/create', { Node: 'web1' });
    const before = await instances();
    expect(before).toMatchObject(only('web1', FIRST));
    await clone.start(name, settings(join, 'other'));
    await pass(70);
    expect(await call('GET agent/members')).not.toContainEqual(
      expect.objectContaining({ Name: 'copy' }),
    );
    const condition = clone.log.split('\n').find((line) => line.includes('node-conflict'));
    expect(condition).toContain(FIRST);
    expect(condition).toContain(SECOND);
    await federation.run(async () => clone.agent?.leave());
    await pass(10);
    expect(await instances()).toEqual(before);
    expect(await call('GET session/node/web1')).toHaveLength(1);
  },
);

test('a clone that may write services but not its node removes none of the original', async () => {
  const { original, clone, pass, call, instances } = await startDatacenter();
  await original.start('web1', settings(SERVER));
  await pass(10);
  const before = await instances();
  const { SecretID } = await call<{ SecretID: string }>('PUT acl/token', {
    ServiceIdentities: [{ ServiceName: 'web' }],
  });
  await clone.start(
    'web1',
    `${settings(CLIENT, 'other')}\nacl { tokens { agent = "${SecretID}" } }`,
  );
  await pass(30);
  expect(before).toHaveLength(1);
  expect(await instances()).toEqual(before);
});

test('one of two clones that start at once gets the node, and keeps it under a new leader', async () => {
  const { federation, original, clone, pass, instances } = await startDatacenter();
  await original.start('web1', settings(SERVER));
  await clone.start('web2', settings(CLIENT));
  await pass(20);
  const before = await instances();
  expect(before).toHaveLength(1);
  federation.world.crash('dc1-server1', { type: 'process' });
  federation.world.restart('dc1-server1');
  await pass(130);
  expect(await instances()).toEqual(before);
});

test('a machine that was briefly down gets its node back from a clone that started meanwhile', async () => {
  const { original, clone, pass, instances } = await startDatacenter();
  await original.start('web1', settings(SERVER));
  await pass(10);
  original.kill();
  await clone.start('copy', settings(SERVER));
  await pass(50);
  await original.start('web1', settings(SERVER));
  await pass(70);
  expect(await instances()).toMatchObject(only('web1', FIRST));
});

test.each([
  ['another name', 'web2', FIRST, 20],
  ['another address', 'web1', SECOND, 25],
  ['another name and address', 'web2', SECOND, 80],
])(
  'a machine that returns right after a crash with %s gets in',
  async (_, name, address, seconds) => {
    const { original, clone, pass, instances } = await startDatacenter();
    await original.start('web1', settings(SERVER));
    await pass(10);
    original.kill();
    await (address === FIRST ? original : clone).start(name, settings(SERVER));
    await pass(seconds);
    expect(await instances()).toMatchObject(only(name, address));
  },
);

import { expect, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { connectService, serveAs } from '../src/index.js';
import { CallingService } from '../src/node/calling-service.js';
import { ServiceDialer } from '../src/node/service-dialer.js';
import { FakeMesh, startBehindProxy, startGateway } from './fake-mesh.js';

/** Calls a service as `web` in dc1. @returns the text of the error. */
async function reasonFor(
  mesh: FakeMesh,
  service: string,
  datacenter: string,
  subset = '',
): Promise<string> {
  await mesh.certify('web');
  const world = mesh.world();
  const api: typeof world.api = {
    address: 'memory',
    send: async (call) =>
      call.path.includes('dc=dc9')
        ? { status: 500, index: 0, hash: '', text: 'No path to datacenter "dc9"' }
        : await mesh.agent.send(call),
  };
  const caller = new CallingService({ ...world, api }, 'web', 'dc1');
  await caller.start();
  const dialer = new ServiceDialer(caller, {
    ...{ service, subset, datacenters: [datacenter], gatewayMode: '', allowHalfOpen: false },
  });
  await dialer.start();
  const error: unknown = await dialer.connect().catch((reason: unknown) => reason);
  for (const part of [dialer, caller]) part.stop();
  return String(error);
}

test('a call that fails names the datacenter and the reason', async () => {
  const mesh = await FakeMesh.create();
  expect(await reasonFor(mesh, 'db', 'dc9')).toContain('No path to datacenter "dc9"');
  expect(await reasonFor(mesh, 'db', 'dc1')).toContain('with a proxy or serveAs is known in dc1');
});

test.each([
  [{ Redirect: { Service: 'db2' } }, 'is known in dc1 for "db2"'],
  [
    { DefaultSubset: 'v2', Subsets: { v2: { Filter: 'Service.Meta.v == 2' } } },
    'is known in dc1 for the subset "v2" of "db"',
  ],
])('a call that fails after the resolver %j names its real target', async (entry, reason) => {
  const mesh = await FakeMesh.create();
  mesh.agent.set('config/service-resolver', [{ Name: 'db', ...entry }]);
  expect(await reasonFor(mesh, 'db', 'dc1')).toContain(reason);
});

test('a subset that nothing defines leads to no instance', async () => {
  const mesh = await FakeMesh.create();
  const db = await startBehindProxy(mesh, 'db');
  mesh.list('health/connect/db', [db.port]);
  expect(await reasonFor(mesh, 'db', 'dc1', 'v9')).toContain('defines the subset "v9" of "db"');
  expect(db.callers).toHaveLength(0);
});

test('a certificate of a datacenter outside the federation is named as the cause', async () => {
  const far = await FakeMesh.create('dc2', await createAuthority('others'));
  const db = await startBehindProxy(far, 'db');
  const mesh = await FakeMesh.create();
  mesh.list('health/connect/db?dc=dc2', [db.port]);
  expect(await reasonFor(mesh, 'db', 'dc2')).toContain('Are both in one federation');
});

test('a gateway that refuses a call tells the caller why', async () => {
  const mesh = await FakeMesh.create();
  const far = await FakeMesh.create('dc2', mesh.authority);
  mesh.list('health/service/mesh-gateway?dc=dc2', [(await startGateway(far)).port]);
  expect(await reasonFor(mesh, 'db', 'dc2')).toContain('reaches no healthy instance in dc2');
  const TrustDomain = '99999999-2222-3333-4444-555555555555.consul';
  far.agent.set('agent/connect/ca/roots', { TrustDomain, Roots: [] });
  expect(await reasonFor(mesh, 'db', 'dc2')).toContain('Are both in one federation');
});

test('a wrong option is refused by its name, before anything is registered', async () => {
  const wrong = (options: object): never => options as never;
  const onConnection = (): void => undefined;
  await expect(connectService('db', wrong({ as: 'web', datacentre: 'dc2' }))).rejects.toThrow(
    'did you mean datacenter?',
  );
  await expect(connectService('db', wrong({}))).rejects.toThrow('as must name the calling service');
  await expect(serveAs('db', wrong({}))).rejects.toThrow('onConnection must be a function');
  await expect(serveAs('', { onConnection })).rejects.toThrow('service must be a non-empty string');
  await expect(serveAs('db', wrong({ onConnection, port: 'x' }))).rejects.toThrow('port must be');
});

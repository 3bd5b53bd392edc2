import { expect, onTestFinished, test, vi } from 'vitest';
import { FakeMesh, startBehindProxy, startGateway, upstreamTo } from './fake-mesh.js';

/** The series that `start` reports, as lines of name, labels and value. */
async function seriesAfter(start: (mesh: FakeMesh) => Promise<unknown>): Promise<string[]> {
  const mesh = await FakeMesh.create();
  const spies = [vi.spyOn(mesh.metrics, 'gauge'), vi.spyOn(mesh.metrics, 'increment')];
  onTestFinished(() => void vi.restoreAllMocks());
  await start(mesh);
  const calls = spies.flatMap(({ mock }) => mock.calls as unknown[][]);
  return calls.map(([name, value, labels]) => `${name}{${Object.values(labels ?? {})}} ${value}`);
}

test('an idle gateway reports zeros', async () => {
  expect(await seriesAfter(startGateway)).toEqual([
    'mesh_gateway.connections{dc1} 0',
    'mesh_gateway.refused{} 0',
    'mesh_gateway.connections_total{unknown,dc1} 0',
    'mesh_gateway.bytes_sent{unknown,dc1} 0',
    'mesh_gateway.bytes_received{unknown,dc1} 0',
  ]);
});

test('an idle proxy reports zeros for its service', async () => {
  expect((await seriesAfter((mesh) => startBehindProxy(mesh, 'db'))).sort()).toEqual([
    'connect.bytes_received{db} 0',
    'connect.bytes_sent{db} 0',
    'connect.connections{db,accepted} 0',
    'connect.connections{db,refused} 0',
    'connect.open{db} 0',
  ]);
});

test('an idle proxy reports zeros for its upstreams', async () => {
  const upstreams = [await upstreamTo('db')];
  expect(await seriesAfter((mesh) => mesh.proxy('web', { upstreams }))).toEqual([
    'connect.upstream.open{web,db} 0',
    'connect.upstream.connections{web,db,connected} 0',
    'connect.upstream.connections{web,db,failed} 0',
    'connect.upstream.bytes_sent{web,db} 0',
    'connect.upstream.bytes_received{web,db} 0',
  ]);
});

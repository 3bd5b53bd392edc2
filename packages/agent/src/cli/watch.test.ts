import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const headers = { 'x-consul-index': '7' };
const nodes = { status: 200, text: '[{"Node":"n1"}]', headers };

test('watch without a program prints the present data once', async () => {
  const host = new FakeHost({ 'GET /v1/catalog/nodes?dc=dc2': nodes });
  expect(await host.run('watch', '-type=nodes', '-datacenter=dc2')).toMatchObject({
    code: 0,
    stdout: '[\n    {\n        "Node": "n1"\n    }\n]\n',
  });
});

test('watch runs a program on each change until the program fails, and passes flags after it on', async () => {
  const changed = { status: 200, text: '[]', headers: { 'x-consul-index': '9' } };
  const host = new FakeHost({
    'GET /v1/agent/self': {},
    'GET /v1/catalog/nodes': nodes,
    'GET /v1/catalog/nodes?index=7&wait=300s': changed,
  });
  host.exitCodes = [0, 3];
  const { code, stderr } = await host.run('watch', '-type', 'nodes', '-shell=false', 'cat', '-h');
  expect([code, stderr]).toEqual([1, 'Error executing handler: exit status 3\n']);
  expect(host.programs).toEqual([
    { command: ['cat', '-h'], env: { CONSUL_INDEX: '7' }, input: '[{"Node":"n1"}]\n' },
    { command: ['cat', '-h'], env: { CONSUL_INDEX: '9' }, input: '[]\n' },
  ]);
});

test('watch names what it cannot watch, and an agent that does not answer', async () => {
  const { code, stderr } = await new FakeHost().run('watch', '-type=key');
  expect([code, stderr]).toEqual([1, expect.stringMatching(/^Must specify a single key to watch/)]);
  expect((await new FakeHost().run('watch', '-type=nodes', 'true')).stderr).toBe(
    'Error querying Konsul agent: no answer to GET /v1/agent/self\n',
  );
});

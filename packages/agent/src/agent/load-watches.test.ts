import { expect, test } from 'vitest';
import type { AgentConfig } from '../config/agent-config.js';
import { loadAgentConfig } from './load-agent-config.js';

function watchesOf(hcl: string): Promise<AgentConfig['watches']> {
  return loadAgentConfig({ isDev: true, flags: new Map(), hcl: [hcl] }).then(
    ({ watches }) => watches,
  );
}

test("watches are read in Consul's format", async () => {
  const watches = await watchesOf(`watches = [
    { type = "checks" state = "critical" handler = "notify" },
    { type = "service" service = "web" tag = "v1" passingonly = true handler_type = "HTTP"
      http_handler_config { path = "http://10.0.0.1/x" timeout = "2s" header { a = ["b"] } } }
  ]`);
  expect(watches).toEqual([
    { type: 'checks', state: 'critical', handler: 'notify' },
    {
      type: 'service',
      service: 'web',
      tags: ['v1'],
      isPassingOnly: true,
      handlerType: 'http',
      http: { url: 'http://10.0.0.1/x', timeoutMs: 2000, header: { a: ['b'] } },
    },
  ]);
});

test.each([
  ['type = "key" key = "a"', 'Must define a watch handler'],
  ['type = "key" key = "a" args = ["x"] handler = "x"', 'Only one watch handler allowed'],
  ['type = "key" args = ["x"]', 'Must specify a single key to watch'],
  ['type = "nodes" handler_type = "http"', "Requires 'path' to be set"],
  ['args = ["x"]', 'Watch type must be specified'],
])('a watch of %s is refused', async (fields, reason) => {
  await expect(watchesOf(`watches = [{ ${fields} }]`)).rejects.toThrow(`watches[0]: ${reason}`);
});

import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const SECRET = '5ec4e75e-0000-4000-8000-000000000001';

test.each([
  ['acl bootstrap -datacenter=dc2 secret.txt', 'PUT /v1/acl/bootstrap?dc=dc2', SECRET],
  [
    'acl set-agent-token -datacenter=dc1 config_file_service_registration @secret.txt',
    'PUT /v1/agent/token/config_file_service_registration?dc=dc1',
    SECRET,
  ],
  ['config list -kind=service-defaults -filter=A', 'GET /v1/config/service-defaults?filter=A', ''],
])("Consul's command line %s sends its request", async (line, request, body) => {
  const host = new FakeHost();
  host.files = { 'secret.txt': `${SECRET}\n` };
  const { requests, sent } = await host.run(...line.split(' '));
  expect(requests[0]).toBe(request);
  expect(String(sent[0]?.body ?? '')).toContain(body);
});

test('acl bootstrap does not show a secret that is given in place of a file', async () => {
  const { code, stderr, requests } = await new FakeHost().run('acl', 'bootstrap', SECRET);
  expect({ code, requests }).toEqual({ code: 1, requests: [] });
  expect(stderr).not.toContain(SECRET);
});

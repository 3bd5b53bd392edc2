import { Buffer } from 'node:buffer';
import { expect, it } from 'vitest';
import { serviceRegistrationBody } from '../../../features/data/catalog/service-body.js';
import { decodeJson } from '../../../kit/http/json-decode.js';
import { FakeHost } from '../../testing/fake-host.js';
import { registrationOf, servicesOfFiles } from './service-files.js';

it('the API accepts every field that a service file may have', async () => {
  const host = new FakeHost();
  host.files['web.hcl'] = `
    service {
      id = "web-1"
      name = "web"
      tags = ["v1"]
      port = 80
      address = "10.0.0.7"
      token = "t"
      meta { a = "b" }
      tagged_addresses { wan { address = "203.0.113.7" port = 81 } }
      weights { passing = 3 warning = 2 }
      enable_tag_override = true
      locality { region = "r" zone = "z" }
      failover { datacenter = "dc2" targets = 3 }
      check {
        id = "c"
        name = "answers"
        http = "https://localhost/health"
        header { Accept = ["text/plain"] }
        tls_skip_verify = true
        interval = "10s"
        timeout = "500ms"
        output_max_size = 100
        failures_before_critical = 3
        deregister_critical_service_after = "1h30m"
      }
      checks = [{ ttl = "30s" }]
    }`;
  const [service] = await servicesOfFiles(['web.hcl'], host);
  if (service === undefined) throw new Error('the file defines a service');
  const body = decodeJson(
    Buffer.from(JSON.stringify(registrationOf(service))),
    serviceRegistrationBody,
  );
  expect(body).toMatchObject({
    token: 't',
    service: {
      id: 'web-1',
      service: 'web',
      tags: ['v1'],
      port: 80,
      address: '10.0.0.7',
      meta: { a: 'b' },
      taggedAddresses: { wan: { address: '203.0.113.7', port: 81 } },
      weights: { passing: 3, warning: 2 },
      enableTagOverride: true,
      locality: { region: 'r', zone: 'z' },
      failover: [{ datacenter: 'dc2', instanceCount: 3 }],
    },
  });
  expect(body.checks).toEqual([
    expect.objectContaining({
      id: 'c',
      name: 'answers',
      http: 'https://localhost/health',
      header: { Accept: ['text/plain'] },
      tlsSkipVerify: true,
      intervalMs: 10_000,
      timeoutMs: 500,
      outputBytesMax: 100,
      failuresBeforeCritical: 3,
      deregisterCriticalServiceAfterMs: 5_400_000,
    }),
    expect.objectContaining({ ttlMs: 30_000 }),
  ]);
});

it.each([
  ['DC1', 0, ''],
  ['dc2', 1, 'Service "web" belongs to the datacenter of the agent, "dc1", not to "dc2"\n'],
])('a service file may name only the datacenter of the agent: %s', async (name, code, stderr) => {
  const host = new FakeHost({
    'GET /v1/agent/self': { Config: { Datacenter: 'dc1' } },
    'PUT /v1/agent/service/register': { status: 200, text: '' },
  });
  host.files['web.hcl'] = `service { name = "web" datacenter = "${name}" }`;
  expect(await host.run('services', 'register', 'web.hcl')).toMatchObject({ code, stderr });
});

function hostWithDirectory(files: Record<string, string>): FakeHost {
  const host = new FakeHost();
  for (const [name, text] of Object.entries(files)) host.files[`conf.d/${name}`] = text;
  const isDirectory = (path: string): boolean => path === 'conf.d';
  host.configHost = { ...host.configHost, isDirectory, list: () => Object.keys(files) };
  return host;
}

it('a directory stands for its files, and their ignored parts are named', async () => {
  const host = hostWithDirectory({
    'agent.hcl': 'datacenter = "dc1" check { name = "disk" ttl = "1m" }',
    'db.json': '{ "service": { "name": "db", "namespace": "shop" } }',
    'web.hcl': 'service { name = "web" }',
    'x.yml': 'service: { name: x }',
    README: 'text',
  });
  expect(await servicesOfFiles(['conf.d'], host)).toMatchObject([{ name: 'db' }, { name: 'web' }]);
  expect(host.err).toMatch(
    /x\.yml: is skipped.*\n.*agent\.hcl: checks.*\n.*namespace has no effect/,
  );
});

it('a directory without a service is refused', async () => {
  const host = hostWithDirectory({ 'agent.hcl': 'datacenter = "dc1"' });
  await expect(servicesOfFiles(['conf.d'], host)).rejects.toThrow('conf.d: defines no service');
});

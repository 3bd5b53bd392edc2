import { request as sendRequest } from 'node:http';
import { TurnQueue } from '@konsul/runtime/internal';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { plainPart } from '../../src/config/plain-fields.js';
import { serviceFields } from '../../src/config/service-fields.js';
import { plainView } from '../../src/kit/plain-views.js';
import { RequestError } from '../../src/request/request-error.js';
import { serviceWith } from '../support/definitions.js';
import { HttpHarness, parse, until } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

const done = { status: 200, body: '' };

describe('the agent in the cluster', () => {
  test('describes itself with the fields that clients need', async () => {
    expect(parse(await api.get('/v1/agent/self'))).toMatchObject({
      Config: { Datacenter: 'dc1', NodeName: 'node-1', Server: true, KonsulVersion: '1.2.3' },
      DebugConfig: { Datacenter: 'dc1' },
      Coord: { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.1 },
      Member: { Name: 'node-1', Addr: '10.0.0.1', Tags: { role: 'consul', build: '1.21.0:' } },
      Stats: { consul: { server: 'true' } },
      Meta: { rack: 'a' },
    });
  });

  test('lists members with numbers for their status', async () => {
    expect(parse(await api.get('/v1/agent/members'))).toEqual(
      [
        ['node-1', 1],
        ['node-2', 4],
      ].map(([name, status]) => ({
        Name: name,
        Addr: '10.0.0.1',
        Port: 8301,
        Tags: { role: 'consul', dc: 'dc1' },
        Status: status,
        ProtocolMin: 1,
        ProtocolMax: 5,
        ProtocolCur: 2,
        DelegateMin: 2,
        DelegateMax: 5,
        DelegateCur: 4,
      })),
    );
    expect(parse(await api.get('/v1/agent/members?filter=Status+%3D%3D+4'))).toMatchObject([
      { Name: 'node-2' },
    ]);
  });

  test('returns null for the members of a pool that it does not belong to', async () => {
    expect(await api.get('/v1/agent/members?wan=1')).toMatchObject({ body: 'null' });
    api.local.control.wanMembers = [];
    expect(await api.get('/v1/agent/members?wan=1')).toMatchObject({ body: '[]' });
    await api.get('/v1/agent/members?segment=alpha');
    await api.get('/v1/agent/members?segment=_all');
    expect(api.local.control.calls.slice(-2)).toEqual([
      { members: { isWan: false, segment: 'alpha' } },
      { members: { isWan: false } },
    ]);
  });

  test('can join, leave and reload', async () => {
    expect(await api.put('/v1/agent/join/10.0.0.2:8301')).toMatchObject(done);
    expect(await api.put('/v1/agent/join/10.0.0.3?wan=1')).toMatchObject(done);
    expect(await api.put('/v1/agent/force-leave/node-2?prune')).toMatchObject(done);
    expect(await api.put('/v1/agent/force-leave/node-3.dc2?wan=1')).toMatchObject(done);
    expect(await api.put('/v1/agent/reload')).toMatchObject(done);
    expect(await api.put('/v1/agent/leave')).toMatchObject(done);
    expect(api.local.control.calls).toEqual([
      { join: '10.0.0.2:8301', isWan: false },
      { join: '10.0.0.3', isWan: true },
      { forceLeave: { name: 'node-2', isPruned: true, isWan: false } },
      { forceLeave: { name: 'node-3.dc2', isPruned: false, isWan: true } },
      'reload',
      'leave',
    ]);
  });

  test('returns the reason if others do not see the join yet', async () => {
    api.local.control.joinNotice = 'others know the name elsewhere';
    expect(await api.put('/v1/agent/join/10.0.0.2')).toMatchObject({
      status: 200,
      body: 'others know the name elsewhere',
    });
  });

  test('returns the error of a failed join unchanged', async () => {
    const detail = '1 error occurred:\n\t* Failed to join 10.0.0.2:8301: refused\n\n';
    api.local.control.failure = new RequestError('INTERNAL', detail);
    expect(await api.put('/v1/agent/join/10.0.0.2')).toMatchObject({ status: 500, body: detail });
  });
});

describe('the services of the agent', () => {
  const body = {
    Name: 'web',
    Tags: ['v1'],
    Port: 80,
    Meta: { a: 'b' },
    Weights: { Passing: 5 },
    Check: { TTL: '10s', Status: 'passing' },
    Checks: [{ HTTP: 'http://localhost', Interval: 10_000_000_000, Args: null }],
  };

  test("are registered with the body's data, and defaults for the rest", async () => {
    expect(
      await api.put('/v1/agent/service/register?replace-existing-checks=1', body),
    ).toMatchObject(done);
    expect(api.local.services.registrations).toEqual([
      {
        service: {
          ...plainPart(serviceFields, {}),
          id: '',
          service: 'web',
          kind: '',
          tags: ['v1'],
          address: '',
          taggedAddresses: {},
          meta: { a: 'b' },
          port: 80,
          weights: { passing: 5, warning: 0 },
        },
        checks: [
          { status: 'passing', ttlMs: 10_000 },
          { http: 'http://localhost', intervalMs: 10_000 },
        ],
        token: '',
        replaceExistingChecks: true,
      },
    ]);
  });

  test('can have a check of HTTP/2 without TLS', async () => {
    const checks = [
      { H2PING: 'a:1', Interval: '1s', H2PingUseTLS: false },
      { H2PING: 'a:1', Interval: '1s' },
    ];
    await api.put('/v1/agent/service/register', { Name: 'web', Checks: checks });
    expect(api.local.services.registrations[0]?.checks).toEqual([
      { h2ping: 'a:1', intervalMs: 1000, h2pingUseTls: false },
      { h2ping: 'a:1', intervalMs: 1000 },
    ]);
  });

  test('are shown by id, without indexes', async () => {
    await api.put('/v1/agent/service/register', { Name: 'web' });
    expect(parse(await api.get('/v1/agent/services'))).toEqual({
      web: {
        ID: 'web',
        Service: 'web',
        Tags: [],
        Meta: {},
        Port: 0,
        Address: '',
        Weights: { Passing: 1, Warning: 1 },
        ...plainView(serviceFields, plainPart(serviceFields, {})),
        Datacenter: 'dc1',
      },
    });
    const filtered = await api.get('/v1/agent/services?filter=Service+%21%3D+web');
    expect(parse(filtered)).toEqual({});
  });

  test('are read and written in several turns of the event loop if there are thousands', async () => {
    const turns = new TurnQueue();
    const crowded = await new HttpHarness({ turns }).start();
    onTestFinished(() => crowded.stop());
    const ids = Array.from({ length: 3000 }, (_, at) => `web-${at}`);
    for (const id of ids) {
      const service = serviceWith({ id, service: 'web' });
      const registration = { service, checks: [], token: '', replaceExistingChecks: false };
      await crowded.local.services.registerService(registration);
      crowded.local.services.setCheck({ checkId: id, serviceId: id, status: 'passing' });
    }
    for (const path of ['services', 'checks']) {
      const before = turns.count;
      const found = parse(await crowded.get(`/v1/agent/${path}`)) as object;
      expect(Object.keys(found)).toEqual([...ids].sort());
      expect(turns.count - before).toBeGreaterThan(5);
    }
  });

  test('use the token in the body rather than that of the request', async () => {
    await api.put('/v1/agent/service/register?token=asked', { Name: 'a', Token: 'own' });
    await api.put('/v1/agent/service/register?token=asked', { Name: 'b' });
    expect(api.local.services.registrations.map(({ token }) => token)).toEqual(['own', 'asked']);
  });

  test.each([
    [{}, 'Missing service name'],
    [{ Name: 'a', Port: 70_000 }, 'Invalid Port: must be from 0 to 65535, got 70000'],
    [{ Name: 'a', Port: -1 }, 'Invalid Port: must be from 0 to 65535, got -1'],
    [
      { Name: 'a', TaggedAddresses: { wan: { Address: '10.0.0.1', Port: 65_536 } } },
      'Invalid Port: must be from 0 to 65535, got 65536',
    ],
    [{ Name: 'a', Bogus: 1 }, 'Request decode failed: json: unknown field "Bogus"'],
    [
      { Name: 'a', Check: { TTL: '1s', Status: 'fine' } },
      "Status for checks must 'passing', 'warning', 'critical'",
    ],
    [
      { Name: 'a', Connect: { SidecarService: { Connect: { SidecarService: { Port: 1 } } } } },
      'Request decode failed: SidecarService is not supported',
    ],
  ])('%j is refused', async (refused, text) => {
    expect(await api.put('/v1/agent/service/register', refused)).toMatchObject({
      status: 400,
      body: text,
    });
  });

  test('treat a check without a kind as a TTL check without a TTL', async () => {
    await api.put('/v1/agent/service/register', { Name: 'a', Check: { Name: 'c' } });
    expect(api.local.services.registrations[0]?.checks).toEqual([{ name: 'c', ttlMs: 0 }]);
  });

  test('have a hash each, by which a caller can wait for a change', async () => {
    await api.put('/v1/agent/service/register', { Name: 'web' });
    const first = await api.get('/v1/agent/service/web');
    const hash = first.headers['X-Consul-Contenthash'] ?? '';
    expect(hash).toMatch(/^[0-9a-f]{16}$/);
    expect(parse(first)).toMatchObject({ ID: 'web', ContentHash: hash });
    const waiting = api.get(`/v1/agent/service/web?hash=${hash}&wait=1m`);
    await until(() => api.local.services.listenerCount === 1);
    await api.put('/v1/agent/service/register', { Name: 'other' });
    expect(api.local.services.listenerCount).toBe(1);
    await api.put('/v1/agent/service/register', { Name: 'web', Port: 1 });
    expect(parse(await waiting)).toMatchObject({ Port: 1 });
    expect(api.local.services.listenerCount).toBe(0);
  });

  test('can be waited for until the time is over or the client is gone', async () => {
    await api.put('/v1/agent/service/register', { Name: 'web' });
    const hash = (await api.get('/v1/agent/service/web')).headers['X-Consul-Contenthash'];
    const path = `/v1/agent/service/web?hash=${hash}&wait=1m`;
    const waiting = api.get(path);
    await until(() => api.local.services.listenerCount === 1);
    api.clock.advanceBy(64_000);
    expect(await waiting).toMatchObject({ status: 200 });
    const controller = new AbortController();
    const abandoned = api.get(path, { signal: controller.signal });
    await until(() => api.local.services.listenerCount === 1);
    controller.abort();
    await expect(abandoned).rejects.toThrow();
    await until(() => api.local.services.listenerCount === 0);
  });

  test('lead to 404 if they are unknown', async () => {
    expect(await api.get('/v1/agent/service/nope')).toMatchObject({
      status: 404,
      body: 'unknown service ID: nope',
    });
    expect(await api.put('/v1/agent/service/deregister/nope')).toMatchObject({
      status: 404,
      body: 'Unknown service ID "nope". Ensure that the service ID is passed, not the service name.',
    });
  });

  test('can be deregistered even if they have the name of an endpoint', async () => {
    await api.put('/v1/agent/service/register', { Name: 'register/a b' });
    expect(await api.put('/v1/agent/service/deregister/register%2Fa%20b')).toMatchObject(done);
    expect(await api.get('/v1/agent/services')).toMatchObject({ body: '{}' });
  });

  test('need the parameter `enable` for maintenance', async () => {
    expect(await api.put('/v1/agent/maintenance')).toMatchObject({
      status: 400,
      body: 'Missing value for enable',
    });
    expect(await api.put('/v1/agent/service/maintenance/web?enable=perhaps')).toMatchObject({
      status: 400,
      body: 'Invalid value for enable: "perhaps"',
    });
    expect(await api.put('/v1/agent/maintenance?enable=true&reason=disk')).toMatchObject(done);
    expect(await api.put('/v1/agent/service/maintenance/web?enable=false')).toMatchObject(done);
    expect(api.local.services.maintenance).toEqual([
      { id: '', request: { isEnabled: true, reason: 'disk', token: '' } },
      { id: 'web', request: { isEnabled: false, reason: '', token: '' } },
    ]);
  });
});

describe('the checks of the agent', () => {
  test('are registered with everything that a body may contain', async () => {
    const body = {
      ID: 'c',
      Name: 'check',
      Notes: 'n',
      ServiceID: 'web',
      HTTP: 'https://localhost/health',
      Method: 'POST',
      Header: { 'X-A': ['1', '2'] },
      Body: 'b',
      TLSSkipVerify: true,
      DisableRedirects: true,
      Interval: '10s',
      Timeout: '250ms',
      Status: 'warning',
      SuccessBeforePassing: 2,
      FailuresBeforeCritical: 3,
      DeregisterCriticalServiceAfter: '90m',
      OutputMaxSize: 100,
    };
    expect(await api.put('/v1/agent/check/register', body)).toMatchObject(done);
    expect(api.local.services.checkRegistrations).toEqual([
      {
        token: '',
        check: {
          id: 'c',
          name: 'check',
          notes: 'n',
          serviceId: 'web',
          http: 'https://localhost/health',
          method: 'POST',
          header: { 'X-A': ['1', '2'] },
          body: 'b',
          tlsSkipVerify: true,
          disableRedirects: true,
          intervalMs: 10_000,
          timeoutMs: 250,
          status: 'warning',
          successBeforePassing: 2,
          failuresBeforeCritical: 3,
          deregisterCriticalServiceAfterMs: 5_400_000,
          outputBytesMax: 100,
        },
      },
    ]);
  });

  test('accept older and newer names of fields', async () => {
    const bodies = [
      { Name: 'a', ScriptArgs: ['true'], Interval: '5s' },
      { name: 'a', args: ['true'], interval: 5e9 },
      { NAME: 'a', script_args: ['true'], Interval: '5000ms' },
    ];
    for (const body of bodies) await api.put('/v1/agent/check/register', body);
    const [first, ...others] = api.local.services.checkRegistrations;
    expect(first?.check).toEqual({ name: 'a', args: ['true'], intervalMs: 5000 });
    for (const other of others) expect(other).toEqual(first);
  });

  test('refuse an unknown status', async () => {
    const body = { Name: 'a', TTL: '10s', Status: 'fine' };
    expect(await api.put('/v1/agent/check/register', body)).toMatchObject({
      status: 400,
      body: 'Bad check status',
    });
  });

  test('are reported by three routes, or with a body', async () => {
    await api.put('/v1/agent/check/register', { Name: 'a', TTL: '10s' });
    const now = async (): Promise<unknown> =>
      (parse(await api.get('/v1/agent/checks')) as Record<string, unknown>)['a'];
    for (const [verb, status] of [
      ['pass', 'passing'],
      ['warn', 'warning'],
      ['fail', 'critical'],
    ]) {
      expect(await api.put(`/v1/agent/check/${verb}/a?note=so+it+is`)).toMatchObject(done);
      expect(await now()).toMatchObject({ Status: status, Output: 'so it is' });
    }
    const update = { Status: 'passing', Output: 'fine' };
    expect(await api.put('/v1/agent/check/update/a', update)).toMatchObject(done);
    expect(await now()).toMatchObject({
      Status: 'passing',
      Output: 'fine',
      Definition: {},
      CreateIndex: 0,
      ModifyIndex: 0,
    });
    expect(await api.put('/v1/agent/check/update/a', { Status: 'bad' })).toMatchObject({
      status: 400,
      body: "Invalid check status: 'bad'",
    });
    expect(await api.put('/v1/agent/check/pass/nope')).toMatchObject({
      status: 400,
      body: 'CheckID "nope" does not have associated TTL',
    });
    expect(await api.put('/v1/agent/check/deregister/a')).toMatchObject(done);
    expect(await api.get('/v1/agent/checks')).toMatchObject({ body: '{}' });
  });
});

describe("the health of the agent's services", () => {
  beforeEach(async () => {
    await api.put('/v1/agent/service/register', { ID: 'web-1', Name: 'web' });
    await api.put('/v1/agent/service/register', { ID: 'web-2', Name: 'web' });
  });

  test.each([
    ['passing', 200],
    ['warning', 429],
    ['critical', 503],
  ] as const)('is shown for a service that is %s with the code %i', async (status, code) => {
    api.local.services.setCheck({ checkId: 'c', serviceId: 'web-1', status });
    const answer = await api.get('/v1/agent/health/service/id/web-1');
    expect(answer.status).toBe(code);
    expect(parse(answer)).toMatchObject({
      AggregatedStatus: status,
      Service: { ID: 'web-1' },
      Checks: [{ CheckID: 'c' }],
    });
    expect(answer.headers['X-Consul-Reason']).toBe(code === 200 ? undefined : status);
    expect(await api.get('/v1/agent/health/service/id/web-1?format=text')).toMatchObject({
      status: code,
      body: status,
    });
    const byName = await api.get('/v1/agent/health/service/name/web');
    expect(byName.status).toBe(code);
    expect(parse(byName)).toMatchObject([
      { AggregatedStatus: status },
      { AggregatedStatus: 'passing' },
    ]);
  });

  test('includes the checks of the node', async () => {
    api.local.services.setCheck({ checkId: 'disk', status: 'critical' });
    expect(await api.get('/v1/agent/health/service/id/web-2')).toMatchObject({ status: 503 });
  });

  test('does not read the checks of other services', async () => {
    const all = vi.spyOn(api.local.services, 'checks');
    expect(await api.get('/v1/agent/health/service/id/web-1')).toMatchObject({ status: 200 });
    expect(await api.get('/v1/agent/health/service/name/web')).toMatchObject({ status: 200 });
    expect(all).not.toHaveBeenCalled();
  });

  test('shows maintenance as the worst status', async () => {
    await api.put('/v1/agent/service/maintenance/web-1?enable=true');
    const answer = await api.get('/v1/agent/health/service/id/web-1?format=text');
    expect(answer).toMatchObject({ status: 503, body: 'maintenance' });
    const headers = { Accept: 'text/plain' };
    expect(await api.get('/v1/agent/health/service/name/web', { headers })).toMatchObject({
      status: 503,
      body: 'maintenance',
    });
  });

  test('is critical with code 404 for an unknown service', async () => {
    const answer = await api.get('/v1/agent/health/service/id/nope');
    expect(answer).toMatchObject({
      status: 404,
      body: '{"AggregatedStatus":"critical","Service":null,"Checks":null}',
    });
    expect(answer.headers['X-Consul-Reason']).toBe('ServiceId nope not found');
    const byName = await api.get('/v1/agent/health/service/name/n%0aope');
    expect(byName.status).toBe(404);
    expect(byName.headers['X-Consul-Reason']).toBe('ServiceName n?ope Not Found');
    expect(await api.get('/v1/agent/health/service/name/%c3%a9')).toMatchObject({
      status: 404,
      body: '[]',
    });
  });
});

describe("the agent's measurements and log", () => {
  test('are returned as JSON, and as Prometheus text only if that is on', async () => {
    expect(parse(await api.get('/v1/agent/metrics'))).toEqual({
      Timestamp: '1970-01-01 00:00:00 +0000 UTC',
      Gauges: [],
      Points: [],
      Counters: [],
      Samples: [],
    });
    const off = {
      status: 200,
      headers: { 'X-Consul-Reason': expect.stringContaining('not enabled') },
      body: '',
    };
    expect(await api.get('/v1/agent/metrics?format=prometheus')).toMatchObject(off);
    const Accept = 'application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5';
    expect(await api.get('/v1/agent/metrics', { headers: { Accept } })).toMatchObject(off);
    const browser = { headers: { Accept: 'text/plain, */*' } };
    expect(await api.get('/v1/agent/metrics', browser)).toMatchObject({ status: 200 });
  });

  test('include version and host', async () => {
    expect(parse(await api.get('/v1/agent/version'))).toHaveProperty('HumanVersion');
    expect(parse(await api.get('/v1/agent/host'))).toMatchObject({ Host: {}, Memory: {} });
  });

  test('can be followed with a monitor: first the last lines, then each new line from its level on', async () => {
    const { logs } = api.local.control;
    const say = (level: 'debug' | 'warn', text: string): void =>
      logs.push({ level, text, json: () => JSON.stringify({ text }) });
    say('warn', 'before');
    say('debug', 'unheard');
    let heard = '';
    const outgoing = sendRequest(
      { ...api.endpoint, path: '/v1/agent/monitor?loglevel=warn', agent: false },
      (incoming) => incoming.on('data', (chunk) => (heard += chunk)).on('error', () => undefined),
    );
    outgoing.on('error', () => undefined).end();
    await until(() => heard !== '');
    say('warn', 'after');
    await until(() => heard.includes('after'));
    expect(heard).toBe('before\nafter\n');
    outgoing.destroy();
    await until(() => !logs.hasListeners);
  });

  test('reach a monitor up to the newest line, although they fill its socket', async () => {
    const { logs } = api.local.control;
    const texts = Array.from({ length: 500 }, (_, at) => `${'x'.repeat(200)} ${at}`);
    for (const text of texts) logs.push({ level: 'error', text, json: () => '' });
    let heard = '';
    const outgoing = sendRequest(
      { ...api.endpoint, path: '/v1/agent/monitor?loglevel=error', agent: false },
      (incoming) => incoming.on('data', (chunk) => (heard += chunk)).on('error', () => undefined),
    );
    outgoing.on('error', () => undefined).end();
    await until(() => heard.endsWith(' 499\n'));
    expect(heard).toBe(`${texts.join('\n')}\n`);
    outgoing.destroy();
    await until(() => !logs.hasListeners);
  });

  test('refuse an unknown log level', async () => {
    expect(await api.get('/v1/agent/monitor?loglevel=x')).toMatchObject({
      status: 400,
      body: 'Unknown log level: x',
    });
  });

  test('end a monitor when the agent stops', async () => {
    const own = await new HttpHarness().start();
    own.local.control.logs.push({ level: 'error', text: 'line', json: () => '{"a":1}' });
    const listening = own.get('/v1/agent/monitor?logjson');
    await until(() => own.local.control.logs.hasListeners);
    await own.stop();
    expect((await listening).body).toBe('{"a":1}\n');
  });
});

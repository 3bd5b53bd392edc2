import { describe, expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

type Answers = ConstructorParameters<typeof FakeHost>[0];

const empty = { status: 200, text: '' };

describe('maint', () => {
  const answers: Answers = {
    'PUT /v1/agent/maintenance?enable=true&reason=disk': empty,
    'PUT /v1/agent/maintenance?enable=false': empty,
    'PUT /v1/agent/service/maintenance/web/1?enable=true': empty,
    'PUT /v1/agent/service/maintenance/far?address=10.7.0.1&enable=false': empty,
    'PUT /v1/agent/service/maintenance/nope?enable=false': { status: 404, text: 'Unknown service' },
    'GET /v1/agent/checks': {
      'service:web': { Notes: 'not this one' },
      _node_maintenance: { Node: 'n1', Notes: 'disk' },
      '_service_maintenance:web': { ServiceID: 'web', Notes: 'new release' },
    },
  };

  test.each<[string[], number, string, string]>([
    [['-enable', '-reason=disk'], 0, 'Node maintenance is now enabled\n', ''],
    [['-disable'], 0, 'Node maintenance is now disabled\n', ''],
    [['-enable', '-service=web/1'], 0, 'Service maintenance is now enabled for "web/1"\n', ''],
    [
      ['-disable', '-service=far', '-address=10.7.0.1'],
      0,
      'Service maintenance is now disabled for "far"\n',
      '',
    ],
    [
      ['-disable', '-service=nope'],
      1,
      '',
      'Error disabling service maintenance: Unexpected response code: 404 (Unknown service)\n',
    ],
    [
      [],
      0,
      'Node:\n  Name:   n1\n  Reason: disk\n\nService:\n  ID:     web\n  Reason: new release\n\n',
      '',
    ],
  ])('%j', async (argv, code, stdout, stderr) => {
    expect(await new FakeHost(answers).run('maint', ...argv)).toMatchObject({
      code,
      stdout,
      stderr,
    });
  });

  test.each([
    [['-enable', '-disable'], /^Only one of -enable or -disable may be provided/],
    [['-disable', '-reason=x'], /^Reason may only be provided with -enable/],
    [['-enable', '-address=10.7.0.1'], /^-address needs -service/],
    [['-service=web'], /^Service requires either -enable or -disable/],
  ])('%j is refused', async (argv, reason) => {
    const result = await new FakeHost(answers).run('maint', ...argv);
    expect(result.code).toBe(1);
    expect(result.stderr).toMatch(reason);
    expect(result.requests).toEqual([]);
  });
});

describe('rtt', () => {
  const at = (first: number): object => ({
    Vec: [first, 0, 0, 0, 0, 0, 0, 0],
    Error: 1,
    Adjustment: 0,
    Height: 0.001,
  });
  const answers: Answers = {
    'GET /v1/agent/self': { Config: { NodeName: 'a', Datacenter: 'dc1' } },
    'GET /v1/coordinate/nodes': [
      { Node: 'a', Segment: '', Coord: at(9) },
      { Node: 'a', Segment: 'alpha', Coord: at(0) },
      { Node: 'B', Segment: 'alpha', Coord: at(0.01) },
      { Node: 'c', Segment: 'beta', Coord: at(0) },
    ],
    'GET /v1/coordinate/datacenters': [
      { Datacenter: 'dc1', AreaID: 'wan', Coordinates: [{ Node: 'a', Coord: at(0) }] },
      { Datacenter: 'dc2', AreaID: 'wan', Coordinates: [{ Node: 'b.x', Coord: at(0.1) }] },
      { Datacenter: 'dc3', AreaID: 'area-1', Coordinates: [{ Node: 'c', Coord: at(0) }] },
    ],
  };

  test.each<[string[], number, string]>([
    [['b'], 0, 'Estimated b <-> a rtt: 12.000 ms (using LAN coordinates)\n'],
    [['a', 'b'], 0, 'Estimated a <-> b rtt: 12.000 ms (using LAN coordinates)\n'],
    [
      ['-wan', 'b.x.dc2'],
      0,
      'Estimated b.x.dc2 <-> a.dc1 rtt: 102.000 ms (using WAN coordinates)\n',
    ],
    [['a', 'z'], 1, 'Could not find a coordinate for node "z"\n'],
    [['b', 'c'], 1, 'Could not find a coordinate for node "b"\n'],
    [['-wan', 'a.dc1', 'c.dc3'], 1, 'Could not find a coordinate for node "c.dc3"\n'],
  ])('%j', async (argv, code, output) => {
    const result = await new FakeHost(answers).run('rtt', ...argv);
    expect([result.code, result.stdout + result.stderr]).toEqual([code, output]);
  });

  test('a WAN server is named with its datacenter', async () => {
    const result = await new FakeHost(answers).run('rtt', '-wan', 'a', 'b.dc2');
    expect(result.stderr).toMatch(/^Node names must be specified as <node name>\.<datacenter>/);
  });
});

describe('services', () => {
  const answers: Answers = {
    'PUT /v1/agent/service/register': empty,
    'PUT /v1/agent/service/deregister/web': empty,
    'PUT /v1/agent/service/deregister/db-1': empty,
  };

  test('-address names an instance without an agent', async () => {
    const host = new FakeHost({ 'PUT /v1/agent/service/deregister/web?address=10.7.0.1': empty });
    expect(await host.run('services', 'deregister', '-id=web', '-address=10.7.0.1')).toMatchObject({
      code: 0,
      stdout: 'Deregistered service: web\n',
    });
  });

  test('services of a file are registered and deregistered one after another', async () => {
    const files = {
      'two.json': '{"services": [{"name": "web", "port": 80}, {"id": "db-1", "name": "db"}]}',
    };
    const host = new FakeHost(answers);
    host.files = { ...files };
    const { stdout, sent } = await host.run('services', 'register', 'two.json');
    expect(stdout).toBe('Registered service: web\nRegistered service: db\n');
    expect(sent.map(({ body }) => JSON.parse(String(body)))).toEqual([
      { Name: 'web', Port: 80 },
      { ID: 'db-1', Name: 'db' },
    ]);
    const other = new FakeHost(answers);
    other.files = { ...files };
    expect((await other.run('services', 'deregister', 'two.json')).stdout).toBe(
      'Deregistered service: web\nDeregistered service: db-1\n',
    );
  });

  test('a single service can be described by flags', async () => {
    const host = new FakeHost(answers);
    const argv = ['-name=web', '-port=80', '-tag=a', '-tag=b', '-meta=k=v=w'];
    const addresses = ['-tagged-address=wan=203.0.113.7:81', '-tagged-address=lan=[::1]:82'];
    const { sent } = await host.run('services', 'register', ...argv, ...addresses);
    expect(JSON.parse(String(sent[0]?.body))).toEqual({
      Name: 'web',
      Port: 80,
      Tags: ['a', 'b'],
      Meta: { k: 'v=w' },
      TaggedAddresses: {
        wan: { Address: '203.0.113.7', Port: 81 },
        lan: { Address: '::1', Port: 82 },
      },
    });
  });

  test.each([
    [['register'], /^Service registration requires at least one argument or flags\./],
    [['register', '-port=3'], /^-port describes a service: give its -name, too/],
    [['register', '-tag=v1', 'web.json'], /^-tag describes a service: give its -name, too/],
    [['register', '-name=web', 'web.json'], /files or -name, not both/],
    [['register', '-name=web', '-port=http'], /^-port must be a port/],
    [['register', 'empty.json'], /^empty\.json: defines no service/],
    [['register', 'wrong.json'], /^wrong\.json: service\[0\]\.port/],
    [['deregister'], /^Service deregistration requires at least one argument or -id\./],
  ])('%j is refused, and nothing is sent', async (argv, reason) => {
    const host = new FakeHost(answers);
    host.files['empty.json'] = '{}';
    host.files['wrong.json'] = '{"service": {"name": "web", "port": "http"}}';
    const result = await host.run('services', ...argv);
    expect([result.code, result.requests]).toEqual([1, []]);
    expect(result.stderr).toMatch(reason);
  });
});

describe('operator usage instances', () => {
  const usage = (nodes: number): object => ({
    Nodes: nodes,
    Services: 3,
    ServiceInstances: 6,
    ConnectServiceInstances: { 'connect-proxy': 2 },
    BillableServiceInstances: 4,
  });
  const answers: Answers = {
    'GET /v1/operator/usage': { Usage: { dc1: usage(2) } },
    'GET /v1/operator/usage?global=true': { Usage: { dc1: usage(2), dc2: usage(5) } },
  };

  test('shows the number of instances', async () => {
    const { stdout } = await new FakeHost(answers).run('operator', 'usage', 'instances');
    expect(stdout).toBe(
      [
        'Billable Service Instances Total: 4',
        'dc1 Billable Service Instances: 4',
        '',
        'Billable Services',
        'Services      Service instances',
        '3             4',
        '',
        '',
        'Nodes',
        'Datacenter      Count',
        'dc1             2',
        '',
        'Total           2',
        '',
        '',
        'Connect Services',
        'Type               Service instances',
        'connect-proxy      2',
        '',
      ].join('\n'),
    );
  });

  test('shows all datacenters with a total', async () => {
    const argv = ['operator', 'usage', 'instances', '-all-datacenters', '-billable'];
    const { stdout } = await new FakeHost(answers).run(...argv);
    expect(stdout).toMatch(/^Billable Service Instances Total: 8\n/);
    expect(stdout).toMatch(/\nTotal +6 +8\n/);
    expect(stdout).toMatch(/\nTotal +7\n/);
  });
});

import { seededRng } from '@konsul/runtime';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { queryExecute } from '../../src/features/data/queries/endpoints.js';
import type { ExecuteRequest } from '../../src/features/data/queries/messages.js';
import { QueryRunner } from '../../src/features/data/queries/server/query-runner.js';
import {
  createSessionCommand,
  endSessionsCommand,
} from '../../src/features/data/sessions/commands.js';
import { GradualReturn } from '../../src/features/data/summary/gradual-return.js';
import { entryOf } from '../../src/store/command-set.js';
import { createCatalogBackend } from '../../src/surfaces/dns/catalog-backend.js';
import { type HttpAnswer, HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
  const { clock, requester } = api;
  const runner = new QueryRunner({
    datacenter: 'dc1',
    state: () => requester.holderOf('dc1').state,
    datacenters: () => ['dc1', 'dc3', 'dc2'],
    mayLearn: () => true,
    returns: new GradualReturn(0),
    clock,
    rng: seededRng(1),
    logger: { debug() {}, info() {}, warn() {}, error() {} },
  });
  runner.connect(requester);
  requester.served.set(queryExecute.name, (request: ExecuteRequest, token: string) =>
    runner.run(request, { token }),
  );
});

afterEach(() => api.stop());

type Fields = Readonly<Record<string, unknown>>;

async function create(query: Fields): Promise<string> {
  const answer = await api.send('POST', '/v1/query', { body: JSON.stringify(query) });
  expect(answer.status, answer.body).toBe(200);
  return (parse(answer) as { ID: string }).ID;
}

const refusal = async (query: Fields): Promise<Pick<HttpAnswer, 'status' | 'body'>> => {
  const { status, body } = await api.send('POST', '/v1/query', { body: JSON.stringify(query) });
  return { status, body };
};

/** Registers an instance on its own node. */
async function register(node: string, service: Fields, place: Fields = {}): Promise<void> {
  const { Status = 'passing', Datacenter = 'dc1', NodeMeta = {} } = place;
  const body = {
    Datacenter,
    Node: node,
    Address: `10.0.0.${node.length}`,
    NodeMeta,
    Service: { Service: 'web', Port: 80, ...service },
    Check: { CheckID: 'c', Status, ServiceID: 'web' },
  };
  expect(await api.put('/v1/catalog/register', body)).toMatchObject({ status: 200 });
}

interface Execution {
  readonly Datacenter: string;
  readonly Failovers: number;
  readonly Nodes: readonly { readonly Node: { readonly Node: string } }[];
}

async function execute(name: string): Promise<Execution> {
  const answer = await api.get(`/v1/query/${name}`);
  expect(answer.status, answer.body).toBe(200);
  return parse(answer) as Execution;
}

async function nodesOf(name: string): Promise<readonly string[]> {
  return (await execute(`${name}/execute`)).Nodes.map(({ Node }) => Node.Node).sort();
}

const web = { Service: 'web' };

describe('a prepared query', () => {
  test('is created, read, replaced and deleted', async () => {
    const id = await create({ name: 'q', service: web, dns: { ttl: '10s' } });
    const shown = {
      ID: id,
      Name: 'q',
      Session: '',
      Token: '',
      Template: { Type: '', Regexp: '', RemoveEmptyTags: false },
      Service: {
        Service: 'web',
        Failover: { NearestN: 0, Datacenters: null },
        OnlyPassing: false,
        IgnoreCheckIDs: null,
        Near: '',
        Tags: null,
        NodeMeta: null,
        ServiceMeta: null,
        Connect: false,
        Peer: '',
        SamenessGroup: '',
      },
      DNS: { TTL: '10s' },
      CreateIndex: 1,
      ModifyIndex: 1,
    };
    expect(parse(await api.get('/v1/query'))).toEqual([shown]);
    // A query can be sent back as it was read, with a change.
    const changed = { ...shown, Name: 'r' };
    expect(await api.put(`/v1/query/${id}`, changed)).toMatchObject({ status: 200, body: '' });
    expect(parse(await api.get(`/v1/query/${id}`))).toMatchObject([{ Name: 'r', ModifyIndex: 2 }]);
    expect(await api.send('DELETE', `/v1/query/${id}`)).toMatchObject({ status: 200, body: '' });
    const missing = { status: 404, body: 'Query not found' };
    expect(await api.get(`/v1/query/${id}`)).toMatchObject(missing);
    expect(await api.get('/v1/query/r/execute')).toMatchObject(missing);
    expect(await api.get('/v1/query/r/explain')).toMatchObject(missing);
    expect(await api.send('DELETE', `/v1/query/${id}`)).toMatchObject({
      status: 500,
      body: `Cannot modify non-existent prepared query: '${id}'`,
    });
    expect((await api.get('/v1/query/r')).body).toContain('UUID must be 36 characters');
  });

  const template = { Type: 'name_prefix_match' };
  test.each([
    [{ Name: 'q' }, 'Invalid prepared query: Must provide a Service name to query'],
    [{ Service: web }, 'Invalid prepared query: Must be bound to a session'],
    [
      { Name: 'q', Service: { ...web, Failover: { NearestN: -1 } } },
      "Invalid prepared query: Bad NearestN '-1', must be >= 0",
    ],
    [
      { Name: 'q', Service: web, DNS: { TTL: 'x' } },
      'Invalid prepared query: Bad DNS TTL \'x\': time: invalid duration "x"',
    ],
    [{ Name: 'q', Service: web, Session: 's' }, 'invalid session "s"'],
    [{ Name: 'TAKEN', Service: web }, "name 'TAKEN' aliases an existing query name"],
    [
      { Name: 'q', Service: web, Template: { Type: 'x' } },
      "Invalid prepared query: Bad Template.Type 'x'",
    ],
    [
      { Service: { Service: `\${name}` }, Template: template },
      `Invalid prepared query: Bad format '\${name}' in Service.Service: unknown "\${name}"`,
    ],
    [
      { Service: { ...web, NodeMeta: { rack: `r\${match(1)` } }, Template: template },
      `Invalid prepared query: Bad format 'r\${match(1)' in Service.NodeMeta[rack]: "\${" at character 2 is not closed by "}"`,
    ],
    [
      { Service: web, Template: { ...template, Regexp: '(a)\\1' } },
      'Invalid prepared query: Bad Regexp: unsupported escape \\1',
    ],
  ])('%j is refused', async (query, body) => {
    await create({ Name: 'taken', Service: web });
    expect(await refusal(query)).toEqual({ status: 500, body });
  });

  test('is executed again if the caller would accept a cached answer, and the answer says so', async () => {
    await register('a', {});
    await create({ Name: 'q', Service: { Service: 'web' } });
    const run = (query: string): Promise<HttpAnswer> => api.get(`/v1/query/q/execute${query}`);
    expect((await run('?cached')).headers).toMatchObject({ 'X-Cache': 'MISS' });
    expect((await run('')).headers).not.toHaveProperty('X-Cache');
  });

  test('is deleted with its session', async () => {
    await register('n', {});
    const holder = api.requester.holderOf('dc1');
    const apply = (entry: Uint8Array): unknown => holder.apply(entry, holder.appliedIndex + 1);
    const none = { nodeChecks: [], serviceChecks: [], olderChecks: [], lockDelayNs: 0 };
    const session = { id: 's', name: '', node: 'n', isDeletingKeys: false, ttl: '', ...none };
    apply(entryOf(createSessionCommand, session));
    await create({ Session: 's', Service: web });
    apply(entryOf(endSessionsCommand, { ids: ['s'] }));
    expect(parse(await api.get('/v1/query'))).toEqual([]);
  });
});

describe('running a query', () => {
  test('returns instances by health, tags and metadata', async () => {
    await register('a', { Tags: ['V1', 'old'], Meta: { x: '1' } }, { NodeMeta: { rack: '1' } });
    await register('bb', { Tags: ['v1'] }, { Status: 'warning' });
    await register('ccc', { Tags: ['v1'] }, { Status: 'critical' });
    const proxy = { Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'web' } };
    await register('dddd', { ...proxy, Service: 'web-proxy', ID: 'web' });
    const queries: readonly (readonly [Fields, readonly string[]])[] = [
      [{}, ['a', 'bb']],
      [{ OnlyPassing: true }, ['a']],
      [{ IgnoreCheckIDs: ['c'] }, ['a', 'bb', 'ccc']],
      [{ Tags: ['v1', '!OLD'] }, ['bb']],
      [{ NodeMeta: { rack: '1' } }, ['a']],
      [{ ServiceMeta: { x: '1' } }, ['a']],
      [{ ServiceMeta: { x: '2' } }, []],
      [{ Connect: true }, ['dddd']],
    ];
    for (const [at, [service, nodes]] of queries.entries()) {
      await create({ Name: `q${at}`, Service: { ...web, ...service } });
      expect(await nodesOf(`q${at}`), JSON.stringify(service)).toEqual(nodes);
    }
    expect((await execute('q0/execute?limit=1')).Nodes).toHaveLength(1);
    expect((await execute('q0/execute?connect')).Nodes).toMatchObject([{ Node: { Node: 'dddd' } }]);
  });

  test('sorts by distance if the query or the caller asks for it', async () => {
    for (const node of ['a', 'bb', 'node-1', 'dddd']) await register(node, {});
    for (const [node, distance] of [
      ['a', 3],
      ['bb', 1],
      ['dddd', 2],
      ['node-1', 0],
    ] as const) {
      const Vec = [distance, 0, 0, 0, 0, 0, 0, 0];
      await api.put('/v1/coordinate/update', { Node: node, Coord: { Vec, Height: 0.001 } });
    }
    await create({ Name: 'q', Service: { ...web, Near: '_agent' } });
    const order = async (query: string, headers = {}): Promise<string> => {
      const answer = parse(await api.get(`/v1/query/q/execute${query}`, { headers })) as Execution;
      return answer.Nodes.map(({ Node }) => Node.Node).join(' ');
    };
    expect(await order('')).toBe('node-1 bb dddd a');
    // Although the sort is by distance from `a`, the agent's own node comes first. It is moved to
    // the front whenever it is among the ten nearest.
    expect(await order('?near=a')).toBe('node-1 dddd bb a');
    expect(await order('?near=_ip', { 'X-Forwarded-For': '10.0.0.1, 1.1.1.1' })).toBe(
      'node-1 dddd bb a',
    );
  });

  test('asks other datacenters only if this one has no result, the nearest first', async () => {
    await register('far', {}, { Datacenter: 'dc2' });
    const failover = { NearestN: 1, Datacenters: ['dc9', 'dc2', 'DC2', 'dc1'] };
    await create({ Name: 'q', Service: { ...web, Failover: failover } });
    await create({
      Name: 't',
      Service: { ...web, Failover: { Targets: [{ Datacenter: 'dc2' }] } },
    });
    await create({ Name: 'none', Service: { Service: 'db', Failover: { Datacenters: ['dc2'] } } });
    // Query `q` counts two failovers: it first tries dc3, the nearest datacenter, which cannot be
    // reached, and then dc2.
    const found = { Datacenter: 'dc2', Nodes: [{ Node: { Node: 'far' } }] };
    expect(await execute('q/execute')).toMatchObject({ ...found, Failovers: 2 });
    expect(await execute('t/execute')).toMatchObject({ ...found, Failovers: 1 });
    expect(await execute('none/execute')).toMatchObject({
      Datacenter: 'dc1',
      Failovers: 1,
      Nodes: [],
    });
    await register('near', {});
    expect(await execute('q/execute')).toMatchObject({ Datacenter: 'dc1', Failovers: 0 });
  });

  test('fills the parts of the name into a template', async () => {
    await register('a', { Service: 'geo', ID: 'web', Tags: ['blue'] });
    const Template = {
      Type: 'name_prefix_match',
      Regexp: '^geo-(.*?)-([^-]*)$',
      RemoveEmptyTags: true,
    };
    const id = await create({
      Name: 'geo-',
      Template,
      Service: { Service: 'geo', Tags: [`\${match(1)}`, `\${match(2)}`, `\${match(9)}`] },
    });
    await create({
      Template,
      Service: { Service: `all\${name.prefix}-\${name.suffix}-$\${x}-$$-$$\${name.full}` },
    });
    expect(await nodesOf('geo-blue-')).toEqual(['a']);
    expect(await nodesOf('geo-red-')).toEqual([]);
    const explained = parse(await api.get('/v1/query/other/explain'));
    expect(explained).toMatchObject({
      Query: { Service: { Service: `all-other-\${x}-$-$other` } },
    });
    expect(await api.get(`/v1/query/${id}/execute`)).toMatchObject({
      status: 500,
      body: 'prepared query templates can only be resolved up by name, not by ID',
    });
  });

  test('by DNS keeps its order and TTL; a query without a name does not exist there', async () => {
    await register('a', {});
    await create({ Name: 'q', Service: web, DNS: { TTL: '7s' } });
    const backend = createCatalogBackend({
      requester: api.requester,
      clock: api.clock,
      datacenter: 'dc1',
      nodeName: 'node-1',
      segment: '',
      translatesWanAddresses: false,
      allowStale: true,
      maxStaleMs: 0,
      onlyPassing: false,
      token: () => '',
    });
    const ask = (query: string): Promise<unknown> =>
      backend.preparedQuery({ query, datacenter: undefined, clientAddress: '127.0.0.1' });
    expect(await ask('q')).toMatchObject({
      type: 'found',
      value: { service: 'web', ttlMs: 7000, instances: [{ port: 80, node: { node: 'a' } }] },
    });
    expect(await ask('none')).toEqual({ type: 'missing' });
  });
});

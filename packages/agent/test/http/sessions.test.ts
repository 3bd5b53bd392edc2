import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { sessionRenew } from '../../src/features/data/sessions/endpoints.js';
import { type HttpAnswer, HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
  const serfHealth = { CheckID: 'serfHealth', Name: 'Serf', Status: 'passing' };
  const disk = { CheckID: 'disk', Name: 'Disk', Status: 'passing' };
  const node = { Node: 'node-1', Address: '10.0.0.1', Checks: [serfHealth, disk] };
  await api.put('/v1/catalog/register', node);
});

afterEach(() => api.stop());

async function create(body?: unknown): Promise<string> {
  const answer = await api.put('/v1/session/create', body);
  expect(answer).toMatchObject({ status: 200 });
  return (parse(answer) as { ID: string }).ID;
}

const info = async (id: string): Promise<unknown> => parse(await api.get(`/v1/session/info/${id}`));
const said = ({ status, body }: HttpAnswer): unknown => [status, body];

describe('a session', () => {
  test('without a body belongs to the node of the agent that got the request', async () => {
    const id = await create();
    expect(id).toMatch(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
    const session = {
      ID: id,
      Name: '',
      Node: 'node-1',
      LockDelay: 15_000_000_000,
      Behavior: 'release',
      TTL: '',
      NodeChecks: ['serfHealth'],
      ServiceChecks: null,
      CreateIndex: 2,
      ModifyIndex: 2,
    };
    expect(await info(id)).toStrictEqual([session]);
    expect(parse(await api.get('/v1/session/list'))).toStrictEqual([session]);
    expect(parse(await api.get('/v1/session/node/NODE-1'))).toStrictEqual([session]);
    expect(parse(await api.get('/v1/session/node/other'))).toEqual([]);
  });

  test('keeps the fields of its body, in any letter case', async () => {
    const id = await create({
      name: 'db',
      ttl: '90s',
      Behavior: 'delete',
      lock_delay: '1500ms',
      NodeChecks: [],
      ServiceChecks: [{ ID: 'disk' }],
    });
    expect(await info(id.toUpperCase())).toMatchObject([
      {
        Name: 'db',
        TTL: '90s',
        Behavior: 'delete',
        LockDelay: 1_500_000_000,
        NodeChecks: [],
        ServiceChecks: [{ ID: 'disk', Namespace: '' }],
      },
    ]);
  });

  test.each([
    [{ LockDelay: 5 }, 5e9],
    [{ LockDelay: 0 }, 0],
    [{ LockDelay: 2e9 }, 2e9],
    [{ LockDelay: '0s' }, 0],
    [{ LockDelay: null }, 15e9],
  ])('reads small numbers of a lock delay as seconds: %j', async (body, delayNs) => {
    expect(await info(await create(body))).toMatchObject([{ LockDelay: delayNs }]);
  });

  test('of an older client shows its checks in the field that this client reads', async () => {
    expect(await info(await create({ Checks: ['disk'] }))).toMatchObject([
      { Checks: ['disk'], NodeChecks: ['serfHealth'] },
    ]);
  });

  test.each([
    [{ Checks: ['disk'] }, 'ends'],
    [{ Checks: null }, 'ends'],
    [{ ServiceChecks: [{ ID: 'disk' }] }, 'ends'],
    [{ Checks: [] }, 'stays'],
    [{ NodeChecks: [] }, 'stays'],
    [{ NodeChecks: ['disk'] }, 'stays'],
  ])('with %j %s when its machine fails', async (body, fate) => {
    const id = await create(body);
    const Check = { CheckID: 'serfHealth', Name: 'Serf', Status: 'critical' };
    await api.put('/v1/catalog/register', { Node: 'node-1', Address: '10.0.0.1', Check });
    expect(await info(id)).toHaveLength(fate === 'ends' ? 0 : 1);
  });

  test('on an external node needs the gossip check only if it names it', async () => {
    const Check = { CheckID: 'c', Name: 'c', Status: 'passing' };
    await api.put('/v1/catalog/register', { Node: 'ext', Address: '10.0.0.9', Check });
    const body = { Node: 'ext', Checks: ['c'] };
    const id = await create(body);
    expect(await info(id)).toMatchObject([body]);
    for (const named of [{ NodeChecks: ['serfHealth'] }, { Checks: ['c', 'serfHealth'] }]) {
      expect((await api.put('/v1/session/create', { ...body, ...named })).status).toBe(500);
    }
    await api.put('/v1/catalog/deregister', { Node: 'ext', CheckID: 'c' });
    expect(await info(id)).toEqual([]);
  });

  test('is created in spite of unknown fields, which a header names', async () => {
    const answer = await api.put('/v1/session/create', { Name: 'a', dc: 'dc1', 'é\n': 1 });
    expect(answer.headers['X-Konsul-No-Effect']).toBe('unknown fields: dc, %C3%A9%0A');
    expect(await info((parse(answer) as { ID: string }).ID)).toMatchObject([{ Name: 'a' }]);
  });

  test('can depend on a check with the status "unknown", which is stored as a warning', async () => {
    const Check = { CheckID: 'disk', Name: 'Disk', Status: 'unknown' };
    await api.put('/v1/catalog/register', { Node: 'node-1', Address: '10.0.0.1', Check });
    expect(parse(await api.get('/v1/health/state/warning'))).toMatchObject([{ CheckID: 'disk' }]);
    expect(await info(await create({ NodeChecks: ['disk'] }))).toHaveLength(1);
  });

  test.each([
    [{ Node: 'none' }, 500, 'Missing node registration'],
    [{ NodeChecks: ['ram'] }, 500, "Missing check 'ram' registration"],
    [{ Behavior: 'nope' }, 500, "Invalid Behavior setting 'nope'"],
    [{ TTL: 'soon' }, 500, `Session TTL 'soon' invalid: time: invalid duration "soon"`],
    [{ TTL: '25h' }, 500, "Invalid Session TTL '90000000000000', must be between [0s=24h0m0s]"],
    [{ LockDelay: 'soon' }, 400, 'Request decode failed: time: invalid duration "soon"'],
  ])('is refused with the reason: %j', async (body, status, text) => {
    expect(said(await api.put('/v1/session/create', body))).toEqual([status, text]);
  });

  test('can be ended several times', async () => {
    const id = await create();
    expect(said(await api.put(`/v1/session/destroy/${id}`))).toEqual([200, 'true']);
    expect(said(await api.put(`/v1/session/destroy/${id}`))).toEqual([200, 'true']);
    expect(await info(id)).toEqual([]);
  });

  test.each([
    ['web', 'UUID must be 36 characters, got 3'],
    ['x'.repeat(36), 'invalid UUID'],
  ])('cannot be ended by the invalid id "%s"', async (id, reason) => {
    const text = `failed session lookup: index error: ${reason}`;
    expect(said(await api.put(`/v1/session/destroy/${id}`))).toEqual([500, text]);
  });

  test('is renewed by the leader, and leads to 404 after its end', async () => {
    const asked: unknown[] = [];
    api.requester.served.set(sessionRenew.name, (request) => {
      asked.push(request);
      return [];
    });
    expect(said(await api.put('/v1/session/renew/x'))).toEqual([404, "Session id 'x' not found"]);
    expect(asked).toEqual([{ name: 'x' }]);
  });

  test.each([
    ['PUT', 'destroy', 'Missing session'],
    ['PUT', 'renew', 'Missing session'],
    ['GET', 'info', 'Missing session'],
    ['GET', 'node', 'Missing node name'],
  ])('%s %s needs a name', async (method, path, text) => {
    expect(said(await api.send(method, `/v1/session/${path}/`))).toEqual([400, text]);
  });
});

describe('a lock', () => {
  test('has one holder at a time', async () => {
    const [one, two] = [await create(), await create()];
    const put = async (query: string): Promise<unknown> =>
      said(await api.put(`/v1/kv/lock?${query}`, 'x'));
    expect(await put(`acquire=${one}&flags=3304740253564472344`)).toEqual([200, 'true']);
    expect(await put(`acquire=${two}`)).toEqual([200, 'false']);
    expect((await api.get('/v1/kv/lock')).body).toContain(
      `"LockIndex":1,"Key":"lock","Flags":3304740253564472344,"Value":"eA==","Session":"${one}"`,
    );
    expect(await put(`release=${two}`)).toEqual([200, 'false']);
    expect(await put(`release=${one}`)).toEqual([200, 'true']);
    expect((await api.get('/v1/kv/lock')).body).not.toContain('Session');
    expect(await put('acquire=none')).toEqual([500, 'invalid session "none"']);
  });

  test('cannot be taken for some time after its session ended', async () => {
    const [one, two] = [await create(), await create()];
    await api.put(`/v1/kv/lock?acquire=${one}`);
    await api.put(`/v1/session/destroy/${one}`);
    expect(said(await api.put(`/v1/kv/lock?acquire=${two}`))).toEqual([200, 'false']);
    expect(said(await api.put('/v1/kv/lock', 'still writable'))).toEqual([200, 'true']);
  });
});

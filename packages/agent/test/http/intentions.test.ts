import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { encodeCommand } from '../support/commands.js';
import { HttpHarness, parse } from './http-harness.js';

const BASE = '/v1/connect/intentions';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

async function say(source: string, destination: string, Action: string): Promise<void> {
  const path = `${BASE}/exact?source=${source}&destination=${destination}`;
  expect(await api.put(path, { Action })).toMatchObject({ status: 200, body: 'true' });
}

async function isAllowed(source: string, destination: string): Promise<boolean> {
  const answer = await api.get(`${BASE}/check?source=${source}&destination=${destination}`);
  return (parse(answer) as { Allowed: boolean }).Allowed;
}

describe('intentions', () => {
  test('of equal precedence are listed by source, then by destination', async () => {
    await say('web', 'cache', 'allow');
    await say('api', 'db', 'allow');
    await say('api', 'cache', 'allow');
    expect(parse(await api.get(BASE))).toMatchObject([
      { SourceName: 'api', DestinationName: 'cache' },
      { SourceName: 'api', DestinationName: 'db' },
      { SourceName: 'web', DestinationName: 'cache' },
    ]);
  });

  test('are decided by the most specific one, and listed in that order', async () => {
    expect(await isAllowed('web', 'db')).toBe(true);
    await say('*', '*', 'deny');
    await say('web', '*', 'allow');
    await say('*', 'db', 'deny');
    await say('web', 'db', 'allow');
    expect(await isAllowed('web', 'db')).toBe(true);
    expect(await isAllowed('api', 'db')).toBe(false);
    expect(await isAllowed('web', 'cache')).toBe(true);
    expect(await isAllowed('api', 'cache')).toBe(false);
    const all = parse(await api.get(BASE)) as { Precedence: number }[];
    expect(all.map(({ Precedence }) => Precedence)).toEqual([9, 8, 6, 5]);
    const match = parse(await api.get(`${BASE}/match?by=source&name=web&name=api`));
    expect(match).toMatchObject({
      web: [{ Precedence: 9 }, { Precedence: 8 }, { Precedence: 6 }, { Precedence: 5 }],
      api: [{ Precedence: 8 }, { Precedence: 5 }],
    });
  });

  test('can be filtered', async () => {
    await say('web', 'db', 'allow');
    await say('api', 'db', 'deny');
    const filtered = (expression: string): ReturnType<typeof api.get> =>
      api.get(`${BASE}?filter=${encodeURIComponent(expression)}`);
    expect(parse(await filtered('Action == deny'))).toMatchObject([{ SourceName: 'api' }]);
    expect(parse(await filtered('Action == deny and SourceName == web'))).toEqual([]);
    expect(await filtered('Bogus == 1')).toMatchObject({ status: 400 });
  });

  test('are read, replaced and deleted by source and destination', async () => {
    const path = `${BASE}/exact?source=web&destination=default/db`;
    expect(await api.get(path)).toMatchObject({ status: 404, body: 'Intention not found' });
    await say('web', 'db', 'allow');
    await say('web', 'db', 'deny');
    expect(parse(await api.get(path))).toMatchObject({
      SourceNS: 'default',
      SourceName: 'web',
      DestinationName: 'db',
      SourceType: 'consul',
      Action: 'deny',
      Precedence: 9,
    });
    for (let turn = 0; turn < 2; turn += 1) {
      expect(await api.send('DELETE', path)).toMatchObject({ status: 200, body: 'true' });
    }
    expect(parse(await api.get(BASE))).toEqual([]);
    expect((await api.get('/v1/config/service-intentions/db')).status).toBe(404);
  });

  test('have ids if they were created by POST', async () => {
    const definition = { SourceName: 'web', DestinationName: 'db', Action: 'allow' };
    const { ID } = parse(await api.send('POST', BASE, { body: JSON.stringify(definition) })) as {
      ID: string;
    };
    const again = await api.send('POST', BASE, { body: JSON.stringify(definition) });
    expect(again).toMatchObject({ status: 500, body: expect.stringContaining('duplicate') });
    expect(parse(await api.get(`${BASE}/${ID}`))).toMatchObject({ ID, SourceName: 'web' });
    expect((await api.put(`${BASE}/${ID}`, { Action: 'deny' })).status).toBe(200);
    expect(await isAllowed('web', 'db')).toBe(false);
    expect((await api.send('DELETE', `${BASE}/${ID}`)).status).toBe(200);
    expect((await api.get(`${BASE}/${ID}`)).status).toBe(404);
  });

  test('can move to another source by their id, and are removed at the former source', async () => {
    const post = async (SourceName: string, Action: string): Promise<string> => {
      const body = JSON.stringify({ SourceName, DestinationName: 'db', Action });
      return (parse(await api.send('POST', BASE, { body })) as { ID: string }).ID;
    };
    await say('*', 'db', 'deny');
    const id = await post('api', 'deny');
    const moved = { SourceName: 'other', DestinationName: 'db', Action: 'allow' };
    expect(await api.put(`${BASE}/${id}`, moved)).toMatchObject({ status: 200 });
    expect(await isAllowed('other', 'db')).toBe(true);
    expect(await isAllowed('api', 'db')).toBe(false);
    expect((await api.get(`${BASE}/exact?source=api&destination=db`)).status).toBe(404);
    expect(parse(await api.get(`${BASE}/${id}`))).toMatchObject({ ID: id, SourceName: 'other' });

    const refused = await api.put(`${BASE}/${id}`, { ...moved, DestinationName: 'cache' });
    expect(refused).toMatchObject({
      status: 400,
      body: 'Cannot modify DestinationName for an intention once it exists: it is "db", got "cache"',
    });
    await post('api', 'deny');
    const taken = await api.put(`${BASE}/${id}`, { ...moved, SourceName: 'api' });
    expect(taken).toMatchObject({ status: 500, body: 'duplicate intention found: api => db' });
    expect(await isAllowed('api', 'db')).toBe(false);
    expect(await isAllowed('other', 'db')).toBe(true);
  });

  test('that are created at the same time are all kept, one for each pair of services', async () => {
    const post = (SourceName: string, Action: string): ReturnType<typeof api.send> =>
      api.send('POST', BASE, {
        body: JSON.stringify({ SourceName, DestinationName: 'db', Action }),
      });
    const sources = ['a', 'b', 'c', 'a'];
    const answers = await Promise.all(sources.map((source) => post(source, 'allow')));
    expect(answers.map(({ status }) => status).sort()).toEqual([200, 200, 200, 500]);
    expect(parse(await api.get(BASE))).toHaveLength(3);
  });

  test('can be changed by their id beside a source with an unknown field of an older release', async () => {
    const old = { Name: 'old', Permissions: [{ Action: 'allow', HTTP: { PathPrefx: '/' } }] };
    const id = '66666666-6666-4666-8666-666666666666';
    const entry = {
      kind: 'service-intentions',
      name: 'db',
      content: { Sources: [old, { Name: 'web', Action: 'allow', LegacyID: id }] },
    };
    const written = { type: 'config-set', entry, isConditional: false, expectedIndex: 0 } as const;
    api.requester.holderOf('dc1').apply(encodeCommand(written), 1);
    expect((await api.put(`${BASE}/${id}`, { Action: 'deny' })).status).toBe(200);
    expect(await isAllowed('web', 'db')).toBe(false);
    const body = JSON.stringify({ SourceName: 'api', DestinationName: 'db', Action: 'deny' });
    expect((await api.send('POST', BASE, { body })).status).toBe(200);
    expect((await api.send('DELETE', `${BASE}/${id}`)).status).toBe(200);
    const shown = await api.get('/v1/config/service-intentions/db', { isUntyped: true });
    const { Sources } = parse(shown) as { Sources: object[] };
    expect(Sources).toMatchObject([{ Name: 'api' }, old]);
    const changed = { Kind: entry.kind, Name: 'db', Sources: [{ ...old, Description: 'x' }] };
    expect(await api.put('/v1/config', changed)).toMatchObject({
      body: expect.stringContaining('PathPrefx'),
    });
  });

  test('can be read only by a valid id', async () => {
    for (const method of ['GET', 'PUT', 'DELETE']) {
      expect(await api.send(method, `${BASE}/hello`)).toMatchObject({
        status: 400,
        body: 'failed intention lookup: index error: UUID must be 36 characters, got 5',
      });
    }
  });

  test('are also visible as config entries, and the reverse', async () => {
    await say('web', 'db', 'allow');
    expect(parse(await api.get('/v1/config/service-intentions/db'))).toMatchObject({
      Kind: 'service-intentions',
      Name: 'db',
      Sources: [{ Name: 'web', Action: 'allow', Precedence: 9, Type: 'consul' }],
    });
    const entry = {
      kind: 'service-intentions',
      name: 'db',
      sources: [{ name: 'api', action: 'deny' }],
    };
    expect(await api.put('/v1/config', entry)).toMatchObject({ status: 200, body: 'true' });
    expect(await isAllowed('api', 'db')).toBe(false);
    expect(parse(await api.get(BASE))).toHaveLength(1);
  });

  test.each([
    ['exact?destination=db', "required query parameter 'source' not set"],
    ['exact?source=web', "required query parameter 'destination' not set"],
    ['match?name=web', "required query parameter 'by' not set"],
    ['match?by=source', "required query parameter 'name' not set"],
    ['check?source=other/web&destination=db', 'namespaces are not supported'],
  ])('%s is refused', async (path, body) => {
    expect(await api.get(`${BASE}/${path}`)).toMatchObject({
      status: 400,
      body: expect.stringContaining(body),
    });
  });

  test('need a valid action and complete names', async () => {
    const path = `${BASE}/exact?source=web&destination=db`;
    expect(await api.put(path, { Action: 'maybe' })).toMatchObject({
      status: 400,
      body: `Action must be set to 'allow' or 'deny', got "maybe"`,
    });
    const partial = `${BASE}/exact?source=web*&destination=db`;
    expect((await api.put(partial, { Action: 'allow' })).status).toBe(400);
  });
});

describe('the caller of a service', () => {
  const uri = 'spiffe://11111111-2222.consul/ns/default/dc/dc1/svc/web';

  async function authorize(Target: string, ClientCertURI: string): Promise<unknown> {
    const body = JSON.stringify({ Target, ClientCertURI, ClientCertSerial: '0e' });
    const answer = await api.send('POST', '/v1/agent/connect/authorize', { body });
    return answer.status === 200 ? parse(answer) : answer.body;
  }

  test('is judged by the service name in its certificate', async () => {
    expect(await authorize('db', uri)).toEqual({
      Authorized: true,
      Reason: 'ACLs disabled, access is allowed by default',
    });
    await say('web', 'db', 'deny');
    expect(await authorize('db', uri)).toEqual({
      Authorized: false,
      Reason: 'Matched intention: DENY default/web => default/db (ID: , Precedence: 9)',
    });
  });

  test.each([
    ['', uri, 'Target service must be specified'],
    ['db', 'https://a', 'ClientCertURI not a valid Connect identifier'],
    ['db', 'spiffe://a.consul/agent/server/dc/dc1', 'ClientCertURI not a valid Service identifier'],
  ])('is refused for %j and %j', async (target, given, text) => {
    expect(await authorize(target, given)).toBe(text);
  });

  test('is judged by default_intention_policy if no intention applies', async () => {
    const closed = new HttpHarness({ config: { connect: { defaultIntentionPolicy: 'deny' } } });
    await closed.start();
    const answer = await closed.get(`${BASE}/check?source=web&destination=db`);
    expect(parse(answer)).toEqual({ Allowed: false });
    await closed.stop();
  });
});

test('intentions for single HTTP requests must have the action allow or deny', async () => {
  const path = '/v1/connect/intentions/exact?source=web&destination=db';
  const http = { PathPrefix: '/admin' };
  const refused = await api.put(path, { Permissions: [{ Action: 'denny', HTTP: http }] });
  expect(refused).toMatchObject({
    status: 400,
    body: `Permissions[0].Action must be set to 'allow' or 'deny', got "denny"`,
  });
  expect((await api.put(path, { Permissions: [{ action: 'deny', http }] })).status).toBe(200);
  expect(parse(await api.get(path))).toMatchObject({
    Permissions: [{ Action: 'deny', HTTP: http }],
  });
});

describe('an intention with ?cas', () => {
  const path = `${BASE}/exact?source=web&destination=db`;
  const index = async (): Promise<number> =>
    (parse(await api.get(path)) as { ModifyIndex: number }).ModifyIndex;
  const put = async (cas: number, Action: string): Promise<string> =>
    (await api.put(`${path}&cas=${cas}`, { Action })).body;
  const remove = async (cas: number): Promise<string> =>
    (await api.send('DELETE', `${path}&cas=${cas}`)).body;

  test('of 0 is created by one of two callers, beside the intentions of other sources', async () => {
    await say('api', 'db', 'deny');
    const [allow, deny] = await Promise.all([put(0, 'allow'), put(0, 'deny')]);
    expect([allow, deny].sort()).toEqual(['false', 'true']);
    expect(await isAllowed('web', 'db')).toBe(allow === 'true');
    expect(await isAllowed('api', 'db')).toBe(false);
  });

  test('is changed and deleted only if nobody has changed it since it was read', async () => {
    await say('web', 'db', 'allow');
    const outdated = await index();
    await say('web', 'db', 'deny');
    expect([await put(outdated, 'allow'), await remove(outdated)]).toEqual(['false', 'false']);
    expect(await isAllowed('web', 'db')).toBe(false);
    expect(await put(await index(), 'allow')).toBe('true');
    expect(await isAllowed('web', 'db')).toBe(true);
    const last = await index();
    expect(await remove(last)).toBe('true');
    expect([await put(last, 'deny'), await remove(0)]).toEqual(['false', 'true']);
    expect(parse(await api.get(BASE))).toEqual([]);
  });

  test('is read under every spelling of the destination that a write accepts', async () => {
    await say('web', 'DB', 'deny');
    expect(await put(await index(), 'allow')).toBe('true');
  });

  test('that is no number is refused', async () => {
    expect((await api.put(`${path}&cas=x`, { Action: 'deny' })).status).toBe(400);
  });
});

function writeSources(...Sources: readonly object[]): ReturnType<typeof api.put> {
  return api.put('/v1/config', { Kind: 'service-intentions', Name: 'db', Sources });
}

test.each([{ Peer: 'b' }, { Partition: 'b' }, { Namespace: 'b' }, { SamenessGroup: 'b' }])(
  'a source with %j is stored, and is not the local service of its name',
  async (place) => {
    const foreign = { Name: 'web', Action: 'allow', ...place };
    const local = { Name: 'api', Action: 'allow', Namespace: 'default', Partition: 'default' };
    const written = await writeSources(foreign, local, { Name: '*', Action: 'deny' });
    expect([await isAllowed('web', 'db'), await isAllowed('api', 'db')]).toEqual([false, true]);
    expect(JSON.stringify(written.headers)).toContain('match no caller');
    const ClientCertURI = 'spiffe://11111111-2222.consul/ns/default/dc/dc1/svc/web';
    const body = JSON.stringify({ Target: 'db', ClientCertURI });
    const answer = await api.send('POST', '/v1/agent/connect/authorize', { body });
    expect(parse(answer)).toMatchObject({ Authorized: false });
    expect(parse(await api.get(`${BASE}/match?by=destination&name=db`))).toMatchObject({
      db: [{ SourceName: 'api' }, { SourceName: '*' }],
    });
    expect(parse(await api.get('/v1/config/service-intentions/db'))).toMatchObject({
      Sources: expect.arrayContaining([expect.objectContaining(foreign)]),
    });
  },
);

test('an intention whose source is a peer cannot be set by source and destination', async () => {
  const path = `${BASE}/exact?source=web&destination=db`;
  expect((await api.put(path, { Action: 'allow', SourcePeer: 'b' })).status).toBe(400);
});

test.each([
  [{ PathPrefix: 'admin' }, `HTTP.PathPrefix must begin with '/', got "admin"`],
  [{ PathExact: 'admin' }, `HTTP.PathExact must begin with '/', got "admin"`],
  [{ PathRegex: '/(?=a)' }, 'HTTP.PathRegex cannot be compiled: unsupported group'],
  [{ Header: [{ Name: 'h', Regex: '(' }] }, 'HTTP.Header[0].Regex cannot be compiled: missing )'],
])('a permission with %j is refused with the reason', async (HTTP, reason) => {
  const Permissions = [{ Action: 'deny', HTTP }];
  const exact = await api.put(`${BASE}/exact?source=web&destination=db`, { Permissions });
  expect(exact).toMatchObject({ status: 400, body: `Permissions[0].${reason}` });
  expect((await writeSources({ Name: 'web', Permissions })).body).toContain(reason);
});

test('an intention that allows a source does not allow it in another letter case', async () => {
  await say('*', 'db', 'deny');
  await say('web', 'db', 'allow');
  expect([await isAllowed('web', 'db'), await isAllowed('WEB', 'db')]).toEqual([true, false]);
});

test('a denied source matches in any letter case', async () => {
  await say('Web', 'db', 'deny');
  expect([await isAllowed('web', 'db'), await isAllowed('WEB', 'DB')]).toEqual([false, false]);
  const ClientCertURI = 'spiffe://11111111-2222.consul/ns/default/dc/dc1/svc/web';
  const body = JSON.stringify({ Target: 'db', ClientCertURI });
  const answer = await api.send('POST', '/v1/agent/connect/authorize', { body });
  expect(parse(answer)).toMatchObject({ Authorized: false });
  const found = [{ SourceName: 'Web' }];
  expect(parse(await api.get(`${BASE}/match?by=source&name=web`))).toMatchObject({ web: found });
  expect(parse(await api.get(`${BASE}/match?by=destination&name=DB`))).toMatchObject({ DB: found });
});

test.each([
  ['Web', 'web'],
  ['web', 'Web'],
])('a denial of %s wins over an intention that allows %s', async (denied, allowed) => {
  await say(denied, 'db', 'deny');
  await say(allowed, 'db', 'allow');
  expect(await isAllowed(allowed, 'db')).toBe(false);
});

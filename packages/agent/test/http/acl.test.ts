import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeDisk, silentLogger } from '@konsul/runtime';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { aclAuthorizer } from '../../src/features/access/acl/authorizer.js';
import { anonymousToken, builtInPolicies } from '../../src/features/access/acl/built-in.js';
import { aclBootstrap } from '../../src/features/access/acl/endpoints.js';
import type { TokenDefinition } from '../../src/features/access/acl/model.js';
import { bootstrap } from '../../src/features/access/acl/server/acl-bootstrap.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { encodeCommand } from '../support/commands.js';
import { defaultConfig, type HttpAnswer, HttpHarness, parse } from './http-harness.js';

const ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const other = '88888888-8888-4888-8888-888888888888';
const absent = '99999999-9999-4999-8999-999999999999';

let api: HttpHarness;
let dataDirectory: string;
/** The secret of the first token, which may do everything. */
let root: string;

beforeEach(async () => {
  const holder = new StateHolder(stateSchema);
  const tokens = [anonymousToken];
  holder.apply(encodeCommand({ type: 'acl-built-ins', policies: builtInPolicies, tokens }), 1);
  const authorizer = aclAuthorizer({
    datacenter: 'dc1',
    defaultPolicy: 'deny',
    state: () => holder.state,
    wallMs: () => api.clock.wallMs(),
  });
  const acl = { ...defaultConfig.acl, isEnabled: true };
  api = await new HttpHarness({ holder, authorizer, config: { acl } }).start();
  dataDirectory = await mkdtemp(join(tmpdir(), 'konsul-acl-'));
  api.requester.served.set(aclBootstrap.name, (token: TokenDefinition) =>
    bootstrap(
      {
        datacenter: 'dc1',
        primaryDatacenter: undefined,
        disk: nodeDisk,
        dataDirectory,
        consensus: {
          propose: (entry) => Promise.resolve(holder.apply(entry, holder.appliedIndex + 1)),
        },
        holder,
        writeGlobally: () => Promise.reject(new Error('there is no federation')),
        logger: silentLogger,
      },
      token,
    ),
  );
  root = (parse(await api.put('/v1/acl/bootstrap')) as { SecretID: string }).SecretID;
});

afterEach(async () => {
  await api.stop();
  await rm(dataDirectory, { recursive: true, force: true });
});

function call(method: string, path: string, body?: unknown, token = root): Promise<HttpAnswer> {
  const headers = { 'X-Consul-Token': token };
  return api.send(
    method,
    path,
    body === undefined ? { headers } : { headers, body: JSON.stringify(body) },
  );
}

async function made(path: string, body: unknown): Promise<Readonly<Record<string, unknown>>> {
  const answer = await call('PUT', path, body);
  expect(answer).toMatchObject({ status: 200 });
  return parse(answer) as Readonly<Record<string, unknown>>;
}

async function said(answer: Promise<HttpAnswer>): Promise<readonly [number, string]> {
  const { status, body } = await answer;
  return [status, body];
}

describe('the first token', () => {
  test('can be created once, without any token', async () => {
    expect(parse(await call('GET', '/v1/acl/token/self'))).toMatchObject({
      AccessorID: expect.stringMatching(ID),
      SecretID: root,
      Description: 'Bootstrap Token (Global Management)',
      Policies: [{ ID: builtInPolicies[0]?.id, Name: 'global-management' }],
      Local: false,
    });
    expect(await said(api.put('/v1/acl/bootstrap'))).toEqual([
      403,
      'Permission denied: ACL bootstrap no longer allowed (reset index: 2)',
    ]);
  });

  test("can be created again with the index of the last time in the leader's file, which is then deleted", async () => {
    const file = join(dataDirectory, 'acl-bootstrap-reset');
    await writeFile(file, '5\n');
    expect(await said(api.put('/v1/acl/bootstrap'))).toEqual([
      500,
      'Invalid bootstrap reset index (specified "5", reset index: 2)',
    ]);
    await writeFile(file, '2\n');
    const again = parse(await api.put('/v1/acl/bootstrap')) as { SecretID: string };
    expect(await readdir(dataDirectory)).toEqual([]);
    for (const token of [root, again.SecretID]) {
      expect(await call('GET', '/v1/acl/tokens', undefined, token)).toMatchObject({ status: 200 });
    }
    expect(await api.put('/v1/acl/bootstrap')).toMatchObject({
      status: 403,
      body: expect.stringContaining('reset index: 3'),
    });
  });
});

describe('a policy', () => {
  const body = { Name: 'kv', Rules: 'key_prefix "a/" { policy = "write" }', Datacenters: ['dc1'] };

  test('is created, found by id and name, replaced and deleted', async () => {
    const created = await made('/v1/acl/policy', body);
    expect(created).toStrictEqual({
      ...body,
      ID: expect.stringMatching(ID),
      Description: '',
      Hash: expect.any(String),
      CreateIndex: 3,
      ModifyIndex: 3,
    });
    const path = `/v1/acl/policy/${created['ID']}`;
    expect(parse(await call('GET', path))).toEqual(created);
    expect(parse(await call('GET', '/v1/acl/policy/name/KV'))).toEqual(created);
    const { Rules: _rules, ...stub } = created;
    expect(parse(await call('GET', '/v1/acl/policies'))).toContainEqual(stub);
    expect(parse(await call('GET', '/v1/acl/policies'))).toContainEqual(
      expect.objectContaining({ Name: 'global-management', Datacenters: null }),
    );
    // Clients change a policy this way: they read it, change a field and send everything back.
    const { Hash: hash, ...changed } = await made(path, { ...created, Description: 'x' });
    expect(hash).not.toBe(created['Hash']);
    expect(changed).toMatchObject({ Description: 'x', CreateIndex: 3, ModifyIndex: 4 });
    expect(await said(call('DELETE', path))).toEqual([200, 'true']);
    expect(await said(call('DELETE', path))).toEqual([
      404,
      'Cannot find policy to delete: ACL not found',
    ]);
    expect(await said(call('GET', path))).toEqual([
      404,
      'Requested policy does not exist: ACL not found',
    ]);
  });

  test('with a slash in its name can be found by name', async () => {
    const path = '/v1/acl/policy/name/builtin%2Fglobal-read-only';
    expect(parse(await call('GET', path))).toMatchObject({ Name: 'builtin/global-read-only' });
  });

  test.each([
    [
      '/v1/acl/policy',
      { ...body, ID: absent },
      400,
      'Cannot specify the ID when creating a new policy',
    ],
    ['/v1/acl/policy', { Nam: 'x' }, 400, 'Policy decoding failed: json: unknown field "Nam"'],
    ['/v1/acl/policy', { Name: 'a b' }, 500, /^Invalid Policy: invalid Name/],
    [
      '/v1/acl/policy',
      { ...body, Rules: 'key {' },
      500,
      /^Failed to parse ACL rules: line 1, column 6/,
    ],
    [
      `/v1/acl/policy/${absent}`,
      { ...body, ID: other },
      400,
      /^Policy ID in URL and payload do not/,
    ],
    [`/v1/acl/policy/${absent}`, body, 500, `cannot find policy ${absent}`],
    ['/v1/acl/policy/', body, 400, 'Missing policy ID'],
  ])('is refused with the reason: %s %j', async (path, sent, status, reason) => {
    const answer = await call('PUT', path, sent);
    expect(answer.status).toBe(status);
    expect(answer.body).toMatch(reason);
  });
});

describe('a token', () => {
  test('has the rights of its policies and roles, which are shown by their current names', async () => {
    await made('/v1/acl/policy', { Name: 'kv', Rules: 'key_prefix "a/" { policy = "write" }' });
    const role = await made('/v1/acl/role', { Name: 'ops', Policies: [{ Name: 'kv' }] });
    expect(role).toMatchObject({ Policies: [{ ID: expect.stringMatching(ID), Name: 'kv' }] });
    const token = await made('/v1/acl/token', { Roles: [{ Name: 'ops' }], ExpirationTTL: '10m' });
    const secret = String(token['SecretID']);
    expect(token).toMatchObject({
      Roles: [{ ID: role['ID'], Name: 'ops' }],
      ExpirationTime: expect.any(String),
    });
    expect(token).not.toHaveProperty('Policies');

    expect(await call('PUT', '/v1/kv/a/1', 'x', secret)).toMatchObject({ status: 200 });
    expect(await said(call('PUT', '/v1/kv/b', 'x', secret))).toEqual([
      403,
      `Permission denied: token with AccessorID '${token['AccessorID']}' lacks permission 'key:write' on "b"`,
    ]);
    await made(`/v1/acl/role/${role['ID']}`, { Name: 'operators' });
    const path = `/v1/acl/token/${token['AccessorID']}`;
    expect(parse(await call('GET', path))).toMatchObject({ Roles: [{ Name: 'operators' }] });
    expect(await call('PUT', '/v1/kv/a/1', 'x', secret)).toMatchObject({ status: 403 });

    const copy = await made(`${path}/clone`, { Description: 'a copy' });
    expect(copy).toMatchObject({ Description: 'a copy', Roles: [{ ID: role['ID'] }] });
    const all = parse(await call('GET', '/v1/acl/tokens')) as { AccessorID: string }[];
    const accessors = all.map(({ AccessorID }) => AccessorID);
    expect(accessors).toEqual(expect.arrayContaining([token['AccessorID'], copy['AccessorID']]));
    expect(await said(call('DELETE', path))).toEqual([200, 'true']);
    expect(await said(call('GET', '/v1/acl/token/self', undefined, secret))).toEqual([
      403,
      'ACL not found',
    ]);
  });

  test('shows its secret only to callers that may write tokens', async () => {
    const Rules = 'acl = "read"';
    await made('/v1/acl/policy', { Name: 'auditor', Rules });
    const token = await made('/v1/acl/token', { Policies: [{ Name: 'auditor' }] });
    const secret = String(token['SecretID']);
    const all = parse(await call('GET', '/v1/acl/tokens', undefined, secret)) as {
      SecretID: string;
    }[];
    expect(new Set(all.map(({ SecretID }) => SecretID))).toEqual(new Set(['<hidden>']));
    expect(parse(await call('GET', '/v1/acl/token/self', undefined, secret))).toMatchObject({
      SecretID: secret,
    });
    expect(await call('PUT', '/v1/acl/token', {}, secret)).toMatchObject({ status: 403 });
  });

  test('cannot delete itself', async () => {
    const self = parse(await call('GET', '/v1/acl/token/self')) as { AccessorID: string };
    expect(await call('DELETE', `/v1/acl/token/${self.AccessorID}`)).toMatchObject({
      status: 403,
      body: expect.stringContaining("Deletion of the request's authorization token"),
    });
  });

  test.each([
    ['/v1/acl/token', { ExpirationTTL: '1s' }, 500, /^ExpirationTime cannot be less than 1m0s/],
    ['/v1/acl/token', { ExpirationTime: 'soon' }, 400, /^Token decoding failed: ExpirationTime/],
    ['/v1/acl/token', { Policies: [{ Name: 'x' }] }, 500, 'No such ACL policy with name "x"'],
    [`/v1/acl/token/${absent}`, {}, 500, `Cannot find token "${absent}"`],
    [`/v1/acl/token/${absent}`, { AccessorID: other }, 400, /^Token Accessor ID in URL/],
  ])('is refused with the reason: %s %j', async (path, sent, status, reason) => {
    const answer = await call('PUT', path, sent);
    expect(answer.status).toBe(status);
    expect(answer.body).toMatch(reason);
  });
});

describe('a caller without a token', () => {
  test.each(['policies', 'roles', 'tokens', 'templated-policies'])(
    'cannot read %s',
    async (path) => {
      expect(await api.get(`/v1/acl/${path}`)).toMatchObject({
        status: 403,
        body: expect.stringMatching(
          /^Permission denied: anonymous token lacks permission 'acl:read'/,
        ),
      });
    },
  );
});

describe('templated policies', () => {
  test('are listed by name with their rules', async () => {
    expect(parse(await call('GET', '/v1/acl/templated-policies'))).toHaveProperty([
      'builtin/service',
    ]);
    const preview = '/v1/acl/templated-policy/preview/builtin/node';
    expect(parse(await call('POST', preview, { Name: 'n1' }))).toMatchObject({
      Name: expect.stringMatching(/^synthetic-policy-[0-9a-f]+$/),
      Rules: expect.stringContaining('node "n1"'),
    });
    expect(await call('POST', preview, {})).toMatchObject({ status: 400 });
    expect(await call('GET', '/v1/acl/templated-policy/name/x')).toMatchObject({ status: 404 });
  });
});

test('while access control is off, all its routes answer that it is off', async () => {
  const off = await new HttpHarness().start();
  try {
    const answer = { status: 401, body: 'ACL support disabled' };
    expect(await off.put('/v1/acl/policy', { Name: 'x' })).toMatchObject(answer);
    expect(await off.get('/v1/acl/tokens')).toMatchObject(answer);
    const { policyCreate } = await import('../../src/features/access/acl/write-endpoints.js');
    const definition = { id: absent, name: 'x', description: '', rules: '', datacenters: [] };
    await expect(off.requester.write(policyCreate, definition)).rejects.toMatchObject({
      code: 'DENIED',
      detail: 'ACL support disabled',
    });
  } finally {
    await off.stop();
  }
});

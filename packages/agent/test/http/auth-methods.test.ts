import { generateKeyPairSync } from 'node:crypto';
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createSystemRng, silentLogger, silentMetrics } from '@konsul/runtime';
import { exportJWK, type JWTPayload, SignJWT, UnsecuredJWT } from 'jose';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { type Authority, createAuthority } from '../../../../test/support/certificate-authority.js';
import { authMethodBody } from '../../src/features/access/auth-methods/auth-method-body.js';
import { setAuthMethod } from '../../src/features/access/auth-methods/method-commands.js';
import { LoginHandler } from '../../src/features/access/auth-methods/server/login-handler.js';
import { audienceNotes } from '../../src/features/operations/explain/server/audience-inquiry.js';
import { entryOf } from '../../src/store/command-set.js';
import { AclHarness } from './acl-harness.js';
import { parse } from './http-harness.js';

/** Use a name instead of an address, because the certificates are issued for this name. */
const HOST = 'localhost';
const absent = '99999999-9999-4999-8999-999999999999';
const REFUSED = 'Permission denied: the login was refused';

const keys = generateKeyPairSync('rsa', { modulusLength: 2048 });
const otherKeys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const publicPem = keys.publicKey.export({ type: 'spki', format: 'pem' }).toString();

let acl: AclHarness;
/** The reasons for refused logins, from the log. */
let reasons: unknown[];
let authority: Authority;
const servers: Server[] = [];

beforeAll(async () => {
  authority = await createAuthority('Issuer');
});

beforeEach(async () => {
  reasons = [];
  acl = await new AclHarness().start();
  const note = (_: string, fields: Readonly<Record<string, unknown>> = {}): void => {
    reasons.push(fields['reason'] ?? String(fields['error']));
  };
  const handler = new LoginHandler({
    rng: createSystemRng(),
    offload: (work) => work(),
    datacenter: 'dc1',
    ...acl.log,
    clock: acl.api.clock,
    logger: { ...silentLogger, warn: note, error: note },
    metrics: silentMetrics,
  });
  acl.api.requester.served.set('ACL.Login', (request: never) => handler.login(request));
});

afterEach(async () => {
  await acl.stop();
  for (const server of servers.splice(0)) server.close();
});

/** Starts a server that stands for an identity provider. @returns its URL. */
async function serve(listener: RequestListener, isProtected = false): Promise<string> {
  const issued = isProtected ? await authority.issue({ dnsName: 'localhost' }) : undefined;
  const server =
    issued === undefined
      ? createHttpServer(listener)
      : createHttpsServer({ cert: issued.certificatePem, key: issued.privateKeyPem }, listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
  const { port } = server.address() as AddressInfo;
  return `${isProtected ? 'https' : 'http'}://${HOST}:${port}`;
}

function nowSeconds(): number {
  return Math.floor(acl.api.clock.wallMs() / 1000);
}

function signed(claims: JWTPayload, key = keys.privateKey, alg = 'RS256'): Promise<string> {
  const now = nowSeconds();
  const all = { iss: 'ci', aud: 'konsul', iat: now, exp: now + 600, ...claims };
  return new SignJWT(all).setProtectedHeader({ alg, kid: 'k1' }).sign(key);
}

const config = {
  JWTValidationPubKeys: [publicPem],
  BoundIssuer: 'ci',
  BoundAudiences: ['konsul'],
  ClaimMappings: { sub: 'name', '/team/id': 'team' },
  ListClaimMappings: { groups: 'groups' },
};

function login(bearer: string, changes: object = {}): Promise<readonly [number, string]> {
  const body = { AuthMethod: 'ci', BearerToken: bearer, ...changes };
  return acl.said('POST', '/v1/acl/login', body, '');
}

async function bind(rule: object): Promise<Readonly<Record<string, unknown>>> {
  return await acl.made('/v1/acl/binding-rule', { AuthMethod: 'ci', ...rule });
}

/**
 * Builds a placeholder such as `${value.name}`, which stands for a value that the auth method
 * extracts at login.
 */
function place(name: string): string {
  return `$\{${name}}`;
}

const toService = { BindType: 'service', BindName: place('value.name') };

describe('an auth method', () => {
  const body = { Name: 'ci', Type: 'jwt', Config: config };

  test('is created, read, replaced and deleted', async () => {
    const made = await acl.made('/v1/acl/auth-method', { ...body, MaxTokenTTL: '5m' });
    expect(made).toStrictEqual({
      ...body,
      Description: '',
      MaxTokenTTL: '5m0s',
      CreateIndex: 3,
      ModifyIndex: 3,
    });
    expect(parse(await acl.call('GET', '/v1/acl/auth-method/CI'))).toEqual(made);
    const { Config: _, ...stub } = made;
    expect(parse(await acl.call('GET', '/v1/acl/auth-methods'))).toEqual([stub]);
    const changed = { Description: 'builds', Config: config };
    expect(await acl.made('/v1/acl/auth-method/ci', changed)).toMatchObject({
      Type: 'jwt',
      Description: 'builds',
      ModifyIndex: 4,
    });
    expect(await acl.said('DELETE', '/v1/acl/auth-method/ci')).toEqual([200, 'true']);
    expect(await acl.said('DELETE', '/v1/acl/auth-method/ci')).toEqual([
      404,
      'Cannot find auth method to delete: ACL not found',
    ]);
    expect(await acl.said('GET', '/v1/acl/auth-method/ci')).toEqual([
      404,
      'Requested auth method does not exist: ACL not found',
    ]);
  });

  test.each<[object, number, string | RegExp]>([
    [{ Name: '' }, 500, 'Invalid Auth Method: no Name is set'],
    [{ Name: 'a b' }, 500, /^Invalid Auth Method: invalid Name/],
    [{ Type: 'oidc' }, 500, 'Invalid Auth Method: Type should be one of: jwt, kubernetes'],
    [{ MaxTokenTTL: '1s' }, 500, 'MaxTokenTTL 1s cannot be less than 1m0s'],
    [{ MaxTokenTTL: '48h' }, 500, 'MaxTokenTTL 48h0m0s cannot be more than 24h0m0s'],
    [{ TokenLocality: 'here' }, 500, /TokenLocality should be one of 'local' or 'global'$/],
    [{ Config: {} }, 500, /exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDisc/],
    [{ Config: { ...config, JWKSURL: 'https://x' } }, 500, /exactly one of/],
    [{ Config: { ...config, BoundAudience: [] } }, 500, /unknown field "BoundAudience"$/],
    [{ Config: { JWTValidationPubKeys: ['x'] } }, 500, /JWTValidationPubKeys\[0\]: it is no pu/],
    [{ Config: { JWKSURL: 'file:///x' } }, 500, /JWKSURL must begin with https/],
    [{ Config: { JWKSURL: 'https://x', JWKSCACert: 'x' } }, 500, /could not parse CA PEM/],
    [{ Config: { ...config, JWTSupportedAlgs: ['HS256'] } }, 500, /supported algorithm: HS256$/],
    [{ Config: { ...config, ClaimMappings: { a: 'x', b: 'x' } } }, 500, /multiple mappings/],
    [{ Type: 'kubernetes', Config: { Host: 'k' } }, 500, /Config.CACert is required$/],
    [{ Nam: 'x' }, 400, 'AuthMethod decoding failed: json: unknown field "Nam"'],
  ])('with %j is refused', async (changes, status, reason) => {
    const answer = await acl.call('PUT', '/v1/acl/auth-method', { ...body, ...changes });
    expect(answer.status).toBe(status);
    expect(answer.body).toMatch(reason);
  });

  test('keeps its type, and the name in the path', async () => {
    await acl.made('/v1/acl/auth-method', body);
    const kubernetes = {
      Name: 'ci',
      Type: 'kubernetes',
      Config: { Host: 'k', CACert: authority.pem, ServiceAccountJWT: 'a.b.c' },
    };
    expect(await acl.said('PUT', '/v1/acl/auth-method/ci', kubernetes)).toEqual([
      500,
      'the Type field of an Auth Method is immutable',
    ]);
    expect(await acl.said('PUT', '/v1/acl/auth-method/x', body)).toEqual([
      400,
      'AuthMethod Name in URL and payload do not match',
    ]);
    expect(await acl.said('GET', '/v1/acl/auth-method/')).toEqual([
      400,
      'Missing auth method name',
    ]);
  });

  test('shows the access data for Kubernetes only to callers that may manage access control', async () => {
    const secret = { Host: 'k', CACert: authority.pem, ServiceAccountJWT: 'a.b.c' };
    await acl.made('/v1/acl/auth-method', { Name: 'k8s', Type: 'kubernetes', Config: secret });
    await acl.made('/v1/acl/policy', { Name: 'reader', Rules: 'acl = "read"' });
    const token = await acl.made('/v1/acl/token', { Policies: [{ Name: 'reader' }] });
    const path = '/v1/acl/auth-method/k8s';
    expect(parse(await acl.call('GET', path))).toMatchObject({ Config: secret });
    expect(parse(await acl.call('GET', path, undefined, String(token['SecretID'])))).toMatchObject({
      Config: { ServiceAccountJWT: '<hidden>' },
    });
  });
});

describe('a binding rule', () => {
  beforeEach(async () => {
    await acl.made('/v1/acl/auth-method', { Name: 'ci', Type: 'jwt', Config: config });
  });

  test('is created, read, replaced and deleted', async () => {
    const made = await bind({ ...toService, Selector: 'value.team == a' });
    expect(made).toStrictEqual({
      ID: expect.any(String),
      Description: '',
      AuthMethod: 'ci',
      Selector: 'value.team == a',
      ...toService,
      CreateIndex: 4,
      ModifyIndex: 4,
    });
    const path = `/v1/acl/binding-rule/${made['ID']}`;
    expect(parse(await acl.call('GET', path))).toEqual(made);
    expect(parse(await acl.call('GET', '/v1/acl/binding-rules?authmethod=ci'))).toEqual([made]);
    expect(parse(await acl.call('GET', '/v1/acl/binding-rules?authmethod=x'))).toEqual([]);
    const changed = { BindType: 'node', BindName: 'n1' };
    expect(await acl.made(path, changed)).toMatchObject({ ...changed, AuthMethod: 'ci' });
    expect(await acl.said('PUT', path, { ...changed, AuthMethod: 'other' })).toEqual([
      500,
      'the AuthMethod field of an Binding Rule is immutable',
    ]);
    expect(await acl.said('DELETE', path)).toEqual([200, 'true']);
    expect(await acl.said('DELETE', path)).toEqual([
      404,
      'Cannot find binding rule to delete: ACL not found',
    ]);
    expect(await acl.said('GET', path)).toEqual([
      404,
      'Requested binding rule does not exist: ACL not found',
    ]);
    expect(await acl.said('PUT', path, changed)).toEqual([
      500,
      `cannot find binding rule ${made['ID']}`,
    ]);
  });

  test.each<[object, number, string | RegExp]>([
    [{ AuthMethod: '' }, 500, 'Invalid Binding Rule: no AuthMethod is set'],
    [{ AuthMethod: 'x' }, 500, 'cannot find auth method with name "x"'],
    [{ BindType: '' }, 500, 'Invalid Binding Rule: no BindType is set'],
    [{ BindType: 'x' }, 500, 'Invalid Binding Rule: unknown BindType "x"'],
    [{ BindName: '' }, 500, 'Invalid Binding Rule: no BindName is set'],
    [{ BindName: 'a b' }, 500, 'Invalid Binding Rule: invalid BindName'],
    [
      { BindName: place('value.x') },
      500,
      /invalid BindName: \$\{value.x\} is none of its variables/,
    ],
    [{ Selector: 'valu.x == 1' }, 500, /^invalid Binding Rule: Selector is invalid: .*valu\.x/],
    [{ Selector: 'value.name ==' }, 500, /^invalid Binding Rule: Selector is invalid: /],
    [{ BindType: 'templated-policy', BindName: 'builtin/x' }, 500, /no templated policy is called/],
    [{ BindType: 'templated-policy', BindName: 'builtin/node' }, 500, /needs the variable Name$/],
    [{ ID: absent }, 400, 'Cannot specify the ID when creating a new binding rule'],
  ])('with %j is refused', async (changes, status, reason) => {
    const body = { AuthMethod: 'ci', ...toService, ...changes };
    const answer = await acl.call('PUT', '/v1/acl/binding-rule', body);
    expect(answer.status).toBe(status);
    expect(answer.body).toMatch(reason);
  });
});

describe('a login', () => {
  beforeEach(async () => {
    const body = { Name: 'ci', Type: 'jwt', MaxTokenTTL: '5m', Config: config };
    await acl.made('/v1/acl/auth-method', body);
  });

  test('gives the rights of the matching rules, for the time that the method sets', async () => {
    await acl.made('/v1/acl/role', { Name: 'ops', ServiceIdentities: [{ ServiceName: 'x' }] });
    await bind({ ...toService, Selector: 'value.team == 7 and "dev" in list.groups' });
    await bind({ BindType: 'role', BindName: 'ops' });
    await bind({ BindType: 'role', BindName: 'nobody-made-it' });
    await bind({ BindType: 'policy', BindName: 'global-management', Selector: 'value.name == x' });
    const template = { BindName: 'builtin/node', BindVars: { Name: `n-${place('value.team')}` } };
    await bind({ BindType: 'templated-policy', ...template });
    const bearer = await signed({ sub: 'web', team: { id: 7 }, groups: ['dev'] });
    const [status, text] = await login(bearer, { Meta: { b: '2', a: '1' } });
    expect(status).toBe(200);
    const token = JSON.parse(text);
    expect(token).toMatchObject({
      Description: 'token created via login: {"a":"1","b":"2"}',
      AuthMethod: 'ci',
      Local: true,
      Roles: [{ Name: 'ops' }],
      ServiceIdentities: [{ ServiceName: 'web' }],
      TemplatedPolicies: [{ TemplateName: 'builtin/node', TemplateVariables: { name: 'n-7' } }],
      ExpirationTime: new Date(acl.api.clock.wallMs() + 300_000).toISOString(),
    });
    expect(token).not.toHaveProperty('Policies');
    const self = (): Promise<readonly [number, string]> =>
      acl.said('GET', '/v1/acl/token/self', undefined, token.SecretID);
    expect(await self()).toMatchObject([200, expect.any(String)]);
    acl.api.clock.advanceBy(300_000);
    expect(await self()).toEqual([403, 'ACL not found']);
  });

  test.each<[string, object, boolean]>([
    ['"team" in value', { team: { id: 1 } }, true],
    ['"team" in value', {}, false],
    ['"team" not in value', { team: { id: 1 } }, false],
    ['"team" not in value', {}, true],
    ['value is not empty', {}, true],
    ['value is not empty', { sub: undefined }, false],
    ['value.iss == "ci"', {}, false],
    ['value.team != "1"', {}, true],
    ['"dev" in list.groups', {}, false],
    ['"groups" in list and list.groups is empty', { groups: [] }, true],
  ])('with the selector %s matches the claims %j: %s', async (selector, claims, is) => {
    await bind({ BindType: 'service', BindName: 'web', Selector: selector });
    expect((await login(await signed({ sub: 'web', ...claims })))[0]).toBe(is ? 200 : 403);
  });

  test('ends with a logout', async () => {
    await bind(toService);
    const [, text] = await login(await signed({ sub: 'web' }));
    const { SecretID: secret } = JSON.parse(text);
    const logout = (token?: string): Promise<readonly [number, string]> =>
      acl.said('POST', '/v1/acl/logout', undefined, token);
    expect(await logout(secret)).toEqual([200, 'true']);
    expect(await logout(secret)).toEqual([403, 'ACL not found']);
    expect(await logout()).toEqual([403, "Permission denied: token wasn't created via login"]);
    expect((await logout(''))[0]).toBe(401);
  });

  test('leaves no valid token when its method is deleted', async () => {
    const rule = await bind(toService);
    const [, text] = await login(await signed({ sub: 'web' }));
    await acl.said('DELETE', '/v1/acl/auth-method/ci');
    const { SecretID: secret } = JSON.parse(text);
    expect(await acl.said('GET', '/v1/acl/token/self', undefined, secret)).toEqual([
      403,
      'ACL not found',
    ]);
    expect((await acl.said('GET', `/v1/acl/binding-rule/${rule['ID']}`))[0]).toBe(404);
  });

  test('needs an auth method, a valid proof and a matching rule', async () => {
    expect(await login('x', { AuthMethod: 'y' })).toEqual([
      403,
      'ACL not found: auth method "y" not found',
    ]);
    expect(await login('')).toEqual([400, 'Missing BearerToken']);
    expect(await login(await signed({ sub: 'web' }))).toEqual([403, REFUSED]);
    await bind(toService);
    // The name has a space, which the name of a service identity must not have.
    expect((await login(await signed({ sub: 'A b' })))[0]).toBe(500);
    expect(reasons).toEqual(['no binding rule gives it anything']);
    expect(parse(await acl.call('GET', '/v1/acl/tokens'))).toHaveLength(2);
  });

  test.each<[string, () => string | Promise<string>, RegExp]>([
    ['is no token', () => 'nonsense', /Compact/],
    ['is unsigned', () => new UnsecuredJWT({ iss: 'ci' }).encode(), /alg/],
    [
      'is signed with the public key as a secret',
      () => {
        const header = { alg: 'HS256' };
        const secret = new TextEncoder().encode(publicPem);
        return new SignJWT({ iss: 'ci' }).setProtectedHeader(header).sign(secret);
      },
      /alg/,
    ],
    ['is signed by another', () => signed({}, otherKeys.privateKey, 'ES256'), /no applicable key/],
    ['is over', () => signed({ exp: nowSeconds() - 61 }), /^it ended at /],
    ['has not begun', () => signed({ nbf: nowSeconds() + 61 }), /^it begins at /],
    ['is from tomorrow', () => signed({ iat: nowSeconds() + 90, nbf: 1 }), /^it was made at /],
    ['is of another issuer', () => signed({ iss: 'cd' }), /^its issuer is "cd", not "ci"$/],
    ['is for another', () => signed({ aud: ['x', 'y'] }), /^it is for \["x","y"\], and not/],
    ['has a name that is none', () => signed({ sub: ['x'] as never }), /^its claim "sub" is no/],
  ])('is refused when the proof %s, and the log says so', async (_, make, reason) => {
    await bind(toService);
    expect(await login(await make())).toEqual([403, REFUSED]);
    expect(reasons).toEqual([expect.stringMatching(reason)]);
  });
});

describe('the keys of an issuer', () => {
  const jwksOf = async (kid: string, key = keys.publicKey): Promise<object> => ({
    keys: [{ ...(await exportJWK(key)), kid }],
  });

  test('are fetched once, and again when a new key signs a token', async () => {
    let document = await jwksOf('old', otherKeys.publicKey);
    let askedCount = 0;
    const url = await serve((_, response) => {
      askedCount += 1;
      response.end(JSON.stringify(document));
    });
    const { JWTValidationPubKeys: _, ...others } = config;
    const own = { ...others, JWKSURL: `${url}/keys` };
    await acl.made('/v1/acl/auth-method', { Name: 'ci', Type: 'jwt', Config: own });
    await bind(toService);
    const bearer = await signed({ sub: 'web' });
    expect((await login(bearer))[0]).toBe(403);
    document = await jwksOf('k1');
    expect((await login(bearer))[0]).toBe(403);
    expect(askedCount).toBe(1);
    acl.api.clock.advanceBy(30_000);
    expect((await login(bearer))[0]).toBe(200);
    expect((await login(bearer))[0]).toBe(200);
    expect(askedCount).toBe(2);
  });

  test("are found by discovery, and the issuer's certificate is verified", async () => {
    const url = await serve(async (request, response) => {
      if (request.url === '/keys') return response.end(JSON.stringify(await jwksOf('k1')));
      if (request.url !== '/realm/.well-known/openid-configuration') {
        return response.writeHead(404).end();
      }
      const issuer = `https://${request.headers.host}/realm`;
      const keysUrl = `https://${request.headers.host}/keys`;
      return response.end(JSON.stringify({ issuer, jwks_uri: keysUrl }));
    }, true);
    const issuer = `${url}/realm`;
    const found = { OIDCDiscoveryURL: issuer, ClaimMappings: { sub: 'name' } };
    const method = { Name: 'ci', Type: 'jwt' };
    const create = (Config: object): Promise<unknown> =>
      acl.said('PUT', '/v1/acl/auth-method', { ...method, Config });
    const needsAudience = [500, expect.stringContaining("needs 'BoundAudiences'")];
    expect(await create(found)).toEqual(needsAudience);
    // An earlier release has stored the method.
    const stored = authMethodBody.read({ ...method, Config: found }, 'method');
    await acl.log.consensus.propose(entryOf(setAuthMethod, stored));
    const notes = (mayRead = true): readonly string[] =>
      audienceNotes(acl.holder.state, () => mayRead).map(({ subject }) => subject);
    expect([notes(), notes(false)]).toEqual([['auth method ci'], []]);
    await bind(toService);
    const bearer = await signed({ sub: 'web', iss: issuer });
    expect((await login(bearer))[0]).toBe(500);
    expect(reasons).toEqual([expect.stringMatching(/certificate/)]);
    const trusted = { ...found, OIDCDiscoveryCACert: authority.pem };
    await acl.made('/v1/acl/auth-method', { ...method, Config: trusted });
    expect(await login(bearer)).toEqual([403, REFUSED]);
    expect(reasons.slice(1)).toEqual(['it is for "konsul", and BoundAudiences names nobody']);
    expect((await login(await signed({ sub: 'web', iss: issuer, aud: [] })))[0]).toBe(200);
    expect(await login(await signed({ sub: 'web', aud: [] }))).toEqual([403, REFUSED]);

    const bound = { ...trusted, BoundAudiences: ['konsul'] };
    await acl.made('/v1/acl/auth-method', { ...method, Config: bound });
    acl.api.clock.advanceBy(60_000);
    reasons.length = 0;
    expect((await login(bearer))[0]).toBe(200);
    expect((await login(await signed({ sub: 'web', iss: issuer, aud: 'shop' })))[0]).toBe(403);
    expect(reasons).toEqual(['it is for "shop", and not for any of BoundAudiences']);
    expect(notes()).toEqual([]);
    expect(await create(trusted)).toEqual(needsAudience);
  });

  test('that cannot be fetched do not affect other issuers', async () => {
    const url = await serve((_, response) => response.writeHead(503).end());
    const own = { JWKSURL: `${url}/keys` };
    await acl.made('/v1/acl/auth-method', { Name: 'ci', Type: 'jwt', Config: own });
    expect(await login(await signed({}))).toEqual([
      500,
      'auth method "ci" cannot check bearer tokens now; the log of the leader says why',
    ]);
    expect(reasons).toEqual([`DocumentError: ${url}/keys: answered 503`]);
  });
});

describe('a service account of Kubernetes', () => {
  const proof = 'e30.e30.c2ln';
  /** The status that the fake Kubernetes server reports for the token. */
  let status: object;
  let annotations: object;
  const seen: string[] = [];

  beforeEach(async () => {
    seen.length = 0;
    const user = { username: 'system:serviceaccount:shop:web', uid: 'u1' };
    status = { authenticated: true, user };
    annotations = {};
    const url = await serve((request, response) => {
      seen.push(`${request.method} ${request.url} ${request.headers.authorization}`);
      const isReview = request.method === 'POST';
      request.resume();
      response.writeHead(isReview ? 201 : 200);
      response.end(JSON.stringify(isReview ? { status } : { metadata: { annotations } }));
    }, true);
    const own = { Host: url, CACert: authority.pem, ServiceAccountJWT: 'a.b.c' };
    await acl.made('/v1/acl/auth-method', { Name: 'ci', Type: 'kubernetes', Config: own });
    const bindName = { BindType: 'service', BindName: place('serviceaccount.name') };
    await bind({ ...bindName, Selector: 'serviceaccount.namespace == shop' });
  });

  test('is known by its name, or by the name in its annotation', async () => {
    const [code, text] = await login(proof);
    expect([code, JSON.parse(text)]).toMatchObject([
      200,
      { ServiceIdentities: [{ ServiceName: 'web' }] },
    ]);
    expect(seen).toEqual([
      'POST /apis/authentication.k8s.io/v1/tokenreviews Bearer a.b.c',
      'GET /api/v1/namespaces/shop/serviceaccounts/web Bearer a.b.c',
    ]);
    annotations = { 'consul.hashicorp.com/service-name': 'shop-web' };
    expect(JSON.parse((await login(proof))[1])).toMatchObject({
      ServiceIdentities: [{ ServiceName: 'shop-web' }],
    });
  });

  test.each<[object, RegExp]>([
    [{ authenticated: false }, /^Kubernetes does not know it$/],
    [{ error: 'expired' }, /^Kubernetes says: expired$/],
    [
      { authenticated: true, user: { username: 'root' } },
      /^it is of "root", which is not a service/,
    ],
  ])('is refused when the review says %j', async (review, reason) => {
    status = review;
    expect(await login(proof)).toEqual([403, REFUSED]);
    expect(reasons).toEqual([expect.stringMatching(reason)]);
  });

  test('of another namespace gets no token', async () => {
    status = { authenticated: true, user: { username: 'system:serviceaccount:lab:web' } };
    expect(await login(proof)).toEqual([403, REFUSED]);
  });
});

// The state that the rows need, as data. A kind has `count` items in the small state. `write` gives
// the request that creates an item, and `operations` its operations in a transaction. The kinds of
// `needs` are written first. A kind with `isOurs` does not exist at Consul. `written` tells how
// to count the items of a kind that reaches the servers late.
import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';

const INSTANCES_PER_SERVICE = 10;
const KEYS_PER_FOLDER = 20;
const TOKENS_PER_POLICY = 6;
const CHANGES_PER_ROLLOUT = 3;
const AUDIENCE = 'konsul';
const LOGIN_KEYS = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const CERTIFICATE = new URL('../../authorities/go.pem', import.meta.url);

export const range = (length) => Array.from({ length }, (_, number) => number);
export const base64 = (text) => Buffer.from(text).toString('base64');
export const folderOf = (c, number) => `${c.word}/${Math.floor(number / KEYS_PER_FOLDER)}/`;
export const keyOf = (c, number) => `${folderOf(c, number)}key-${number}`;
export const meshServiceOf = (c, number) =>
  `${c.word}-mesh-${Math.floor(number / INSTANCES_PER_SERVICE)}`;
export const addressOf = (number) => `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`;
export const COORDINATE = { Vec: range(8).map((at) => at / 1e3), Error: 1, Height: 1e-5 };

export function signedLogin(claims) {
  const iat = Math.floor(Date.now() / 1000);
  const parts = [{ alg: 'ES256' }, { ...claims, aud: AUDIENCE, iat, exp: iat + 3600 }];
  const text = parts
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signature = sign('sha256', Buffer.from(text), {
    key: LOGIN_KEYS.privateKey,
    dsaEncoding: 'ieee-p1363',
  });
  return `${text}.${signature.toString('base64url')}`;
}

/** The bodies that create items. `c` is the call; see bench/routes/side.mjs. */
export const BODIES = {
  policy: (c) => ({
    Name: c.name,
    Rules: range(3)
      .map(
        (at) =>
          `key_prefix "${c.name}/${at}/" { policy = "write" }\nservice "${c.name}-${at}" { policy = "write" }`,
      )
      .join('\n'),
  }),
  role: (c) => ({ Name: c.name, Policies: [{ ID: c.pick('policies').ID }] }),
  token: (c) => ({ Description: c.name, Policies: [{ ID: c.pick('policies').ID }] }),
  // Consul 1.7 has only this type. No row logs in by it, so nothing connects to the host.
  authMethod: (c) => ({
    Name: c.name,
    Type: 'kubernetes',
    Config: {
      Host: 'https://127.0.0.1:1',
      CACert: readFileSync(CERTIFICATE, 'utf8'),
      ServiceAccountJWT: signedLogin({ sub: c.name }),
    },
  }),
  bindingRule: (c) => ({
    AuthMethod: c.at('authMethods', c.number).name,
    BindType: 'service',
    BindName: c.name,
  }),
  localService: (c) => ({
    Name: c.name,
    Port: 80,
    Tags: c.tags,
    Check: { TTL: '1h', Status: 'passing' },
  }),
  session: (c) => ({ Name: c.name, Node: c.pick('nodes').name, Checks: [], TTL: '1h' }),
  query: (c) => ({ Name: c.name, Service: { Service: c.pick('services').name } }),
  intention: (c) => ({
    SourceName: c.word,
    DestinationName: c.name,
    SourceType: 'consul',
    Action: 'allow',
  }),
  configEntry: (c) => ({ Kind: 'service-defaults', Name: c.name, Protocol: 'http' }),
  mirror: (c) => ({ From: 'shop-*', Prefix: 'out/', To: `${c.name}/{datacenter}/` }),
  schedule: () => ({ Waves: ['dc1', '*'], Hold: '1h' }),
  rollout: (c) => ({
    ...BODIES.schedule(),
    ID: c.name,
    Changes: range(CHANGES_PER_ROLLOUT).map((at) => ({
      Key: `global/${c.name}/${at}`,
      Value: base64(c.value),
    })),
  }),
};

function instancesOf(c) {
  return range(INSTANCES_PER_SERVICE).flatMap((at) => {
    const Node = c.at('nodes', c.number * INSTANCES_PER_SERVICE + at).name;
    const ID = `${c.name}-${at}`;
    const Service = {
      ID,
      Service: c.name,
      Port: 8000,
      Tags: c.tags,
      Meta: { team: c.word },
    };
    const Status = c.number === 0 ? 'critical' : 'passing';
    return [
      { Service: { Verb: 'set', Node, Service } },
      {
        Check: {
          Verb: 'set',
          Check: { Node, CheckID: ID, Name: 'it answers', ServiceID: ID, Status },
        },
      },
    ];
  });
}

export const STATE = {
  keys: {
    count: 10_000,
    operations: (c) => [{ KV: { Verb: 'set', Key: keyOf(c, c.number), Value: base64(c.value) } }],
  },
  nodes: {
    count: 100,
    operations: (c) => [
      { Node: { Verb: 'set', Node: { Node: c.name, Address: addressOf(c.number + 1) } } },
    ],
  },
  services: { count: 100, needs: ['nodes'], operations: instancesOf },
  // Consul's transactions drop `Connect`, so these instances are registered one by one.
  meshInstances: {
    count: 50,
    needs: ['nodes'],
    write: (c) => [
      'PUT /v1/catalog/register',
      {
        Node: c.at('nodes', c.number).name,
        SkipNodeUpdate: true,
        Service: { Service: meshServiceOf(c, c.number), Port: 80, Connect: { Native: true } },
      },
    ],
  },
  coordinates: {
    count: 50,
    needs: ['nodes'],
    write: (c) => [
      'PUT /v1/coordinate/update',
      { Node: c.at('nodes', c.number).name, Coord: COORDINATE },
    ],
    written: {
      list: 'GET /v1/coordinate/nodes',
      isOne: ({ Node }) => Node.includes('-nodes-'),
      copies: 1,
    },
  },
  // Each agent has these services in its configuration file.
  localServices: {
    count: 100,
    configured: BODIES.localService,
    written: {
      list: 'GET /v1/health/state/passing',
      isOne: ({ ServiceName }) => ServiceName.includes('-localservices-'),
      copies: 2,
    },
  },
  sessions: {
    count: 100,
    needs: ['nodes'],
    write: (c) => ['PUT /v1/session/create', BODIES.session(c)],
  },
  queries: { count: 50, needs: ['services'], write: (c) => ['POST /v1/query', BODIES.query(c)] },
  policies: { count: 50, write: (c) => ['PUT /v1/acl/policy', BODIES.policy(c)] },
  roles: { count: 50, needs: ['policies'], write: (c) => ['PUT /v1/acl/role', BODIES.role(c)] },
  tokens: {
    count: 50 * TOKENS_PER_POLICY,
    needs: ['policies', 'roles'],
    write: (c) => [
      'PUT /v1/acl/token',
      { ...BODIES.token(c), Roles: [{ ID: c.pick('roles').ID }] },
    ],
  },
  authMethods: { count: 5, write: (c) => ['PUT /v1/acl/auth-method', BODIES.authMethod(c)] },
  bindingRules: {
    count: 50,
    needs: ['authMethods'],
    write: (c) => ['PUT /v1/acl/binding-rule', BODIES.bindingRule(c)],
  },
  loginMethods: {
    count: 1,
    isOurs: true,
    write: (c) => [
      'PUT /v1/acl/auth-method',
      {
        Name: c.name,
        Type: 'jwt',
        Config: {
          JWTValidationPubKeys: [LOGIN_KEYS.publicKey.export({ type: 'spki', format: 'pem' })],
          BoundAudiences: [AUDIENCE],
          JWTSupportedAlgs: ['ES256'],
        },
      },
    ],
  },
  loginRules: {
    count: 1,
    isOurs: true,
    needs: ['loginMethods'],
    write: (c) => [
      'PUT /v1/acl/binding-rule',
      { AuthMethod: c.at('loginMethods', c.number).name, BindType: 'service', BindName: c.name },
    ],
  },
  intentions: { count: 100, write: (c) => ['POST /v1/connect/intentions', BODIES.intention(c)] },
  configEntries: { count: 50, write: (c) => ['PUT /v1/config', BODIES.configEntry(c)] },
  globalKeys: { count: 100, isOurs: true, write: (c) => [`PUT /v1/kv/global/${c.name}`, c.value] },
  mirrors: { count: 2, isOurs: true, write: (c) => ['POST /v1/mirror', BODIES.mirror(c)] },
  areas: {
    count: 2,
    isOurs: true,
    write: (c) => ['POST /v1/operator/area', { PeerDatacenter: c.name }],
  },
  rollouts: { count: 1, isOurs: true, write: (c) => ['PUT /v1/rollout', BODIES.rollout(c)] },
};

/** The given kinds and all that they need, in the order of writing. */
export function withNeeded(kinds) {
  const all = (kind) => [kind, ...(STATE[kind].needs ?? []).flatMap(all)];
  const needed = new Set(kinds.flatMap(all));
  return Object.keys(STATE).filter((kind) => needed.has(kind));
}

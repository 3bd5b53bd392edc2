// Requests with missing, malformed or surplus parts, and routes that the other kinds do not reach.
import { get, post, put, remove } from './choices.mjs';
import { OWN_NODE, ROOT_TOKEN, UNKNOWN_ID } from './side.mjs';

const n1 = { Node: 'n1', Address: '10.0.0.1' };
const own = { ID: 'own-2', Name: 'own' };
const ttlCheck = { ID: 'beat', Name: 'beat', TTL: '24h' };
const keyStep = { Verb: 'get-tree', Key: 'none/' };
const plain = { isRaw: true };

/** Registers a node and removes it again, because only one of the servers may have accepted it. */
const registerBriefly = (fields) =>
  put(
    'catalog/register',
    { Node: 'brief', Address: '10.0.0.9', ...fields },
    { undo: [put('catalog/deregister', { Node: 'brief' })] },
  );

const http = { Kind: 'service-defaults', Name: 'brief', Protocol: 'http' };

/** Writes an entry for a service that speaks HTTP, reads it back, and removes both. */
function readBack(Kind, fields) {
  const path = `config/${Kind}/brief`;
  return get(path, {
    before: [put('config', http), put('config', { Kind, Name: 'brief', ...fields })],
    undo: [remove(path), remove('config/service-defaults/brief')],
  });
}

const REQUESTS = [
  ...['kv/', 'kv/app?index=1&wait=1s', 'kv/app?wait=soon', 'kv/app?index=x', 'kv/app?dc=dc9'].map(
    (path) => get(path),
  ),
  ...['kv//app/a?dc=dc1', 'kv/app/./x/../a/', 'kv/app/.', 'health//service/web'].map((path) =>
    get(path),
  ),
  put('kv/app//a', 'one'),
  put('agent/check/pass//beat'),
  get('kv/app?stale&consistent'),
  get('kv/app?keys&recurse'),
  put('kv/', 'one'),
  put('kv/a%C2%A0b', 'one', { undo: [put('txn', [{ KV: { Verb: 'delete', Key: 'a\u00a0b' } }])] }),
  put('kv/app?cas=0&acquire=x', 'one'),
  put('kv/lock/a?acquire=malformed', 'one'),
  put('kv/lock/a?acquire=', 'one'),
  put('kv/app/a?flags=18446744073709551615', 'one'),
  put('kv/app/a', 'x'.repeat(512 * 1024 + 1)),
  remove('kv/'),
  remove('kv/app?recurse&cas=1'),
  post('kv/app', 'one'),
  put('txn', []),
  put('txn', '{'),
  put('txn', [{}]),
  put('txn', [{ KV: { ...keyStep, Verb: 'unheard' } }]),
  put('txn', [{ KV: { Verb: 'set', Key: '' } }]),
  put('txn', [{ KV: { Verb: 'set', Key: 'app', Value: '%%' } }]),
  put('txn', [{ KV: { ...keyStep, Unheard: 1 } }]),
  put('session/create', '{'),
  put('session/create', { TTL: '5s' }),
  put('session/create', { Node: 'none' }),
  put('session/create', { LockDelay: 'soon' }),
  put('session/destroy/malformed'),
  put('session/renew/malformed'),
  get('session/info/malformed'),
  get('session/info/'),
  put('catalog/register', {}),
  put('catalog/register', { Node: 'n1' }),
  registerBriefly({ ID: 'malformed' }),
  put('catalog/register', { ...n1, Unheard: 1 }),
  put('catalog/register', { ...n1, Datacenter: 'dc9' }),
  put('catalog/register', {
    node: 'n1',
    address: '10.0.0.1',
    service: { service: 'api', port: 1 },
  }),
  put('catalog/register', { ...n1, Service: { ID: 'api' } }),
  put('catalog/register', { ...n1, Service: { Service: 'api', Address: '0.0.0.0' } }),
  put('catalog/register', { ...n1, Service: { Service: 'api', Port: '80' } }),
  registerBriefly({ Service: { Service: 'brief', Meta: { 'no key': '1' } } }),
  registerBriefly({ Service: { Service: 'brief', Weights: { Passing: -1 } } }),
  registerBriefly({ Check: { Name: 'disk', Status: 'unknown' } }),
  registerBriefly({ Check: { Name: 'disk', Status: 'unheard' } }),
  put('catalog/register', { ...n1, Check: { Name: 'disk' } }),
  put('catalog/register', { ...n1, Check: { Name: 'disk', Node: 'n2' } }),
  put('catalog/register', { ...n1, Check: { Name: 'disk', Unheard: 1 } }),
  put('catalog/deregister', {}),
  put('catalog/deregister', { Node: 'none', Unheard: 1 }),
  put('catalog/deregister', { Node: 'none', Address: '10.0.0.9' }),
  ...['catalog/service/', 'catalog/node/', 'catalog/node/N1', 'catalog/connect/web'].map((path) =>
    get(path),
  ),
  ...['health/state/', 'health/state/unknown', 'health/connect/web'].map((path) => get(path)),
  get('health/service/web?passing=maybe'),
  get('health/service/web?passing=false'),
  get('health/service/none?cached'),
  get('catalog/nodes?node-meta=rack'),
  get('catalog/datacenters'),
  put('agent/service/register', {}),
  put('agent/service/register', { ...own, Unheard: 1 }),
  put('agent/service/register', { ...own, enable_tag_override: false }),
  put('agent/service/register', { ...own, Address: '::' }),
  put('agent/service/register', { ...own, Meta: { 'consul-x': '1' } }),
  put('agent/service/register', { ...own, Check: { TTL: '24h', Status: 'unknown' } }),
  put('agent/service/register', { ...own, Check: {} }),
  put('agent/service/register?replace-existing-checks=true', own),
  put('agent/check/register', { TTL: '24h' }),
  put('agent/check/register', { Name: 'beat' }),
  put('agent/check/register', { ...ttlCheck, Unheard: 1 }),
  put('agent/check/register', { ...ttlCheck, Status: 'unknown' }),
  put('agent/check/update/beat', { Status: 'unknown' }),
  put('agent/check/update/beat', { Status: 'passing', Unheard: 1 }),
  put('agent/maintenance'),
  put('agent/maintenance?enable=maybe'),
  get('agent/service/none'),
  get('agent/health/service/name/own?format=text', plain),
  get(`coordinate/node/${OWN_NODE}`),
  post('query', {}),
  post('query', { Name: 'x', Template: { Type: 'unheard' }, Service: { Service: 'web' } }),
  get('query/malformed'),
  get('query/none/execute?limit=x'),
  remove('query/malformed'),
  put('acl/bootstrap'),
  put('acl/token', { SecretID: 'malformed' }),
  put('acl/token', { Policies: [{ Name: 'none' }] }),
  put('acl/token', { ExpirationTTL: '1s' }),
  put('acl/policy', { Name: 'dns' }),
  put('acl/policy', { ID: UNKNOWN_ID, Name: 'x' }),
  remove('acl/token/00000000-0000-0000-0000-000000000002'),
  remove('acl/policy/00000000-0000-0000-0000-000000000001'),
  remove('acl/token/<token-root>'),
  remove('acl/token/malformed'),
  get('acl/role/name/none'),
  get('acl/binding-rule/malformed'),
  get('acl/auth-methods'),
  get('connect/intentions/match?by=unheard&name=web'),
  get('connect/intentions/match?by=source'),
  get('connect/intentions/check?source=web'),
  get('config/'),
  get('config/no-kind'),
  put('config', { Name: 'cart' }),
  put(
    'config',
    { Kind: 'proxy-defaults', Name: 'local' },
    { undo: [remove('config/proxy-defaults/global')] },
  ),
  readBack('service-splitter', { Splits: [{ Weight: 100 }] }),
  readBack('service-splitter', { Splits: [{ Weight: 140 }] }),
  readBack('service-splitter', { Splits: [] }),
  readBack('service-resolver', { Redirect: { Service: 'brief', Datacenter: 'dc2' } }),
  readBack('service-resolver', { Redirect: { Service: 'other', ServiceSubset: 'none' } }),
  readBack('service-resolver', { Subsets: { 'No Name': {} } }),
  readBack('service-router', { Routes: [{ Match: { HTTP: { PathPrefix: '/a' } } }] }),
  readBack('service-router', { Routes: [{ Match: { HTTP: { PathPrefix: 'a' } } }] }),
  put('operator/autopilot/configuration?cas=0', {}),
  put('event/fire/'),
  get('status/peers'),
  get('no/route'),
];

/** The requests take turns, so that a round has each of them once. */
export const unusualOperations = {
  unusual: [REQUESTS.length, (c) => ({ ...c.inTurn(REQUESTS), token: ROOT_TOKEN })],
};

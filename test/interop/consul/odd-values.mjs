// Odd values that Consul accepts. Konsul accepts them too, and shows the same afterwards, or refuses
// them for a reason that docs/coming-from-consul.md gives under "Values that Konsul refuses".
import { get, post, put, remove } from './choices.mjs';
import { OWN_NODE, ROOT_TOKEN } from './side.mjs';

const node = { Node: 'odd', Address: '10.0.0.9' };
const removal = [put('catalog/deregister', { Node: 'odd' })];
const URL_PLACE = { Address: 'grpc://10.7.0.1:9000?isSecure=false', Port: 9000 };
const JUNK = ' [<b>"\u001b\n\0é] ';
// A computed key makes an own property.
const PROTO = '__proto__';
const unchecked = { Node: 'odd', NodeChecks: [] };
const ttl = { TTL: '24h' };
/** The probes go to a closed port of the test's own network. */
const probed = (target) => ({ Interval: '24h', ...target });

const inCatalog = (fields) => put('catalog/register', { ...node, ...fields }, { undo: removal });
const catalogService = (fields) => inCatalog({ Service: { Service: 'odd', ...fields } });
const catalogCheck = (fields) => inCatalog({ Check: { Name: 'odd', ...fields } });
const inTransaction = (step) =>
  put('txn', [step], { before: [put('catalog/register', node)], undo: removal });
const txnService = (fields) =>
  inTransaction({
    Service: { Verb: 'set', Node: 'odd', Service: { ID: 'odd', Service: 'odd', ...fields } },
  });
const txnKey = (fields, more) => put('txn', [{ KV: { Verb: 'set', Key: 'odd', ...fields } }], more);
const agentService = (fields, rest = '') =>
  put('agent/service/register', JSON.stringify({ ID: 'odd', Name: 'odd', ...fields }) + rest, {
    undo: [put('agent/service/deregister/odd')],
  });
const agentCheck = (Check) => agentService({ Check });
const proxy = (fields) =>
  catalogService({
    ...{ Kind: 'connect-proxy', Port: 1 },
    Proxy: { DestinationServiceName: 'web', ...fields },
  });
const upstream = (fields) =>
  proxy({ Upstreams: [{ DestinationName: 'db', LocalBindPort: 1, ...fields }] });
const session = (fields) =>
  put('session/create', fields, {
    before: [put('catalog/register', node)],
    creates: { ID: '<odd-session>' },
    undo: removal,
  });
const query = (fields) =>
  post(
    'query',
    { Name: 'odd', Service: { Service: 'odd' }, ...fields },
    { creates: { ID: '<odd-query>' }, undo: [remove('query/<odd-query>')] },
  );
const template = (Regexp, Service = 'odd') =>
  query({ Template: { Type: 'name_prefix_match', Regexp }, Service: { Service } });

/** Compares a read of the value that a request has written. */
function readBack(path, { before = [], undo, ...write }) {
  return get(path, { before: [...before, write], undo });
}

const TaggedAddresses = {
  grpc: URL_PLACE,
  any: { Address: '0.0.0.0', Port: 70_000 },
  junk: { Address: JUNK, Port: 1 },
};
const ofNode = { TaggedAddresses: { admin: URL_PLACE.Address, junk: JUNK } };

const ACCEPTED = [
  readBack('agent/service/odd', agentService({ Port: 1, TaggedAddresses })),
  readBack('catalog/service/odd', catalogService({ TaggedAddresses })),
  readBack('catalog/node/odd', inCatalog(ofNode)),
  inTransaction({ Node: { Verb: 'set', Node: { ...node, ...ofNode } } }),
  readBack('catalog/service/odd', catalogService({ Tags: [JUNK], Meta: { a: JUNK }, Kind: JUNK })),
  readBack('health/node/odd', catalogCheck({ Notes: JUNK, Output: JUNK, Type: JUNK })),
  readBack(
    'health/node/odd',
    catalogCheck({ Type: 'http', Definition: { HTTP: JUNK, Unheard: 1 } }),
  ),
  agentService({ Connect: { Proxy: null } }),
  agentService({}, '}'),
  agentService({}, '\0'),
  agentCheck({ ...ttl, DockerContainerID: 'a' }),
  catalogService({ Connect: { Unheard: 1 } }),
  inCatalog({ Token: 'a' }),
  put('catalog/deregister', { Node: 'odd', Token: 'a' }),
  txnService({ ContentHash: 'a' }),
  readBack('kv/odd', txnKey({ Value: [0, 255] }, { undo: [remove('kv/odd')] })),
  session({ Node: 'odd', Checks: null }),
  session({ Node: 'odd', NodeChecks: null }),
  {
    ...session({ ...unchecked, ServiceChecks: [{ ID: 'odd', Unheard: 1 }] }),
    before: [catalogCheck({ Status: 'passing' })],
  },
  template('(?i)^(?P<name>[[:alpha:]]+)\\z'),
];

const longKey = 'k'.repeat(16_385);

/** Requests by a part of the text with which Konsul refuses them. */
const REFUSED = {
  'neither an IP address nor a host name': [
    agentService({ Address: 'http://a' }),
    agentService({ TaggedAddresses: { wan: URL_PLACE } }),
    catalogService({ Address: 'a:80' }),
    inCatalog({ Address: 'a b' }),
    inCatalog({ TaggedAddresses: { lan: 'http://a' } }),
  ],
  'Invalid service address': [agentService({ TaggedAddresses: { wan: { Address: '0.0.0.0' } } })],
  'must be from 0 to 65535': [
    agentService({ Port: -1 }),
    txnService({ Port: 70_000 }),
    proxy({ LocalServicePort: 70_000 }),
    upstream({ LocalBindPort: 70_000 }),
  ],
  'must not be negative': [
    catalogService({ TaggedAddresses: { grpc: { Port: -1 } } }),
    catalogService({ Weights: { Passing: -1 } }),
    session({ ...unchecked, LockDelay: '-1s' }),
  ],
  'belongs to': [agentService({ Name: 'consul' })],
  [PROTO]: [
    agentService({ Meta: { [PROTO]: 'a' } }),
    inCatalog({ TaggedAddresses: { [PROTO]: 'a' } }),
    agentCheck(probed({ HTTP: 'http://127.0.0.1:1', Header: { [PROTO]: ['a'] } })),
  ],
  NUL: [catalogService({ ID: 'a\0' }), catalogCheck({ CheckID: 'a\0' }), query({ Name: 'a\0' })],
  'Invalid check:': [
    agentCheck(probed({ HTTP: '127.0.0.1:1/health' })),
    agentCheck(probed({ TCP: '127.0.0.1' })),
    agentCheck(probed({ GRPC: 'grpc://127.0.0.1:1' })),
  ],
  'Invalid check status': [catalogCheck({ Status: 'maintenance' })],
  'is not supported': [
    agentCheck({ ...ttl, ProxyHTTP: 'a' }),
    catalogService({ Connect: { SidecarService: { Port: 1 } } }),
  ],
  'cannot unmarshal': [
    agentCheck({ ...ttl, Timeout: true }),
    agentCheck({ ...ttl, SuccessBeforePassing: 2 ** 53 }),
  ],
  'DestinationServiceName must': [proxy({ DestinationServiceName: '*' })],
  '"OpIndex":0': [txnService({ Kind: 'connect-proxy' })],
  'Enterprise feature': [
    upstream({ DestinationNamespace: 'a' }),
    session({ ...unchecked, Namespace: 'a' }),
  ],
  'nested deeper': [proxy({ Config: { a: JSON.parse('['.repeat(65) + ']'.repeat(65)) } })],
  'invalid JSON': [agentService({}, ',"Port":80}')],
  'needs exactly one': [
    inTransaction({ Node: { Verb: 'get', Node: { Node: OWN_NODE } }, Check: { Verb: 'get' } }),
  ],
  'Key is too long': [txnKey({ Key: longKey }, { undo: [remove(`kv/${longKey}`)] })],
  'Bad Regexp': [template('\\pL'), template('(?U)a+'), template('\\101')],
  'Bad format': [template('', `\${1+1}`)],
};

const REQUESTS = [
  ...ACCEPTED,
  ...Object.entries(REFUSED).flatMap(([refusal, requests]) =>
    requests.map((request) => ({ ...request, refusal })),
  ),
];

/** The requests take turns, so that a round has each of them once. */
export const oddValueOperations = {
  'odd value': [REQUESTS.length, (c) => ({ ...c.inTurn(REQUESTS), token: ROOT_TOKEN })],
};

/** Explains the listed refusals, and no others. */
export const knownRefusal = {
  reason: 'Konsul refuses a value that it cannot use or store',
  kind: /^odd value$/,
  path: /^status$/,
  when: ({ consul, operation: { refusal }, answers: { konsul } }) =>
    consul === 200 &&
    refusal !== undefined &&
    (konsul.error ?? JSON.stringify(konsul.body)).includes(refusal),
};

/** Finds a request for which both programs fail, or whose listed refusal is gone. */
export function unmetExpectations({ kind, refusal }, { consul, konsul }) {
  const isMet = consul.status === 200 && (konsul.status === 200) === (refusal === undefined);
  if (kind !== 'odd value' || isMet || consul.status !== konsul.status) return [];
  const parents = { consul, konsul };
  return [{ path: 'expected status', consul: consul.status, konsul: konsul.status, parents }];
}

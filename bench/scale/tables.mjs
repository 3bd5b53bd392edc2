// The rows of each table, as requests to the agent's endpoints.
import { agent } from './sources.mjs';

const { checkWith, emptyToken, queryWith, serviceWith, settingOf } = agent;
const ALL_NODES = { nodeMeta: {}, near: '' };
const ANY_ACL = { id: '', name: '' };
const ALWAYS = { isConditional: false, expectedIndex: 0 };
const VALUE = new Uint8Array(64);

/** Ids that are spread like random ones. */
function idOf(at, kind = 0) {
  const spread = (Math.imul(at + 1, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0');
  return `${spread}-000${kind}-4000-8000-${String(at).padStart(12, '0')}`;
}

function register(name, more = {}) {
  const node = {
    node: name,
    id: '',
    address: '10.0.0.1',
    datacenter: '',
    taggedAddresses: {},
    meta: {},
  };
  return [
    'Catalog.Register',
    { type: 'register', node, skipNodeUpdate: false, checks: [], ...more },
  ];
}

function deregister(node, more = {}) {
  const all = { type: 'deregister', node, serviceId: '', checkId: '', datacenter: '' };
  return ['Catalog.Deregister', { ...all, ...more }];
}

function instances(nodeOf, serviceOf, list) {
  const service = (at) => serviceWith({ id: `i-${at}`, service: serviceOf(at), tags: ['v1'] });
  return {
    write: (at) => register(nodeOf(at), { service: service(at) }),
    list,
    remove: (at) => deregister(nodeOf(at), { serviceId: `i-${at}` }),
  };
}

function entries(kind, contentOf) {
  const entry = (at) => ({ kind, name: `app-${at}`, content: contentOf(at) });
  return {
    write: (at) => ['ConfigEntry.Apply', { entry: entry(at), ...ALWAYS }],
    list: ['ConfigEntry.List', { kind, name: '' }],
    remove: (at) => ['ConfigEntry.Delete', { kind, name: `app-${at}`, ...ALWAYS }],
  };
}

const tenthOf = (at) => Math.floor(at / 10);
const nodeOf = (at) => `node-${tenthOf(at)}`;
const endsOf = (at) => ({ source: `app-${at}`, destination: `db-${tenthOf(at)}` });

/**
 * For each table, the request that writes a row, lists all rows, and removes a row. `prepare` gives
 * a request that a row depends on, and `find` looks a row up by something other than its key.
 *
 * @type {Record<string, { write: Function, list: unknown[], remove: Function, prepare?: Function, find?: Function }>}
 */
export const TABLES = {
  keys: {
    write: (at) => ['KVS.Apply', { type: 'kv-set', key: `app/${at}`, value: VALUE, flags: 0n }],
    list: ['KVS.List', { prefix: '', separator: '' }],
    remove: (at) => ['KVS.Apply', { type: 'kv-delete', key: `app/${at}` }],
  },
  nodes: {
    write: (at) => register(`node-${at}`),
    list: ['Catalog.ListNodes', ALL_NODES],
    remove: (at) => deregister(`node-${at}`),
  },
  services: instances(nodeOf, (at) => `app-${at}`, ['Catalog.ListServices', ALL_NODES]),
  instances: instances(nodeOf, () => 'web', [
    'Health.ServiceNodes',
    { ...ALL_NODES, service: 'web', tags: [], passingOnly: false },
  ]),
  'instances-of-node': instances(
    () => 'node',
    (at) => `app-${tenthOf(at)}`,
    ['Catalog.NodeServices', { name: 'node' }],
  ),
  checks: {
    prepare: (at) => register(nodeOf(at), { service: serviceWith({ service: 'web' }) }),
    write: (at) =>
      register(nodeOf(at), { checks: [checkWith({ checkId: `c-${at}`, serviceId: 'web' })] }),
    list: ['Health.ChecksInState', { ...ALL_NODES, name: 'any' }],
    remove: (at) => deregister(nodeOf(at), { checkId: `c-${at}` }),
  },
  coordinates: {
    prepare: (at) => register(`node-${at}`),
    write(at) {
      const position = { vector: Array(8).fill(at / 1e6), error: 1, adjustment: 0, height: 0 };
      const coordinates = [{ node: `node-${at}`, segment: '', position }];
      return ['Coordinate.Update', { type: 'coordinates', coordinates }];
    },
    list: ['Coordinate.ListNodes', {}],
    remove: (at) => deregister(`node-${at}`),
  },
  sessions: {
    prepare: (at) => register(nodeOf(at), { checks: [checkWith({ checkId: 'up' })] }),
    write: (at) => [
      'Session.Apply',
      {
        ...{ type: 'session-create', id: idOf(at), name: '', node: nodeOf(at), ttl: '60s' },
        ...{ nodeChecks: ['up'], serviceChecks: [], olderChecks: [] },
        ...{ lockDelayNs: 0, isDeletingKeys: false },
      },
    ],
    list: ['Session.List', { name: '' }],
    remove: (at) => ['Session.Apply', { type: 'session-end', ids: [idOf(at)] }],
  },
  policies: {
    write: (at) => [
      'ACL.PolicyCreate',
      {
        id: idOf(at),
        name: `p-${at}`,
        description: '',
        datacenters: [],
        rules: `service "app-${at}" { policy = "write" }`,
      },
    ],
    list: ['ACL.PolicyList', ANY_ACL],
    remove: (at) => ['ACL.PolicyDelete', { id: idOf(at) }],
  },
  tokens: {
    prepare: (at) => (at % 10 === 0 ? TABLES['policies']?.write(tenthOf(at)) : undefined),
    write: (at) => [
      'ACL.TokenCreate',
      {
        ...emptyToken,
        accessorId: idOf(at, 1),
        secretId: idOf(at, 2),
        policies: [{ id: idOf(tenthOf(at)), name: '' }],
      },
    ],
    list: ['ACL.TokenList', { policyId: '', roleId: '', authMethod: '', serviceName: '' }],
    remove: (at) => ['ACL.TokenDelete', { accessorId: idOf(at, 1) }],
  },
  intentions: {
    write: (at) => [
      'Intention.Apply',
      settingOf({
        ...endsOf(at),
        action: 'allow',
        permissions: [],
        description: '',
        id: idOf(at),
        meta: {},
      }),
    ],
    list: ['Intention.List', { by: '', names: [] }],
    find: (at) => ['Intention.List', { by: 'id', names: [idOf(at)] }],
    remove: (at) => ['Intention.Apply', { type: 'intention-delete', ...endsOf(at) }],
  },
  defaults: entries('service-defaults', () => ({ Protocol: 'http' })),
  resolvers: entries('service-resolver', () => ({ Subsets: { v1: { OnlyPassing: true } } })),
  queries: {
    write: (at) => [
      'PreparedQuery.Apply',
      {
        type: 'query-set',
        query: queryWith({ id: idOf(at), name: `q-${at}` }),
        isNew: true,
        isCalledLocal: false,
      },
    ],
    list: ['PreparedQuery.List', {}],
    remove: (at) => ['PreparedQuery.Apply', { type: 'query-delete', id: idOf(at) }],
  },
};

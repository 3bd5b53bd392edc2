import { BODIES } from '../state.mjs';
import { itemRows, named } from './item-rows.mjs';

const state = ['intentions'];
const pairOf = (c, name) => `source=${c.word}&destination=${name}`;
const existing = { state, query: (c) => pairOf(c, c.pick('intentions').name) };
const fresh = { state, query: (c) => pairOf(c, c.name) };
const ALLOW = { Action: 'allow' };
const EXACT = '/v1/connect/intentions/exact';
const deleteEntry = (c) => [`DELETE /v1/config/service-defaults/${c.name}`];

export const MESH_ROWS = {
  ...itemRows({
    kind: 'intentions',
    create: 'POST /v1/connect/intentions',
    item: '/v1/connect/intentions/{id}',
    list: 'GET /v1/connect/intentions',
    body: BODIES.intention,
  }),
  'GET /v1/connect/intentions/check': existing,
  'GET /v1/connect/intentions/match': {
    state,
    query: (c) => `by=destination&name=${c.pick('intentions').name}`,
  },
  'GET /v1/connect/intentions/match, by source': {
    state,
    query: (c) => `by=source&name=${c.name}`,
  },
  [`GET ${EXACT}`]: { ...existing, like: 'GET /v1/connect/intentions/{id}' },
  [`PUT ${EXACT}`]: {
    ...fresh,
    body: () => ALLOW,
    after: (c) => [`DELETE ${EXACT}?${fresh.query(c)}`],
    like: 'POST /v1/connect/intentions',
  },
  [`DELETE ${EXACT}`]: {
    ...fresh,
    before: (c) => [`PUT ${EXACT}?${fresh.query(c)}`, ALLOW],
    like: 'DELETE /v1/connect/intentions/{id}',
  },
  'GET /v1/connect/access/{name}': named('intentions', {
    like: 'GET /v1/connect/intentions/match',
  }),
  'GET /v1/connect/region/{name}': named('intentions', {
    query: () => 'target=dc1',
    like: 'GET /v1/connect/intentions/check',
  }),
  'POST /v1/agent/connect/authorize': {
    state,
    body: (c) => ({
      Target: c.pick('intentions').name,
      ClientCertURI: `spiffe://${c.trustDomain}/ns/default/dc/dc1/svc/${c.word}`,
    }),
  },
  'GET /v1/agent/connect/ca/leaf/{service}': { path: (c) => c.name },
  'GET /v1/agent/connect/ca/roots': {},
  'GET /v1/connect/ca/roots': {},
  'GET /v1/connect/ca/configuration': {},
  'PUT /v1/connect/ca/configuration': {
    isSerial: true,
    before: () => ['GET /v1/connect/ca/configuration'],
    body: (c) => ({
      Provider: c.made.Provider,
      Config: { ...c.made.Config, LeafCertTTL: `${72 + (c.number % 2)}h` },
    }),
  },
  'PUT /v1/config': { state: ['configEntries'], body: BODIES.configEntry, after: deleteEntry },
  'GET /v1/config/{kind}': { state: ['configEntries'], path: () => 'service-defaults' },
  'GET /v1/config/{kind}/{name}': {
    state: ['configEntries'],
    path: (c) => ['service-defaults', c.pick('configEntries').name],
  },
  'DELETE /v1/config/{kind}/{name}': {
    state: ['configEntries'],
    before: (c) => ['PUT /v1/config', BODIES.configEntry(c)],
    path: (c) => ['service-defaults', c.name],
  },
};

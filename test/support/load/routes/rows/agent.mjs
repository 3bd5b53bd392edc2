import { BODIES } from '../state.mjs';
import { named } from './item-rows.mjs';

const state = ['localServices'];
const check = (c) => ({ Name: c.name, TTL: '1h' });
const ofCheck = { state, path: (c) => `service:${c.pick('localServices').name}` };
const toFail = {
  state,
  before: (c) => ['PUT /v1/agent/check/register', check(c)],
  path: (c) => c.name,
  after: (c) => [`PUT /v1/agent/check/deregister/${c.name}`],
};
const registerService = (c) => ['PUT /v1/agent/service/register', BODIES.localService(c)];
const deregisterService = (c) => [`PUT /v1/agent/service/deregister/${c.name}`];

export const AGENT_ROWS = {
  'PUT /v1/agent/check/register': { state, body: check, after: toFail.after },
  'PUT /v1/agent/check/deregister/{id}': { state, before: toFail.before, path: toFail.path },
  'PUT /v1/agent/check/pass/{id}': ofCheck,
  'PUT /v1/agent/check/warn/{id}': toFail,
  'PUT /v1/agent/check/fail/{id}': toFail,
  'PUT /v1/agent/check/update/{id}': {
    ...ofCheck,
    body: (c) => ({ Status: 'passing', Output: c.name }),
  },
  'GET /v1/agent/checks': { state },
  'PUT /v1/agent/service/register': { state, body: BODIES.localService, after: deregisterService },
  'PUT /v1/agent/service/deregister/{id}': { state, before: registerService, path: (c) => c.name },
  'PUT /v1/agent/service/maintenance/{id}': {
    state,
    before: registerService,
    path: (c) => c.name,
    query: () => 'enable=true',
    after: deregisterService,
  },
  'PUT /v1/agent/maintenance': {
    state,
    isSerial: true,
    query: () => 'enable=true',
    after: () => ['PUT /v1/agent/maintenance?enable=false'],
  },
  'GET /v1/agent/service/{id}': named('localServices'),
  'GET /v1/agent/services': { state },
  'GET /v1/agent/health/service/id/{id}': named('localServices'),
  'GET /v1/agent/health/service/name/{name}': named('localServices'),
  'PUT /v1/agent/sidecar/{id}': {
    state,
    before: (c) => [
      'PUT /v1/agent/service/register',
      { Name: c.name, Kind: 'connect-proxy', Port: 80, Proxy: { DestinationServiceName: c.word } },
    ],
    path: (c) => c.name,
    after: deregisterService,
    like: 'PUT /v1/agent/check/pass/{id}',
  },
  'GET /v1/agent/host': {},
  'GET /v1/agent/members': {},
  'GET /v1/agent/self': { state },
  'GET /v1/agent/version': { like: 'GET /v1/acl/replication' },
  'GET /v1/agent/metrics': { state },
  'GET /v1/agent/metrics/prometheus': { state, like: 'GET /v1/agent/metrics' },
  'PUT /v1/agent/join/{address}': { path: (c) => c.otherGossipAddress },
  'PUT /v1/agent/token/{name}': {
    path: () => 'replication',
    body: (c) => ({ Token: c.managementToken }),
  },
  'PUT /v1/agent/reload': { state, isSerial: true },
  'PUT /v1/event/fire/{name}': { path: (c) => c.word, body: (c) => c.name },
  'GET /v1/event/list': {},
};

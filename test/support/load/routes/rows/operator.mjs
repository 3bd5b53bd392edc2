import { createHash } from 'node:crypto';
import { itemRows, LIKE_QUERIES } from './item-rows.mjs';

const KEYRING = '/v1/operator/keyring';
const keyOf = (c) => ({ Key: createHash('sha256').update(c.name).digest('base64') });
const install = (c) => [`POST ${KEYRING}`, keyOf(c)];
/** A short report of a server about itself and its peers. */
const REPORT = { state: ['services', 'globalKeys'], like: 'GET /v1/operator/raft/configuration' };
const OF_KEYS = { isSerial: true, needsConsulServer: true };
const AREAS = itemRows({
  kind: 'areas',
  create: 'POST /v1/operator/area',
  item: '/v1/operator/area/{id}',
  list: 'GET /v1/operator/area',
  body: (c) => ({ PeerDatacenter: c.name }),
  likes: LIKE_QUERIES,
});

export const OPERATOR_ROWS = {
  'GET /v1/status/leader': {},
  'GET /v1/status/peers': {},
  'GET /v1/status/ready': { like: 'GET /v1/status/leader' },
  'GET /v1/operator/raft/configuration': {},
  'GET /v1/operator/autopilot/configuration': {},
  'PUT /v1/operator/autopilot/configuration': {
    body: (c) => ({ MaxTrailingLogs: 250 + c.number }),
  },
  'GET /v1/operator/autopilot/health': {},
  'GET /v1/operator/autopilot/state': { like: 'GET /v1/operator/autopilot/health' },
  [`GET ${KEYRING}`]: OF_KEYS,
  [`POST ${KEYRING}`]: {
    ...OF_KEYS,
    body: keyOf,
    after: (c) => [`DELETE ${KEYRING}`, keyOf(c)],
  },
  [`PUT ${KEYRING}`]: { ...OF_KEYS, body: (c) => ({ Key: c.gossipKey }) },
  [`DELETE ${KEYRING}`]: { ...OF_KEYS, before: install, body: keyOf },
  'GET /v1/operator/clusters': REPORT,
  'GET /v1/operator/federation': REPORT,
  'GET /v1/operator/federation/check': { ...REPORT, query: () => 'action=remove&name=dc2' },
  'GET /v1/operator/federation/set-aside': REPORT,
  'GET /v1/operator/reach': REPORT,
  'GET /v1/operator/regions': REPORT,
  'GET /v1/operator/segment': REPORT,
  'GET /v1/operator/top': REPORT,
  'GET /v1/operator/machines': { ...REPORT, state: ['tokens', 'services'] },
  'GET /v1/operator/machines/services': { ...REPORT, state: ['tokens'] },
  ...AREAS,
  'GET /v1/operator/area/{id}/members': {
    ...AREAS['GET /v1/operator/area/{id}'],
    like: 'GET /v1/agent/members',
  },
};

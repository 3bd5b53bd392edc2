import { BODIES, base64, folderOf, keyOf, range } from '../state.mjs';
import { itemRows, LIKE_QUERIES, named } from './item-rows.mjs';

const OPERATION_COUNT = 64;
const HOLDER = '11111111-1111-4111-8111-111111111111';
const state = ['keys'];
const anyKey = (c) => keyOf(c, c.pick('keys').number);
const transaction = (operation) => ({
  state,
  body: (c) => range(OPERATION_COUNT).map(() => ({ KV: operation(c) })),
});
const READ = 'GET /v1/kv/{key}';
const WRITE = 'PUT /v1/kv/{key}';
const ofRollout = named('rollouts', { like: READ });
const startRollout = (c) => ['PUT /v1/rollout', BODIES.rollout(c)];
const abortRollout = (c) => [`PUT /v1/rollout/${c.name}/abort`];
const ownRollout = { state: ['globalKeys'], isSerial: true, path: (c) => c.name, like: WRITE };
const ownPrefix = { state: ['globalKeys'], path: (c) => `global/${c.name}/`, like: WRITE };
const MIRRORS = itemRows({
  kind: 'mirrors',
  create: 'POST /v1/mirror',
  item: '/v1/mirror/{id}',
  list: 'GET /v1/mirror',
  body: BODIES.mirror,
  likes: LIKE_QUERIES,
});

export const KEY_ROWS = {
  [READ]: { state, path: anyKey },
  [`${READ}, a folder`]: {
    state,
    path: (c) => folderOf(c, c.pick('keys').number),
    query: () => 'recurse',
  },
  [`${READ}, the names of the folders`]: {
    state,
    path: (c) => `${c.word}/`,
    query: () => 'keys&separator=/',
  },
  [`${READ}, all names`]: { state, path: (c) => `${c.word}/`, query: () => 'keys' },
  [WRITE]: { state, path: anyKey, body: (c) => c.value },
  'DELETE /v1/kv/{key}': {
    state,
    before: (c) => [`PUT /v1/kv/${c.name}`, c.value],
    path: (c) => c.name,
  },
  'DELETE /v1/kv/{key}, a folder': {
    state,
    before: (c) => [`PUT /v1/kv/${c.name}/key`, c.value],
    path: (c) => `${c.name}/`,
    query: () => 'recurse',
  },
  'PUT /v1/txn': transaction((c) => ({ Verb: 'set', Key: anyKey(c), Value: base64(c.value) })),
  'PUT /v1/txn, of reads': transaction((c) => ({ Verb: 'get', Key: anyKey(c) })),
  'GET /v1/internal/ui/keys': {
    state,
    query: (c) => `search=key-${c.pick('keys').number}`,
    like: `${READ}, all names`,
  },
  [`${WRITE}, global`]: {
    state: ['globalKeys'],
    path: (c) => `global/${c.pick('globalKeys').name}`,
    body: (c) => c.value,
    like: WRITE,
  },
  'GET /v1/global/history/{entry}': {
    state: ['globalKeys'],
    path: (c) => `global/${c.pick('globalKeys').name}`,
    like: READ,
  },
  'PUT /v1/global/undo/{entry}': {
    state: ['globalKeys'],
    isSerial: true,
    before: (c) => [`PUT /v1/kv/global/${c.at('globalKeys', c.number).name}`, c.value],
    path: (c) => `global/${c.at('globalKeys', c.number).name}`,
    like: WRITE,
  },
  'GET /v1/global/usage': { state: ['globalKeys'], like: READ },
  'GET /v1/global/lock/{key}': {
    state: ['globalKeys'],
    before: (c) => [`PUT /v1/global/lock/global/${c.name}?acquire=${HOLDER}&ttl=1h`],
    path: (c) => `global/${c.name}`,
    after: (c) => [`PUT /v1/global/lock/global/${c.name}?release=${HOLDER}`],
    like: READ,
  },
  'PUT /v1/global/lock/{key}': {
    state: ['globalKeys'],
    path: (c) => `global/${c.name}`,
    query: () => `acquire=${HOLDER}&ttl=1h`,
    after: (c) => [`PUT /v1/global/lock/global/${c.name}?release=${HOLDER}`],
    like: WRITE,
  },
  ...MIRRORS,
  'PUT /v1/mirror/{id}': {
    ...MIRRORS['PUT /v1/mirror/{id}'],
    body: (c) => ({ MaxBytes: 100_000 + c.number }),
  },
  'PUT /v1/rollout': { ...ownRollout, body: BODIES.rollout, after: abortRollout },
  'PUT /v1/rollout/{id}/abort': { ...ownRollout, before: startRollout },
  'PUT /v1/rollout/{id}/pause': { ...ownRollout, before: startRollout, after: abortRollout },
  'PUT /v1/rollout/{id}/continue': {
    ...ownRollout,
    state: ['rollouts'],
    before: (c) => [`PUT /v1/rollout/${c.at('rollouts', c.number).name}/pause`],
    path: (c) => c.at('rollouts', c.number).name,
  },
  'GET /v1/rollout/{id}': ofRollout,
  'GET /v1/rollout/{id}/datacenters': ofRollout,
  'GET /v1/rollouts': { state: ['rollouts'], like: LIKE_QUERIES.list },
  'PUT /v1/rollout-prefix/{prefix}': {
    ...ownPrefix,
    body: BODIES.schedule,
    after: (c) => [`DELETE /v1/rollout-prefix/${ownPrefix.path(c)}`],
  },
  'DELETE /v1/rollout-prefix/{prefix}': {
    ...ownPrefix,
    before: (c) => [`PUT /v1/rollout-prefix/${ownPrefix.path(c)}`, BODIES.schedule()],
  },
  'GET /v1/rollout-prefixes': { state: ['globalKeys'], like: READ },
};

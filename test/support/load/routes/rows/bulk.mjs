// Snapshots, and the commands that handle much data. Restores come last, since they disturb the agents.
import { base64, keyOf, range } from '../state.mjs';

const IMPORTED_COUNT = 200;
const WHOLE = { state: ['keys', 'services', 'tokens'], isSerial: true };
const SAVED = { ...WHOLE, before: () => ['GET /v1/snapshot'] };
const UPLOADED = { ...SAVED, body: (c) => c.made };
const exported = (c) =>
  range(IMPORTED_COUNT).map((at) => ({ key: keyOf(c, at), flags: 0, value: base64(c.value) }));

const ROWS = {
  'konsul kv export': { state: ['keys'], words: (c) => [`${c.word}/`] },
  'konsul kv get, recursive': { state: ['keys'], words: (c) => ['-recurse', `${c.word}/`] },
  'konsul kv import': {
    state: ['keys'],
    words: (c) => [`@${c.file(JSON.stringify(exported(c)))}`],
  },
  'konsul catalog nodes': { state: ['services'], words: () => ['-detailed'] },
  'konsul catalog services': { state: ['services'], words: () => ['-tags'] },
  'konsul acl token list': { state: ['tokens'] },
  'konsul acl policy list': { state: ['policies'] },
  'GET /v1/snapshot': WHOLE,
  'GET /v1/snapshot/check': {
    isBulk: false,
    state: WHOLE.state,
    like: 'GET /v1/operator/raft/configuration',
  },
  'PUT /v1/snapshot/plan': { ...UPLOADED, like: 'PUT /v1/snapshot' },
  'konsul snapshot save': { ...WHOLE, words: (c) => [c.file('')] },
  'konsul snapshot inspect': { ...SAVED, words: (c) => [c.file(c.made)] },
  'PUT /v1/snapshot': UPLOADED,
  'konsul snapshot restore': { ...SAVED, words: (c) => [c.file(c.made)] },
};

export const BULK_ROWS = Object.fromEntries(
  Object.entries(ROWS).map(([name, row]) => [name, { isBulk: true, ...row }]),
);

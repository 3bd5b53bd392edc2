import { expect, test } from 'vitest';
import { AGENTLESS_META } from './agentless-nodes.js';
import { escapeHeldNote, isExpiryHeld, withHeldNote, withoutHeldNote } from './held-expiry.js';

const NOTE = '[expiry held: no heartbeat reaches the servers] ';
const NODE = { id: '', node: 'n', address: '10.7.0.1', datacenter: 'dc1', taggedAddresses: {} };

test.each([
  [true, AGENTLESS_META, 'ttl', `${NOTE}fine`],
  [false, AGENTLESS_META, 'ttl', escapeHeldNote(NOTE)],
  [false, AGENTLESS_META, 'http', NOTE],
  [false, {}, 'ttl', NOTE],
])(
  'held: %s, on a node with %j, for a check of the type %s with "%s"',
  (isHeld, meta, type, output) => {
    expect(isExpiryHeld({ node: { meta, ...NODE }, checks: [{ type, output }] })).toBe(isHeld);
  },
);

test.each([
  [100, 'aé€😀'],
  [10, 'aé€😀'],
  [9, 'aé€'],
  [5, 'aé'],
  [2, 'a'],
  [-5, ''],
])('with room for %i bytes after the note, the output is cut to "%s"', (room, kept) => {
  expect(withHeldNote('aé€😀', NOTE.length + room)).toBe(NOTE + kept);
});

test('removing the note leaves no second one', () => {
  expect(['fine', `${NOTE}fine`, NOTE + NOTE].map(withoutHeldNote)).toEqual([
    'fine',
    'fine',
    ` ${NOTE}`,
  ]);
});

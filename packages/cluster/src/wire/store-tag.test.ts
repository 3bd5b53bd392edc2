import { expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { serverId, VOTER_COUNT_MAX } from '../core/group-kind.js';
import { decodeStoreTag, decodeStoreVersion, encodeStoreTag } from './store-tag.js';
import { encodeTags } from './tags.js';

/** A server of a group that was restored and recovered after years of work. */
function oldServer(kind, expect) {
  const id = serverId(kind, 'abcdef012345');
  const from = { term: 3_000_000, index: 90_000_000_000 };
  return {
    id,
    startCount: 9_999,
    expect,
    group: Array(expect).fill(`+${id}`).join('.'),
    backup: undefined,
    stage: 'working',
    recovery: { id, count: 12, term: 3_000_001, from, isComplete: true },
  };
}

test('a tag gives its server back, also with the fields of a later release', () => {
  const waiting = {
    ...oldServer('store', 3),
    group: undefined,
    backup: 'none',
    recovery: undefined,
  };
  for (const server of [oldServer('store', 3), waiting]) {
    const { store } = encodeStoreTag({ server, hasWatchers: true }, 2);
    expect(decodeStoreTag({ store: `${store},later` })).toEqual({ server, hasWatchers: true });
  }
});

test('the tags of a copy give its part back', () => {
  const part = {
    server: { ...oldServer('store', 3), expect: 0 },
    hasWatchers: false,
    isCopy: true,
  };
  const tags = encodeStoreTag(part, 2);
  expect([decodeStoreTag(tags), decodeStoreVersion(tags)]).toEqual([part, 2]);
  expect(decodeStoreTag(encodeStoreTag({ isCopy: true }, 2))).toMatchObject({
    server: undefined,
    isCopy: true,
  });
});

test('every member announces its release, with or without a server', () => {
  const [major, minor] = manifest.version.split('.');
  for (const server of [undefined, oldServer('state', 3)])
    expect(encodeTags({ run: 'r', server }).v).toBe(`${major}.${minor}`);
});

const FAILED_AT = 'skip-+abcde-t3000001-i90000000001';

test.each(
  [3, 5, 7, 9].flatMap((count) => [
    [count, FAILED_AT],
    [count, undefined],
  ]),
)('the tags of both groups fit into gossip: %i voters, failed at %s', (count, failedAt) => {
  const tags = {
    ...encodeTags({
      run: 'abcdef012345',
      isTyped: true,
      failedAt,
      server: oldServer('state', count),
    }),
    ...encodeStoreTag({ server: oldServer('store', VOTER_COUNT_MAX - count), isCopy: true }, 10),
  };
  // MessagePack in its old form, after one byte that marks it.
  const bytesOf = ({ length }) => length + (length < 32 ? 1 : 3);
  const bytes = Object.entries(tags).flat().map(bytesOf);
  expect(bytes.reduce((sum, one) => sum + one, 2)).toBeLessThanOrEqual(512);
});

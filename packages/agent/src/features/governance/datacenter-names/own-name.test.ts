import { describe, expect, test } from 'vitest';
import { FIRST_SIGHT_MS, OwnName } from './own-name.js';
import type { NameRecord } from './record.js';
import type { NameView } from './report.js';

/** The cluster `own` has claimed dc1 while `rival` answered. */
const DUPLICATE: NameRecord = {
  datacenter: 'dc1',
  freedMs: 0,
  clusters: [
    { id: 'rival', firstSeenMs: 1, servers: [], returnedMs: 0 },
    {
      id: 'own',
      firstSeenMs: 2,
      servers: [],
      returnedMs: 0,
      check: { isDuplicate: true, atMs: 3 },
    },
  ],
};
const ADMISSION: NameView = { holderId: 'own', admittedForMs: FIRST_SIGHT_MS };
const REFUSAL: NameView = { ...ADMISSION, holderId: 'rival', record: DUPLICATE };

function ownName() {
  const own = new OwnName({
    datacenter: 'dc1',
    clusterId: () => 'own',
    hasLeader: () => true,
    federation: () => ({ id: 'production', members: ['dc1', 'member'] }),
    isLinked: () => true,
    isReached: () => false,
    silenceMsOf: () => undefined,
  });
  const hear = (datacenter: string, view: NameView): void => {
    const report = { clusterId: datacenter, federationId: '', hasLeader: true, view };
    own.step({ type: 'reported', datacenter, report }, 0);
  };
  return { own, hear };
}

describe.each([
  ['member', true],
  ['outsider', false],
])('a linked %s has a say: %s', (sender, hasSay) => {
  test('in opening a copy', () => {
    const { own, hear } = ownName();
    own.step({ type: 'learned', record: DUPLICATE }, 0);
    hear(sender, ADMISSION);
    own.step({ type: 'refresh' }, 0);
    expect([own.isClosed, own.isCopy]).toEqual([!hasSay, !hasSay]);
    expect(own.judgement.record.wasAdmitted).toBe(hasSay);
  });

  test("in passing on an operator's rejection", () => {
    const { own, hear } = ownName();
    const choice = { clusterId: 'rival', atMs: 4, rejected: ['own'] };
    hear(sender, { ...REFUSAL, record: { ...DUPLICATE, choice } });
    expect(own.isClosed).toBe(hasSay);
  });

  test('in closing a duplicate, once all members were asked', () => {
    const { own, hear } = ownName();
    hear(sender, REFUSAL);
    expect(own.isClosed).toBe(false);
    own.step({ type: 'probed' }, 0);
    expect(own.isClosed).toBe(hasSay);
  });
});

test.each([
  ['a cluster that was once admitted for 30 s', true, [true, false]],
  ['a copy for good', false, [true, true]],
])('without answers, a stored refusal closes %s', (_, wasAdmitted, expected) => {
  const { own } = ownName();
  own.step({ type: 'learned', record: { ...DUPLICATE, wasAdmitted } }, 0);
  const closed = [29_999, 30_000].map((nowMs) => {
    own.step({ type: 'probed' }, nowMs);
    return own.isClosed;
  });
  expect(closed).toEqual(expected);
});

import { describe, expect, test } from 'vitest';
import type { Call } from '../call.js';
import { checkChains, type Link } from './chains.js';
import { differenceOf } from './copies.js';
import { checkPermits } from './intentions.js';
import { checkLedger } from './ledger.js';
import {
  CALM,
  callAt,
  details,
  during,
  ending,
  PENDING,
  REFUSED,
  UNKNOWN,
} from './made-up-calls.js';
import { checkNames } from './names.js';
import { checkRecreation } from './recreations.js';
import { checkRevocation } from './revocations.js';
import { checkRepair } from './undo.js';

const PROMOTED = during(['partition', '', 0, 9000], ['promote', 'dc2', 5000, 9000]);
const RESTORED = during(['restore', 'dc1', 500, 600]);

describe('the exceptions of the guides', () => {
  test('a promotion may set aside only writes that its datacenter was not known to hold', () => {
    const inDc2 = { datacenter: 'dc2' };
    expect(PROMOTED.mayBeSetAside(callAt(100))).toBe(true);
    expect(PROMOTED.mayBeSetAside(callAt(100, inDc2))).toBe(false);
    expect(PROMOTED.mayBeSetAside(callAt(100, { ...inDc2, ...PENDING }))).toBe(true);
    expect(PROMOTED.mayBeSetAside(callAt(9001))).toBe(false);
    expect(during(['promote', 'dc2', 5000, 9000]).mayBeSetAside(callAt(100))).toBe(false);
  });

  test('a restore may erase only writes that no other datacenter was known to hold', () => {
    expect(RESTORED.mayBeErased(callAt(100))).toBe(true);
    expect(RESTORED.mayBeErased(callAt(100, { datacenter: 'dc2' }))).toBe(false);
    expect(RESTORED.mayBeErased(callAt(601))).toBe(false);
    expect(during(['restore', 'dc1', 5000, 5100]).mayBeErased(callAt(100))).toBe(false);
  });
});

describe('chains of check-and-set', () => {
  const link = (value: string, over?: string, call: Call = callAt(0), key = 'k'): Link => ({
    key,
    value,
    over,
    call,
  });
  const fork = [link('a'), link('b', 'a'), link('c', 'a')];

  test('a rival may be refused, or stay without an answer', () => {
    const links = [
      link('a'),
      link('b', 'a', callAt(0, UNKNOWN)),
      link('c', 'a', callAt(0, REFUSED)),
      link('d', 'a', callAt(0, UNKNOWN)),
    ];
    expect(checkChains(links, ending({ k: 'b' }), CALM)).toEqual([]);
    expect(details(checkChains(links, ending({ k: 'c' }), CALM))).toEqual(['k had the value c']);
  });

  test('two winners over one value break the promise', () => {
    expect(details(checkChains(fork, ending({ k: 'c' }), CALM))).toEqual([
      'both b and c replaced a in k',
    ]);
  });

  test('a write without an answer counts once somebody has read it', () => {
    const links = [
      link('a', undefined, callAt(0, UNKNOWN)),
      link('b', 'a', callAt(0, REFUSED)),
      link('c'),
    ];
    expect(checkChains(links, ending({ k: 'c' }), CALM)).toHaveLength(1);
  });

  test('after a promotion the losing branch must be listed', () => {
    expect(checkChains(fork, ending({ k: 'c' }, { k: 'b' }), PROMOTED)).toEqual([]);
    expect(checkChains(fork, ending({ k: 'c' }), PROMOTED)).toHaveLength(1);
  });

  test('half a transaction breaks the promise, also without an answer', () => {
    const call = callAt(0, UNKNOWN);
    const links = [link('a', undefined, call), link('a', undefined, call, 'j')];
    expect(checkChains(links, ending({}), CALM)).toEqual([]);
    expect(checkChains(links, ending({ k: 'a' }), CALM)).toHaveLength(1);
  });
});

test('an old index must not fit a key that was created again', () => {
  const calls = { read: callAt(0), deletion: callAt(100), creation: callAt(200) };
  expect(checkRecreation({ ...calls, lateCas: callAt(700, REFUSED) }, CALM)).toEqual([]);
  expect(checkRecreation({ ...calls, lateCas: callAt(700) }, CALM)).toHaveLength(1);
  expect(checkRecreation({ ...calls, lateCas: callAt(700) }, PROMOTED)).toHaveLength(1);
  expect(checkRecreation({ ...calls, lateCas: callAt(700) }, RESTORED)).toEqual([]);
});

describe('the ledger', () => {
  const written = { key: 'k', value: 'v', write: callAt(0) };
  const deleted = { ...written, deletion: callAt(100) };

  test('a write is present, or listed after a promotion', () => {
    expect(checkLedger([written], ending({ k: 'v' }), CALM)).toEqual([]);
    expect(checkLedger([written], ending({}, { k: 'v' }), PROMOTED)).toEqual([]);
    expect(details(checkLedger([written], ending({}), PROMOTED))).toEqual(['k is missing']);
    expect(details(checkLedger([written], ending({}, { k: 'v' }), CALM))).toEqual(['k is missing']);
    expect(details(checkLedger([written], ending({ k: 'w' }), CALM))).toEqual(['k ends as w']);
  });

  test('so is a deletion', () => {
    expect(checkLedger([deleted], ending({}), CALM)).toEqual([]);
    expect(checkLedger([deleted], ending({ k: 'v' }, { k: undefined }), PROMOTED)).toEqual([]);
    expect(details(checkLedger([deleted], ending({ k: 'v' }), PROMOTED))).toEqual(['k is back']);
  });
});

test('a name is granted once, unless a promotion undid a grant', () => {
  const twice = [
    { name: 'n', call: callAt(0) },
    { name: 'n', call: callAt(6000, { datacenter: 'dc2' }) },
  ];
  expect(details(checkNames(twice, ['n'], CALM))).toEqual(['n was granted twice']);
  expect(checkNames(twice, ['n'], PROMOTED)).toEqual([]);
  expect(details(checkNames(twice, ['n', 'n'], PROMOTED))).toEqual(['n exists 2 times']);
  expect(details(checkNames(twice.slice(1), [], CALM))).toEqual(['n is missing']);
});

describe('intentions', () => {
  const [none, web] = [new Set<string>(), new Set(['web'])];

  test('a write may fail only near a fault', () => {
    const permits = [{ source: 'web', allow: callAt(100, { status: 500 }) }];
    expect(checkPermits(permits, { present: none, listed: none }, CALM)).toHaveLength(1);
    expect(checkPermits(permits, { present: none, listed: none }, PROMOTED)).toEqual([]);
  });

  test('an allow may be set aside, and its removal may not', () => {
    const permit = { source: 'web', allow: callAt(0) };
    expect(checkPermits([permit], { present: none, listed: web }, PROMOTED)).toEqual([]);
    expect(details(checkPermits([permit], { present: none, listed: none }, PROMOTED))).toEqual([
      'web is missing',
    ]);
    const revoked = [{ ...permit, revocation: callAt(100) }];
    expect(details(checkPermits(revoked, { present: web, listed: none }, PROMOTED))).toEqual([
      'web is allowed again',
    ]);
  });
});

describe('revocations', () => {
  const deletion = { call: callAt(0), uses: [], lastUses: [] };
  const [granted, denied] = [callAt(100, { status: 404 }), callAt(100, { status: 403 })];

  test("hold at once in the caller's datacenter, unless they are pending", () => {
    expect(checkRevocation({ ...deletion, uses: [denied] }, CALM)).toEqual([]);
    expect(checkRevocation({ ...deletion, uses: [granted] }, CALM)).toHaveLength(1);
    expect(
      checkRevocation({ ...deletion, uses: [{ ...granted, datacenter: 'dc2' }] }, CALM),
    ).toEqual([]);
    expect(
      checkRevocation({ ...deletion, call: callAt(0, PENDING), uses: [granted] }, CALM),
    ).toEqual([]);
  });

  test('outlast a promotion, but not the restore of the only datacenter that held them', () => {
    const revived = { ...deletion, lastUses: [denied, granted] };
    expect(checkRevocation(revived, PROMOTED)).toHaveLength(1);
    expect(checkRevocation(revived, RESTORED)).toEqual([]);
  });
});

test('an undo that is acknowledged restores, and one that is refused does not', () => {
  const done = { key: 'k', good: callAt(0), bad: callAt(100), undo: callAt(200) };
  const refused = { ...done, undo: callAt(200, { status: 409 }) };
  expect(checkRepair(done, ending({ k: 'good' }), CALM)).toEqual([]);
  expect(checkRepair(refused, ending({ k: 'bad' }), CALM)).toEqual([]);
  expect(details(checkRepair(done, ending({ k: 'bad' }), CALM))).toEqual(['k ends as bad']);
  expect(details(checkRepair(refused, ending({}), CALM))).toEqual(['k ends as undefined']);
});

test('copies may differ only in their indexes and locks', () => {
  const copy = (agent: string, entry: object): Call =>
    callAt(0, { agent, text: JSON.stringify([entry]) });
  const first = copy('a', { Key: 'k', ModifyIndex: 1, Session: 's' });
  expect(differenceOf([first, copy('b', { Key: 'k', ModifyIndex: 2 })])).toBeUndefined();
  expect(differenceOf([callAt(0, { agent: 'b', status: 404 }), first])).toBe(
    'a has, and b lacks: {"Key":"k"}',
  );
});

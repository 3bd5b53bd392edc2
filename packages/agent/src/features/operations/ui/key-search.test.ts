import { expect, test } from 'vitest';
import type { AclPermissions } from '../../../request/access-rule.js';
import { toByteString } from '../../../store/byte-string.js';
import { allOf } from '../../../store/filtered.js';
import type { KvPair } from '../../data/kv/table.js';
import { matchingKeys, uiKeys } from './key-search.js';

function pair(key: string, value: string): KvPair {
  const rest = { flags: 0n, lockIndex: 0, session: '', createIndex: 1, modifyIndex: 1 };
  return { key: toByteString(key), value: new TextEncoder().encode(value), ...rest };
}

const pairs = [pair('app/Größe', '1'), pair('app/db', 'host = DB.example (old)'), pair('axb', '')];

function excerpts(text: string, isInValues: boolean): readonly string[] {
  return allOf(matchingKeys(pairs, { text, isInValues })).map(({ excerpt }) => excerpt);
}

test('a search ignores letter case, and takes its text literally', () => {
  expect(excerpts('GRÖß', false)).toHaveLength(1);
  expect(excerpts('a.b', false)).toEqual([]);
  expect(excerpts('', false)).toHaveLength(3);
});

test('values are searched only on demand', () => {
  expect(excerpts('db.example (', false)).toEqual([]);
  expect(excerpts('db.example (', true)).toEqual(['host = DB.example (old)']);
});

test('a long value takes many steps, so that the reader can pause before the next one', () => {
  const steps = [...matchingKeys([pair('a', 'x'.repeat(65_536))], { text: 'y', isInValues: true })];
  expect(steps).toHaveLength(512);
});

test('the answer does not reveal whether a hidden value matches', () => {
  const may: AclPermissions = ({ name }) => name === 'axb';
  const [right, wrong] = ['host = D', 'host = X'].map((text) =>
    uiKeys.rule.show(allOf(matchingKeys(pairs, { text, isInValues: true })), may),
  );
  expect(right).toEqual({ value: [], isTrimmed: true });
  expect(wrong).toEqual(right);
});

import { Buffer } from 'node:buffer';
import { itemKinds } from '@konsul/replicator/core/internal';
import { describe, expect, test } from 'vitest';
import { globalValue } from '../../data/kv/global-keys.js';
import { globalKinds } from '../../registry.js';
import { setAsideView } from './views.js';

const item = {
  atIndex: 7,
  place: 0,
  key: 'global/a',
  kind: itemKinds.kv,
  reason: 'missing',
  isDeleted: false,
  setAsideMs: 0,
  run: 'f'.repeat(16),
  index: 3,
  value: globalValue(42n, Buffer.from('mine')),
};

describe('an item that was set aside', () => {
  test('is shown with flags and value, if it is a key', () => {
    const value = Buffer.from('mine').toString('base64');
    expect(setAsideView(globalKinds, item)).toMatchObject({
      Key: 'global/a',
      Flags: 42,
      Value: value,
      SetAsideAt: null,
    });
    const dated = setAsideView(globalKinds, { ...item, setAsideMs: 1_700_000_000_000 });
    expect(dated).toMatchObject({ SetAsideAt: '2023-11-14T22:13:20.000Z' });
    expect(setAsideView(globalKinds, { ...item, isDeleted: true })).toMatchObject({ Value: null });
  });

  test('is shown as bytes, if its kind is unknown or it is damaged', () => {
    const bytes = Buffer.from('raw');
    const Value = bytes.toString('base64');
    expect(setAsideView(globalKinds, { ...item, kind: 999, value: bytes })).toMatchObject({
      Value,
    });
    expect(setAsideView(globalKinds, { ...item, value: bytes })).toMatchObject({ Value });
  });
});

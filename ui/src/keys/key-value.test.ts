import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { writeOver } from './key-value';

const pair = { Key: 'a/b', Value: '', Flags: 7, ModifyIndex: 12 };
const fetch = vi.fn(async () => new Response('true'));

beforeEach(() => {
  fetch.mockClear();
  vi.stubGlobal('fetch', fetch);
  vi.stubGlobal('sessionStorage', { getItem: () => null });
  vi.stubGlobal('location', { search: '' });
  vi.stubGlobal('document', {
    baseURI: 'http://agent/',
    querySelector: () => ({ content: 'v1/' }),
  });
});

afterEach(() => vi.unstubAllGlobals());

test('a write names the index that was read, keeps the flags, and bypasses the cache', async () => {
  await writeOver(pair.Key, pair, { text: 'new' });
  expect(fetch).toHaveBeenCalledWith(
    'http://agent/v1/kv/a%2Fb?cas=12&flags=7',
    expect.objectContaining({ method: 'PUT', body: 'new', cache: 'no-store' }),
  );
});

test('a key is not deleted if the undo could not restore its flags', async () => {
  const deleting = writeOver(pair.Key, { ...pair, Flags: 2 ** 61 }, { text: undefined });
  await expect(deleting).rejects.toThrow('konsul kv delete');
  expect(fetch).not.toHaveBeenCalled();
});

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { changeOf, hasArrived, textOf, writeOver } from './key-value';

const pair = { Key: 'a/b', Value: '', Flags: 7, LockIndex: 0, CreateIndex: 3, ModifyIndex: 12 };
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
  await writeOver(pair.Key, pair, { value: 'new' });
  expect(fetch).toHaveBeenCalledWith(
    'http://agent/v1/kv/a/b?cas=12&flags=7',
    expect.objectContaining({ method: 'PUT', body: 'new', cache: 'no-store' }),
  );
});

test('a write keeps all digits of large flags, and dots between the slashes of a key', async () => {
  await writeOver('a/../b', { ...pair, Flags: 2n ** 61n + 1n }, { value: 'new' });
  expect(fetch).toHaveBeenCalledWith(
    'http://agent/v1/kv/a%2F..%2Fb?cas=12&flags=2305843009213693953',
    expect.anything(),
  );
});

test('a rollout of a key keeps its flags, names the index that was read, and carries any text', () => {
  const { Value = '', ...rest } = changeOf(pair.Key, pair, 'größe 😀');
  expect(rest).toEqual({ Key: 'a/b', Flags: 7, Index: 12 });
  expect(textOf({ Value })).toBe('größe 😀');
});

test("a write is recognized by its value, and somebody else's is not taken for it", () => {
  const holding = (bytes: string) => ({ ...pair, Value: btoa(bytes), ModifyIndex: 13 });
  const states = [pair, holding('mine'), holding('theirs'), holding('\xff'), undefined];
  const arrivals = (value: string | Uint8Array | undefined): number[] =>
    states.flatMap((present, at) => (hasArrived({ before: pair, value }, present) ? [at] : []));
  expect(arrivals('mine')).toEqual([1]);
  expect(arrivals(Uint8Array.of(255))).toEqual([3]);
  expect(arrivals(undefined)).toEqual([4]);
  expect(arrivals('')).toEqual([]);
});

import { expect, test, vi } from 'vitest';
import { AnswerCache, type Cacheable } from './answer-cache.js';

const answerOf = (bytes: number): Cacheable => ({ bytes, release: vi.fn() });

test('room is made by the oldest answer that was not used', () => {
  const cache = new AnswerCache(30);
  const [used, unused] = [answerOf(10), answerOf(10)];
  cache.keep('used', used);
  cache.keep('unused', unused);
  cache.keep('newer', answerOf(10));
  cache.find('used');
  expect(cache.keep('newest', answerOf(10))).toBe(true);
  expect(unused.release).toHaveBeenCalledOnce();
  expect([cache.find('used'), cache.find('unused')]).toEqual([used, undefined]);
});

test('a held answer keeps its watches and its room until it is let go', () => {
  const cache = new AnswerCache(10);
  const [held, refused] = [answerOf(10), answerOf(10)];
  cache.keep('held', held);
  cache.pin(held);
  expect(cache.keep('other', refused)).toBe(false);
  expect(refused.release).toHaveBeenCalledOnce();
  cache.drop('held', held);
  expect(held.release).not.toHaveBeenCalled();
  cache.unpin(held);
  expect(held.release).toHaveBeenCalledOnce();
  expect(cache.keep('other', answerOf(10))).toBe(true);
});

test('pinned answers do not hide the one that can make room', () => {
  const cache = new AnswerCache(1001);
  for (let number = 0; number < 1000; number += 1) {
    const pinned = answerOf(1);
    cache.keep(`pinned ${number}`, pinned);
    cache.pin(pinned);
  }
  cache.keep('unused', answerOf(1));
  expect(cache.keep('too large', answerOf(2))).toBe(false);
  expect(cache.size).toBe(1001);
  expect(cache.keep('newest', answerOf(1))).toBe(true);
  expect(cache.find('unused')).toBeUndefined();
});

test('an answer can make room again once it is unpinned', () => {
  const cache = new AnswerCache(10);
  const first = answerOf(10);
  cache.keep('first', first);
  cache.pin(first);
  cache.unpin(first);
  expect(cache.keep('second', answerOf(10))).toBe(true);
  expect(first.release).toHaveBeenCalledOnce();
});

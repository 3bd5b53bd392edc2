import { expect, test, vi } from 'vitest';
import { type Keepable, KeptAnswers } from './kept-answers.js';

const answerOf = (bytes: number): Keepable => ({ bytes, release: vi.fn() });

test('room is made by the oldest answer that was not used', () => {
  const kept = new KeptAnswers(30);
  const [used, unused] = [answerOf(10), answerOf(10)];
  kept.keep('used', used);
  kept.keep('unused', unused);
  kept.keep('newer', answerOf(10));
  kept.find('used');
  expect(kept.keep('newest', answerOf(10))).toBe(true);
  expect(unused.release).toHaveBeenCalledOnce();
  expect([kept.find('used'), kept.find('unused')]).toEqual([used, undefined]);
});

test('a held answer keeps its watches and its room until it is let go', () => {
  const kept = new KeptAnswers(10);
  const [held, refused] = [answerOf(10), answerOf(10)];
  kept.keep('held', held);
  kept.hold(held);
  expect(kept.keep('other', refused)).toBe(false);
  expect(refused.release).toHaveBeenCalledOnce();
  kept.drop('held', held);
  expect(held.release).not.toHaveBeenCalled();
  kept.letGo(held);
  expect(held.release).toHaveBeenCalledOnce();
  expect(kept.keep('other', answerOf(10))).toBe(true);
});

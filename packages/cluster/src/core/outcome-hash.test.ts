import { expect, test } from 'vitest';
import { OutcomeHash } from './outcome-hash.js';

function hashOf(outcomes, origin = 0) {
  const hash = new OutcomeHash();
  hash.load(origin);
  for (const [at, outcome] of outcomes.entries()) hash.add(origin + at + 1, outcome);
  return hash;
}

test('a copy differs from the first other outcome on, and no earlier checkpoint undoes that', () => {
  const [leader, own] = [hashOf([5, 6, 7]), hashOf([5, 7, 6])];
  expect([own.compare(leader.at(1)), own.differs]).toEqual([false, false]);
  expect([own.compare(leader.at(3)), own.differs]).toEqual([true, true]);
  expect([own.compare(leader.at(1)), own.differs]).toEqual([false, true]);
  expect([own.compare(hashOf([5, 7, 6]).checkpoint), own.differs]).toEqual([true, false]);
});

test('a hash that began on a state of release 0.4 continues that of the leader', () => {
  const [leader, own] = [hashOf([5, 6, 7, 8, 9]), hashOf([7, 8, 0], 2)];
  expect([own.compare(leader.at(1)), own.compare(leader.at(3)), own.differs]).toEqual([
    false,
    true,
    false,
  ]);
  expect(own.at(4)).toEqual(leader.at(4));
  own.compare(leader.at(5));
  expect([own.compare(hashOf([1], 4).checkpoint), own.differs]).toEqual([false, true]);
});

test('the result of an audit outlasts a restart and equal outcomes, until the copy is accepted', () => {
  const [leader, own, restarted] = [hashOf([5]), hashOf([5]), hashOf([1, 2])];
  own.invalidate(42);
  restarted.load(1, JSON.parse(JSON.stringify(own.saved)));
  expect([restarted.differs, restarted.checkpoint]).toEqual([true, own.at(1)]);
  restarted.compare(leader.checkpoint);
  expect(restarted.differs).toBe(true);
  restarted.accept();
  expect(restarted.differs).toBe(false);
});

test('only the newest indexes since a restore are known', () => {
  const hash = hashOf(Array(40_000).fill(1));
  expect([7_232, 7_233].map((index) => hash.at(index)?.index)).toEqual([undefined, 7_233]);
  expect(hash.at(40_005)).toEqual({ ...hash.checkpoint, index: 40_005 });
  hash.load(40_001);
  expect([hash.index, hash.at(40_000)]).toEqual([40_001, undefined]);
});

test("an audit's result can be taken back while the outcomes agree, also after a restart", () => {
  const [leader, own, restarted] = [hashOf([5, 6]), hashOf([5]), hashOf([])];
  own.invalidate(42);
  own.add(2, 6);
  expect(own.compare(leader.checkpoint)).toBe(false);
  restarted.load(2, own.saved);
  restarted.revalidate();
  expect([restarted.differs, restarted.checkpoint]).toEqual([false, leader.checkpoint]);
});

test("an audit's result stays if the outcomes differ before or after it", () => {
  const [leader, before, after] = [hashOf([5, 6]), hashOf([5, 7]), hashOf([5])];
  before.compare(leader.checkpoint);
  for (const own of [before, after]) own.invalidate(42);
  after.add(2, 7);
  expect(after.compare(leader.checkpoint)).toBe(true);
  for (const own of [before, after]) own.revalidate();
  expect([before.differs, after.differs]).toEqual([true, true]);
});

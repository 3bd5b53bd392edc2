import { expect, test } from 'vitest';
import { noOpinion, type Opinion, verdictOf } from './opinions.js';

const passing: Opinion = { kind: 'answer', status: 'passing', output: '200' };
const broken: Opinion = { kind: 'answer', status: 'critical', output: '500' };
const silence: Opinion = { kind: 'silence', status: 'critical', output: 'refused' };
const failure: Opinion = { kind: 'failure', status: 'critical', output: 'outside' };
const none = noOpinion('busy');

test('any answer counts, and the best one wins', () => {
  expect(verdictOf([silence, failure, broken], 3)).toBe(broken);
  expect(verdictOf([broken, none, passing], 3)).toBe(passing);
});

test('silence needs two servers, unless there is only one', () => {
  expect(verdictOf([silence, none, silence], 3)).toBe(silence);
  expect(verdictOf([silence], 1)).toBe(silence);
  for (const opinions of [[silence, none, none], [silence], [failure, none], [none, none]]) {
    expect(verdictOf(opinions, 3).kind).toBe('none');
  }
  expect(verdictOf([none], 1)).toEqual(none);
});

test('a target that fails otherwise for one server is not silent', () => {
  expect(verdictOf([silence, failure], 2)).toBe(failure);
});

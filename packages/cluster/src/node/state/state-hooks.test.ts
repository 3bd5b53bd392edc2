import { expect, test } from 'vitest';
import { copyOf, serverOf } from '../../../test/copy-parts.js';
import { skipValue } from '../../core/skip.js';
import { stateHooks } from './state-hooks.js';

const POSITION = { term: 2, index: 7 };
const VALUE = skipValue('a.b.c', POSITION);

async function hooksOf(recover, facts) {
  const copy = await copyOf();
  const { server, show, raft } = serverOf(copy, facts);
  const announced = [];
  server.own = server.status.own;
  server.noteSkipped = async (skipped) => Object.assign(server.own, { skipped });
  raft.status = () => ({ commitIndex: 10 });
  const membership = { announceFailure: (value) => announced.push(value) };
  const hooks = stateHooks(() => server, { host: copy.host, membership, recover });
  return {
    hooks,
    show,
    announced,
    fail: () => copy.run(hooks.onFailure(POSITION, new Error('overflow'))),
  };
}

test('only a leader has a term and no lag, and without a leader the lag is unknown', async () => {
  const { hooks, show } = await hooksOf();
  expect([hooks.leadingTerm(), hooks.lagOf(7)]).toEqual([2, 0]);
  show({ leaderId: 'b' });
  expect([hooks.leadingTerm(), hooks.lagOf(7)]).toEqual([undefined, 3]);
  show({ leaderId: undefined });
  expect(hooks.lagOf(7)).toBe(Number.POSITIVE_INFINITY);
});

test('a command at which all fail is skipped only with the value that the error names', async () => {
  const failed = { failedAt: VALUE, appliedIndex: 6, skipped: [] };
  const facts = { reports: { a: failed, b: failed, c: failed } };
  await expect((await hooksOf(undefined, facts)).fail()).rejects.toThrow(VALUE);
  const { hooks, fail, announced } = await hooksOf(VALUE, facts);
  expect(hooks.isSkipped(POSITION)).toBe(false);
  await fail();
  expect([POSITION, { term: 3, index: 7 }].map(hooks.isSkipped)).toEqual([true, false]);
  expect(announced).toEqual([VALUE, undefined]);
});

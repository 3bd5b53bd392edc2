import { expect, test } from 'vitest';
import { FAILED, plainMember, survivorView, viewOf } from '../../test/views.js';
import { lastResort } from './recovery.js';
import { chooseSkip, skippedCommands } from './skip.js';

const VALUE = 'skip-a.b.c-t2-i8';
const STUCK = { failedAt: VALUE, appliedIndex: 7 };
const BEHIND = { appliedIndex: 7 };

function choose({ reports, ...facts }, more?) {
  const view = viewOf({ reports: { a: STUCK, b: STUCK, c: STUCK, ...reports }, ...facts });
  const failed = { position: { term: 2, index: 8 }, recover: VALUE, waitedMs: 1_500, ...more };
  return Object.values(chooseSkip(view, failed)).join(': ');
}

test.each([
  [{}, {}, /^skip$/],
  [
    { reports: { b: { skipped: [VALUE], appliedIndex: 9 } } },
    { recover: undefined, waitedMs: 0 },
    /^skip$/,
  ],
  [{ servers: { c: FAILED }, reports: { c: null } }, { waitedMs: 10_000 }, /^skip$/],
  [{ reports: { c: BEHIND } }, { waitedMs: 10_000 }, /^skip$/],
  [{}, { waitedMs: 1_499 }, /^wait: it asks/],
  [{ servers: { c: FAILED }, reports: { c: null } }, { waitedMs: 9_999 }, /^wait: c:1 may have/],
  [{ servers: { d: {} }, reports: { d: null } }, { waitedMs: 99_000 }, /^wait: d:1 may have/],
  [{ reports: { b: BEHIND, c: null } }, { waitedMs: 99_000 }, /^wait: .*majority/],
  [
    { reports: { c: { appliedIndex: 8 } } },
    {},
    /^stop: c:1 has applied the command, so recover has no/,
  ],
  [
    { reports: { c: { appliedIndex: 8 } } },
    { recover: undefined },
    /^stop: c:1 has applied the command$/,
  ],
  [{}, { recover: 'skip-a.b.c-t2-i7' }, /^stop: .*recover: 'skip-a.b.c-t2-i8'/],
])('%j, %j: %s', (facts, more, choice) => {
  expect(choose(facts, more)).toMatch(choice);
});

test('all servers come to know the newest skipped commands', () => {
  const values = Array.from({ length: 65 }, (_, index) => `skip-g-t2-i${index}`);
  const [older, newer] = [values.slice(0, 64), values.slice(1)];
  const merged = (own, other) =>
    skippedCommands(viewOf({ own: { skipped: own }, reports: { b: { skipped: other } } }));
  expect(merged(older, newer)).toEqual(newer);
  expect(merged(newer, older)).toBe(newer);
});

test('a member that has not reached the command advises no recovery from its own log', () => {
  const others = [{ ...plainMember('x', 'failed'), failedAt: VALUE }];
  const adviceAt = (appliedIndex) =>
    lastResort(survivorView({ others, reports: { a: { appliedIndex } } }));
  expect(adviceAt(7)).toMatch(/^x:1 has stopped at a command.*recover: 'skip-/);
  expect(adviceAt(8)).toContain("recover: 'a-t2-i10'");
});

test('after a minute it names its own log, too, since a disk that dies also stops at a command', () => {
  const facts = {
    others: [{ ...plainMember('x', 'failed'), failedAt: VALUE }],
    reports: { a: BEHIND },
  };
  expect(lastResort(survivorView({ leaderlessMs: 59_999, ...facts }))).not.toContain('a-t2-i10');
  expect(lastResort(survivorView({ leaderlessMs: 60_000, ...facts }))).toMatch(/skip-.*a-t2-i10/);
});

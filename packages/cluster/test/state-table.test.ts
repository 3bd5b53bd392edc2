import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { STATES } from '../src/core/server-state.js';

test('the states are those of the table in ADR 50', () => {
  const path = '../../../docs/adr/0050-a-group-is-named-by-its-first-voters.md';
  const rows = readFileSync(new URL(path, import.meta.url), 'utf8').matchAll(
    /^\| `(.+?)` \|.+?\| (yes|no) \| (yes|no) \|/gm,
  );
  expect(Object.entries(STATES)).toEqual(
    [...rows].map(([, state, part, ready]) => [
      state,
      { takesPart: part === 'yes', staysReady: ready === 'yes' },
    ]),
  );
});

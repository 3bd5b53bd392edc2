import type { WriteOperation } from '@konsul/replicator/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fallbackWrites } from '../../../../test/support/global-requests.js';
import { keyWrite, PrimaryLog } from '../../../../test/support/primary-log.js';
import { writtenFormat } from '../../../store/log-format.js';
import { treeOf } from '../../../store/state.js';
import { versionTable } from '../../global/federation/table.js';
import { historyUndo } from './endpoints.js';
import { EntryHistory } from './entry-history.js';
import { globalHistoryHead } from './global-kinds.js';
import { VALUE_BYTES_MAX } from './revisions.js';
import {
  CHANGE_PREFIX,
  changeTable,
  HEAD_KEY,
  headCodec,
  historySizeTable,
  sizeOf,
} from './table.js';

const A = 'global/a';
const PREVIOUS = { to: undefined, expected: undefined };

/** The log of a primary that records the time and the author of each write. */
class StampingLog extends PrimaryLog {
  bytesMax = 33_554_432;

  stamped(accessorId: string, ...operations: readonly WriteOperation[]): string | undefined {
    const timeMs = this.holder.appliedIndex;
    const head = { timeMs, accessorId, datacenter: 'dc1', rolloutId: '', bytesMax: this.bytesMax };
    const value = headCodec.encode(head);
    return this.write(...operations, {
      type: 'set',
      key: HEAD_KEY,
      kind: globalHistoryHead.number,
      value,
    });
  }

  /** The revisions of a key as `number value writer`. */
  lines(key: string): readonly string[] {
    return new EntryHistory(this.holder.state, key).shown.map(({ number, state, value, stamp }) => {
      const text = state === 'present' ? Buffer.from(value.subarray(8)).toString() : state;
      return `${number} ${text} ${stamp?.accessorId ?? '?'}`;
    });
  }

  undoOf(key: string): readonly WriteOperation[] {
    return fallbackWrites(historyUndo, { entry: key, ...PREVIOUS }, this.holder.state);
  }

  get storedBytes(): number {
    const rows = [...treeOf(this.holder.state, changeTable).entries()];
    return rows.reduce((sum, { value }) => sum + sizeOf(value), 0);
  }
}

// One key is another key followed by NUL and a digit. This tests for collisions, since NUL also
// separates an entry's key from its history slot.
const KEYS = [A, `${A}\x001`, 'global/b'];
const values = fc.option(fc.constantFrom('x', 'y', 'z'.repeat(900)), { nil: undefined });
const writes = fc.array(
  fc.uniqueArray(fc.tuple(fc.constantFrom(...KEYS), values), { selector: ([key]) => key }),
  {
    maxLength: 60,
    size: 'max',
  },
);

test('the history is the end of a full record of all changes, and stays within its size', async () => {
  await fc.assert(
    fc.property(writes, fc.constantFrom(4500, 1_000_000), (all, bytesMax) => {
      const log = Object.assign(new StampingLog(), { bytesMax });
      const record = new Map(KEYS.map((key) => [key, [{ text: 'absent', writer: '?' }]]));
      for (const [at, changes] of all.entries()) {
        log.stamped(`w${at}`, ...changes.map(([key, text]) => keyWrite(key, text)));
        for (const [key, text = 'absent'] of changes) {
          const known = record.get(key) ?? [];
          if (known[0]?.text !== text) known.unshift({ text, writer: `w${at}` });
        }
        expect(log.storedBytes).toBeLessThanOrEqual(bytesMax);
      }
      expect(treeOf(log.holder.state, historySizeTable).get('')?.bytes ?? 0).toBe(log.storedBytes);
      for (const [key, known] of record) {
        const lines = log.lines(key).map((line) => line.split(' '));
        if (bytesMax > 4500 && known.length > 1)
          expect(lines).toHaveLength(Math.min(11, known.length));
        for (const [place, [, text, writer]] of lines.entries()) {
          const isOldest = place === lines.length - 1;
          expect({ text, writer }).toEqual({ ...known[place], ...(isOldest && { writer: '?' }) });
        }
      }
    }),
    { numRuns: 20 },
  );
});

test('nothing is recorded, and the log keeps its format, until a write is stamped', () => {
  const log = new StampingLog();
  log.write(keyWrite(A, 'early'));
  expect(writtenFormat(log.holder.state)).toBe(2);
  log.stamped('ann', keyWrite(A, 'late'));
  log.write(keyWrite(A, 'locked'));
  expect(log.lines(A)).toEqual(['3 locked ?', '2 late ann', '1 early ?']);
});

test('an undo never skips a change that was not recorded', () => {
  const log = new StampingLog();
  log.stamped('ann', keyWrite(A, 'one'));
  log.stamped('ann', keyWrite(A, 'two'));
  log.write({ type: 'delete', key: HEAD_KEY }, keyWrite(A, 'unrecorded'));
  expect(log.lines(A)).toEqual(['3 unrecorded ?', '2 unknown ann', '1 one ann', '0 absent ?']);
  expect(() => log.undoOf(A)).toThrow('does not hold the value of revision 2; it holds: 1, 0');
  log.stamped('bob', keyWrite(A, 'four'));
  expect(log.lines(A).slice(0, 2)).toEqual(['4 four bob', '3 unrecorded ?']);
});

test.each([
  ['written', 'bad', ['newer']],
  ['written and changed back', 'bad', ['newer', 'bad']],
  ['created and deleted again', undefined, ['newer', undefined]],
])('the primary refuses an undo if the entry was %s since the plan', (_, bad, since) => {
  const log = new StampingLog();
  for (const text of ['good', bad]) log.stamped('ann', keyWrite(A, text));
  const undo = log.undoOf(A);
  for (const text of since) log.stamped('bob', keyWrite(A, text));
  expect(log.stamped('ann', ...undo)).toBe('conflict');
  expect(log.stamped('ann', ...log.undoOf(A))).toBeUndefined();
});

test('a value above the limit is not kept, but its writer is', () => {
  const log = new StampingLog();
  log.stamped('ann', keyWrite(A, 'x'.repeat(VALUE_BYTES_MAX)));
  log.stamped('bob', keyWrite(A, 'small'));
  expect(log.lines(A)).toEqual(['2 small bob', '1 unknown ann', '0 absent ?']);
});

test('a busy entry leaves no tombstones, and the history can be deleted', () => {
  const log = new StampingLog();
  for (let at = 0; at < 50; at += 1) log.stamped('ann', keyWrite(A, `v${at}`));
  expect(treeOf(log.holder.state, versionTable).count(CHANGE_PREFIX)).toBe(10);
  log.write({ type: 'delete', key: HEAD_KEY }, { type: 'delete-prefix', prefix: CHANGE_PREFIX });
  expect(treeOf(log.holder.state, historySizeTable).get('')).toEqual({ bytes: 0 });
  expect(() => log.undoOf(A)).toThrow('the history is off');
});

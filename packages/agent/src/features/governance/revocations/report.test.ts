import { itemKinds, type Run, type TakeOver } from '@konsul/replicator/core/internal';
import { expect, test } from 'vitest';
import { emptyState } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { GLOBAL_TOKENS } from '../../access/acl/table.js';
import { NAMED_MAX } from '../../global/federation/reduce.js';
import { federationRoleTable, roleOf, versionTable } from '../../global/federation/table.js';
import { stateSchema } from '../../state-machine.js';
import { reportsBefore } from './report.js';
import { INTENTIONS_PREFIX } from './sources.js';

const claim = { cuts: 0, epoch: 1, primary: 'dc1' };
const runOf = (run: string, end: number): Run => ({ ...claim, run, start: 1, end });

function begin(line: readonly Run[]): StateTransaction {
  const empty = emptyState(stateSchema);
  const transaction = new StateTransaction(empty, 1);
  transaction.table(federationRoleTable).put({ ...roleOf(empty), line });
  return transaction;
}

function answerOf(parts: Partial<TakeOver>): TakeOver {
  const nothing = { line: [], members: [], gone: [], items: [], absent: [] };
  return { revision: 0, claim, ...nothing, isCompared: true, rest: undefined, ...parts };
}

test('many small revocations are cut into reports that every primary accepts', () => {
  const { state } = begin([runOf('a', 9)]).commit();
  const items = Array.from({ length: 2 * NAMED_MAX + 1 }, (_, at) => ({
    key: GLOBAL_TOKENS + at,
    kind: itemKinds.aclToken,
    version: { run: 'a', index: 2 },
    value: Uint8Array.of(1),
  }));
  const reports = reportsBefore(state, answerOf({ line: [runOf('a', 5)], items }));
  expect(reports.map((report) => report.items.length)).toEqual([NAMED_MAX, NAMED_MAX, 1]);
});

test.each([
  ['is lost if the primary never received it', [runOf('a', 9)], 1],
  ['is not lost if it came from the primary, which kept it', [runOf('a', 5), runOf('b', 2)], 0],
])('a deletion of intentions beyond the history of the primary %s', (_, line, reportCount) => {
  const key = `${INTENTIONS_PREFIX}db`;
  const kind = itemKinds.intention;
  const transaction = begin(line);
  transaction
    .table(versionTable)
    .put({ key, kind, run: 'a', index: 7, isDeleted: true, atIndex: 1 });
  const items = [{ key, kind, version: { run: 'b', index: 3 }, value: Uint8Array.of(1) }];
  const answer = answerOf({ line: [runOf('a', 5), runOf('b', 3)], items });
  expect(reportsBefore(transaction.commit().state, answer)).toHaveLength(reportCount);
});

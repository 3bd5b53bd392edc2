import { demandAll, refusalFor } from '../../../kit/access-rules.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import { tablesIndex } from '../../../store/state.js';
import { globalPermissions } from '../../global/federation/global-rights.js';
import { planInputOf, planOf } from '../../global/federation/requests/plan.js';
import { demandsOf } from '../../global/federation/write-rights.js';
import type { GlobalEndpoint, GlobalRule } from '../../global-rule.js';
import { EntryHistory } from './entry-history.js';
import {
  type HistoryRequest,
  historyRequestCodec,
  revisionsCodec,
  type ShownRevision,
  type UndoOutcome,
  type UndoRequest,
  undoOutcomeCodec,
  undoRequestCodec,
} from './messages.js';
import { changesPrefix, changeTable } from './table.js';

const reader = demandAll<HistoryRequest>(
  ({ entry }, state) => new EntryHistory(state, entry).readDemands,
);

/** The revisions of a global entry, newest first. */
export const historyGet: ReadEndpoint<HistoryRequest, readonly ShownRevision[]> = {
  name: 'GlobalHistory.Get',
  kind: 'read',
  globalRead: () => 'item',
  rule: reader,
  request: historyRequestCodec,
  response: revisionsCodec,
  read(state, { entry }, watch) {
    const history = new EntryHistory(state, entry);
    const value = history.shown;
    // If the entry has no revisions yet, watch the changes of all entries. The key of a policy or
    // role is unknown until it has been created, so it cannot be watched alone.
    watch.addPrefix(changeTable.name, value.length === 0 ? '' : changesPrefix(history.key));
    return { index: tablesIndex(state, changeTable), value };
  },
};

const undoRule: GlobalRule<UndoRequest, UndoOutcome> = {
  subjects: ({ entry }, state) => new EntryHistory(state, entry).subjects,
  run: (transaction, request, nowMs) =>
    new EntryHistory(transaction.base, request.entry).undo(transaction, request, nowMs),
  isMet: ({ isDone }) => isDone,
  mayRevoke: () => true,
};

/** Restores an earlier revision by an ordinary global write. */
export const historyUndo: ServerEndpoint<UndoRequest, UndoOutcome> &
  GlobalEndpoint<UndoRequest, UndoOutcome> = {
  name: 'GlobalHistory.Undo',
  kind: 'server',
  rule: {
    ...reader,
    // Demand the read right, too, because the error of a refused undo reveals something about the
    // history.
    authorise(request, state, may) {
      const input = planInputOf(undoRule, request, state);
      const { operations } = planOf(undoRule, request, { ...input, nowMs: 0 });
      // An undo without effect here may have one in the primary, so it needs the rights of a write.
      const history = new EntryHistory(input.state, request.entry);
      const writes = operations.length > 0 ? operations : [history.someWrite];
      const writeDemands = writes.flatMap((operation) => demandsOf(operation, state, may));
      return (
        refusalFor(history.readDemands, may) ?? refusalFor(writeDemands, globalPermissions(may))
      );
    },
  },
  request: undoRequestCodec,
  response: undoOutcomeCodec,
  isLeaderOnly: true,
  // A retry is unsafe: a second undo would revert the first.
  isRepeatable: false,
  global: undoRule,
};

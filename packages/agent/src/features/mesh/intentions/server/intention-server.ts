import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import type {
  CallRule,
  CommitWrite,
  PendingWrite,
  WriteResult,
} from '../../../../request/call-rule.js';
import { requireWanted, WriteOrder } from '../../../../request/write-order.js';
import { type State, treeOf } from '../../../../store/state.js';
import { configApply, configDelete } from '../../config-entries/endpoints.js';
import { configTable, entryKey } from '../../config-entries/table.js';
import { editedEntry, type IntentionEdit } from '../edit.js';
import { intentionApply, intentionEdit } from '../endpoints.js';
import { INTENTIONS_KIND } from '../model.js';

export interface IntentionServer extends ServerModule {
  readonly callRule: CallRule;
}

export interface IntentionServerParts {
  readonly holder: { readonly state: State };
  readonly consensus: Pick<ServerParts['consensus'], 'verifyLeadership'>;
}

const ENTRY_WRITERS: ReadonlySet<string> = new Set(
  [intentionEdit, intentionApply, configApply, configDelete].map(({ name }) => name),
);

/**
 * Executes conditional changes of intentions outside a federation. The log has no command with their
 * conditions, so the leader makes each change while no other write of its destination is under way.
 */
export function intentionServer(server: IntentionServerParts): IntentionServer {
  const order = new WriteOrder();
  return {
    callRule: {
      interceptWrite(write, next) {
        const { endpoint, call } = write;
        if (!ENTRY_WRITERS.has(endpoint.name)) return next(write);
        const [subject] = endpoint.global?.subjects(call.request, server.holder.state) ?? [];
        if (subject?.type !== 'change') return next(write);
        const isEdit = endpoint.name === intentionEdit.name;
        return order.run(subject.key, isEdit, (hasWaited) => {
          if (hasWaited) requireWanted(write);
          return isEdit ? edit(server, write, next) : next(write);
        });
      },
    },
  };
}

/**
 * Writes the edited entry by check-and-set. That fails only for a write that this leader has not
 * ordered, such as a restore, and then the edit is made on the new entry.
 */
async function edit(
  { holder, consensus }: IntentionServerParts,
  write: PendingWrite,
  next: CommitWrite,
): Promise<WriteResult> {
  const wanted = write.call.request as IntentionEdit;
  const key = { kind: INTENTIONS_KIND, name: wanted.command.destination };
  for (let isVerified = false; ; requireWanted(write)) {
    const { state } = holder;
    const entry = treeOf(state, configTable).get(entryKey(key.kind, key.name));
    const changed = editedEntry(entry, wanted);
    if (changed === 'unchanged' || changed === 'duplicate') {
      if (isVerified) return { answer: changed };
      // This answer passes no log, and a deposed leader would give it from an outdated entry.
      await consensus.verifyLeadership(write.call.signal);
      isVerified = true;
      continue;
    }
    const condition = { isConditional: true, expectedIndex: entry?.modifyIndex ?? 0 };
    const command =
      changed === 'deleted'
        ? configDelete.command({ ...key, ...condition }, undefined, state)
        : configApply.command({ entry: changed, ...condition }, undefined, state);
    if (!(command instanceof Uint8Array)) return { answer: command };
    const result = await next({ ...write, command });
    if (result.answer !== 'unchanged') return result;
  }
}

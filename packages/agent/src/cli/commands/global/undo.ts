import type * as api from '@konsul/client/api';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags, durableFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { confirmFlags, isConfirmed } from '../../confirm.js';
import {
  entryArgument,
  findRevision,
  KEY_FORMS,
  readHistory,
  revisionFlag,
  valueLine,
  writerOf,
} from './revisions.js';

/** `global undo`. */
export const globalUndo: CliCommand = {
  usage: '[options] KEY',
  help: `Restores the previous value of a global entry in all datacenters. The undo fails and changes nothing if somebody writes the entry after the command has read its history. Root certificates have a history, but cannot be restored. The undo is a change itself, so a second undo reverts the first; use -to to go further back. A halted or aborted rollout needs no undo: it is rolled back already, and is not in the history. ${KEY_FORMS}`,
  flags: [
    ...clientFlags,
    ...confirmFlags,
    ...durableFlags,
    ...valueFlags({
      cas: 'Change nothing unless this is the current revision. Default: the one that the command shows.',
      datacenter: 'Datacenter to ask.',
      to: 'The revision to restore. Default: the one before the current one.',
    }),
  ],
  async run(context) {
    const { client, flags, say } = context;
    const entry = entryArgument(context);
    const [to, cas] = ['to', 'cas'].map((name) => revisionFlag(context, name));
    const history = await readHistory(context, entry);
    const [current] = history;
    if (current === undefined)
      throw new AgentError('UNEXPECTED_RESPONSE', `The history of ${entry} is empty`);
    const number = current.Revision;
    const wanted = findRevision(history, to ?? number - 1);
    // Skip the confirmation if the undo cannot succeed. The request is still sent, so that the
    // agent refuses it and says why.
    const isPossible = wanted !== undefined && wanted.State !== 'unknown';
    if (isPossible && !(await isConfirmed(context, planOf(current, wanted)))) return 2;
    const query = { cas: cas ?? number, to };
    // Identify the entry by the key that the user was shown: a policy's name may meanwhile refer to
    // a different policy.
    const call = client.call('PUT /v1/global/undo/*entry', {
      params: { entry: current.Key },
      query,
    });
    const outcome = await attempt('Error undoing', call);
    say(flags.text('format') === 'json' ? JSON.stringify(outcome) : resultOf(outcome));
    return 0;
  },
};

function planOf(current: api.GlobalRevision, wanted: api.GlobalRevision): readonly string[] {
  const key = current.Key;
  const describe = (revision: api.GlobalRevision, other: api.GlobalRevision): string =>
    `revision ${revision.Revision} by ${writerOf(revision)}: ${valueLine(revision, other)}`;
  const revivesToken =
    key.startsWith('acl-token/') && current.State === 'absent' && wanted.State === 'present';
  return [
    `${key} changes in all datacenters`,
    `  from ${describe(current, wanted)}`,
    `  to   ${describe(wanted, current)}`,
    ...(revivesToken ? ['The secret of the deleted token becomes valid again.'] : []),
  ];
}

function resultOf(outcome: api.GlobalUndoResult): string {
  const revision = `revision ${outcome.Restored}`;
  const rollout = outcome.Rollout;
  if (rollout !== undefined) return `Rollout ${rollout} restores ${revision} in waves.`;
  return outcome.Changed
    ? `Restored ${revision}.`
    : `The entry has the value of ${revision} already.`;
}

import { valueFlags } from '@konsul/runtime/command-line';
import { view } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { confirmFlags, isConfirmed } from '../../confirm.js';
import type { JsonView } from '../../json-view.js';
import {
  entryArgument,
  entryPath,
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
    const [current = history] = history.items();
    const number = current.field('Revision').number() ?? 0;
    const wanted = findRevision(history, to ?? number - 1);
    // Skip the confirmation if the undo cannot succeed. The request is still sent, so that the
    // agent refuses it and says why.
    const isPossible = wanted !== undefined && wanted.field('State').text() !== 'unknown';
    if (isPossible && !(await isConfirmed(context, planOf(current, wanted)))) return 2;
    const query = { cas: String(cas ?? number), to: to?.toString() };
    // Identify the entry by the key that the user was shown: a policy's name may meanwhile refer to
    // a different policy.
    const path = entryPath('undo', current.field('Key').text());
    const outcome = await view('Error undoing', client, { method: 'PUT', path, query });
    say(flags.text('format') === 'json' ? JSON.stringify(outcome.raw()) : resultOf(outcome));
    return 0;
  },
};

function planOf(current: JsonView, wanted: JsonView): readonly string[] {
  const key = current.field('Key').text();
  const describe = (revision: JsonView, other: JsonView): string =>
    `revision ${revision.field('Revision').text()} by ${writerOf(revision)}: ${valueLine(revision, other)}`;
  const revivesToken =
    key.startsWith('acl-token/') &&
    current.field('State').text() === 'absent' &&
    wanted.field('State').text() === 'present';
  return [
    `${key} changes in all datacenters`,
    `  from ${describe(current, wanted)}`,
    `  to   ${describe(wanted, current)}`,
    ...(revivesToken ? ['The secret of the deleted token becomes valid again.'] : []),
  ];
}

function resultOf(outcome: JsonView): string {
  const revision = `revision ${outcome.field('Restored').text()}`;
  const rollout = outcome.field('Rollout').text();
  if (rollout !== '') return `Rollout ${rollout} restores ${revision} in waves.`;
  return outcome.field('Changed').isTrue()
    ? `Restored ${revision}.`
    : `The entry has the value of ${revision} already.`;
}

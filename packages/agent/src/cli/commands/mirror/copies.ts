import { booleanFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { awaitsAcceptance } from '../../../features/data/mirrors/definition.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { oneLine } from '../../printable.js';
import { findMirror } from './find.js';

export const mirrorAccept: CliCommand = {
  usage: '[options] FOLDER',
  help: 'Lets the copy in FOLDER follow the cluster that has replaced its source, or the source that differs from its adopted keys. The copy then loses the keys that this cluster lacks, and takes its values, also older ones. To keep them, use `mirror write-back` instead.',
  flags: serverFlags,
  async run(context) {
    const { mirror, copy: named } = await findMirror(context);
    const candidates = named ? [named] : mirror.Copies;
    const [copy, ...others] = candidates.filter(({ State }) => awaitsAcceptance(State));
    if (copy === undefined) {
      const detail = `No source of ${(named ?? mirror).To} is in the state "replaced" or "differs", so there is nothing to accept; see "konsul mirror list"`;
      throw new AgentError('INVALID_USAGE', oneLine(detail));
    }
    if (others.length > 0) {
      const folders = [copy, ...others].map(({ To }) => To).join(' ');
      throw new AgentError('INVALID_USAGE', oneLine(`Accept the copies one by one: ${folders}`));
    }
    const params = { id: mirror.ID, source: copy.Datacenter };
    const call = context.client.call('PUT /v1/mirror/:id/accept/:source', { params });
    await attempt('Error accepting the source', call);
    const source = `${copy.State === 'replaced' ? 'the new ' : ''}"${copy.Datacenter}"`;
    const done = `Accepted ${source}. With its next answer, ${copy.To} takes its values, and loses the keys that it lacks.`;
    context.say(oneLine(done));
    return 0;
  },
};

export const mirrorDelete: CliCommand = {
  usage: '[options] DESTINATION|FOLDER|ID',
  help: 'Ends a mirror. Given the folder of one copy of a pattern, it ends only that copy. The copied keys stay as ordinary ones, and the status key of each copy is deleted.',
  flags: [...serverFlags, ...booleanFlags({ 'delete-keys': 'Also delete the copied keys.' })],
  async run(context) {
    const { client, flags, say } = context;
    const { mirror, copy } = await findMirror(context);
    const isDeletingKeys = flags.isOn('delete-keys');
    const query = isDeletingKeys ? { 'delete-keys': true } : {};
    const id = mirror.ID;
    const call = copy
      ? client.call('DELETE /v1/mirror/:id/copy/:source', {
          params: { id, source: copy.Datacenter },
          query,
        })
      : client.call('DELETE /v1/mirror/:id', { params: { id }, query });
    await attempt('Error deleting the mirror', call);
    const subject = copy ? `the copy in ${copy.To}` : `the mirror to ${mirror.To}`;
    const writable = copy && mirror.Adopt ? '' : ', and can be written';
    const keys = isDeletingKeys ? ', with its keys.' : `. Its keys stay${writable}.`;
    say(oneLine(`Deleted ${subject}${keys}`));
    if (copy === undefined) return 0;
    const kept = mirror.Adopt ? 'is adopted again' : 'is listed as blocked';
    const fate = isDeletingKeys ? 'is copied again' : kept;
    say(
      oneLine(`As long as "${copy.Datacenter}" is linked, it matches ${mirror.From} and ${fate}.`),
    );
    return 0;
  },
};

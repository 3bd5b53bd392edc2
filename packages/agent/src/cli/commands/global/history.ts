import type * as api from '@konsul/client/api';
import { formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { jsonText } from '../../json-output.js';
import { dataFor } from '../../printable.js';
import {
  entryArgument,
  findRevision,
  KEY_FORMS,
  readHistory,
  revisionFlag,
  valueLine,
  writerOf,
} from './revisions.js';

const COLUMNS = ['Revision', 'Written at', 'Accessor', 'From', 'Value'];
const NOT_RECORDING =
  'Changes are not recorded. The history needs a federation whose primary does not have global_data.history = "off".';

/** `global history`. */
export const globalHistory: CliCommand = {
  usage: '[options] KEY',
  help: `Shows the last values of a global entry, newest first, each with its time and the accessor id of the token that wrote it. The secrets of ACL tokens are hidden; the values of keys are shown, so the history of a key needs key:write. ${KEY_FORMS}`,
  flags: [
    ...serverFlags,
    ...valueFlags({
      format: 'pretty, or json for tools.',
      revision: 'Print only the whole value of this revision.',
    }),
  ],
  async run(context) {
    const { flags, say } = context;
    const wanted = revisionFlag(context, 'revision');
    const history = await readHistory(context, entryArgument(context));
    if (wanted !== undefined) printValue(context, findRevision(history, wanted), wanted);
    else if (flags.text('format') === 'json') say(jsonText(history, 2));
    else say(tableOf(history));
    return 0;
  },
};

function tableOf(revisions: readonly api.GlobalRevision[]): string {
  const rows = revisions.map((revision, place) => [
    revision.Revision + (revision.Current ? ' (current)' : ''),
    revision.WrittenAt || '-',
    writerOf(revision),
    revision.Datacenter || '-',
    valueLine(revision, revisions[place + 1]),
  ]);
  const isCut = rows.some((row) => row.at(-1)?.endsWith('...'));
  const notes = [
    ...(isCut ? ['Long values are cut; -revision=N prints a whole one.'] : []),
    ...(revisions[0]?.Recording ? [] : [NOT_RECORDING]),
  ];
  return [formatTable([COLUMNS, ...rows]), ...notes].join('\n\n');
}

function printValue(
  context: CommandContext,
  revision: api.GlobalRevision | undefined,
  number: number,
): void {
  if (revision?.State !== 'present') {
    throw new AgentError(
      'UNEXPECTED_RESPONSE',
      `The history holds no value of revision ${number}. "konsul global history" lists the revisions`,
    );
  }
  const entry = revision.Entry;
  if (context.flags.text('format') === 'json') context.say(jsonText(revision, 2));
  else if (entry !== undefined) context.say(jsonText(entry, 2));
  else context.host.stdout(dataFor(context.host, Buffer.from(revision.Value ?? '', 'base64')));
}

import { booleanFlags, formatTable } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, wantsJson } from '../../json-output.js';
import { rolloutIds } from '../../name-lists.js';
import { sortedEntries } from '../../sorted-entries.js';
import { rolloutId } from './arguments.js';
import { follow } from './follow.js';
import { changesText, datacentersText, headText, rolloutRow } from './render.js';

const COLUMNS = ['ID', 'State', 'Wave', 'Changes', 'Notes'];
const NO_VALUES =
  'Some values are not shown. They need the permission to read all items, and key:write for a key. After a rollback, they are kept only if they fit into 64 KiB.';

/** `rollout list`. */
export const rolloutList: CliCommand = {
  usage: '[options]',
  help: 'Lists rollouts, the newest first, with their progress or the reason why they were reverted.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const rollouts = await attempt('Error listing rollouts', client.call('GET /v1/rollouts'));
    const rows = rollouts.map(rolloutRow);
    if (isJson) say(JSON.stringify(rollouts, undefined, 2));
    else say(rows.length === 0 ? 'There are no rollouts.' : formatTable([COLUMNS, ...rows]));
    return 0;
  },
};

/** `rollout show`. */
export const rolloutShow: CliCommand = {
  usage: '[options] ID',
  help: 'Shows a rollout with the old and new values of its items, and its status in each datacenter. The values of a key need key:write. For a rollout that was halted, aborted or reverted, these values are shown only if together they take at most 64 KiB.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...booleanFlags({
      wait: 'Wait for the end of the rollout first; exit with 1 unless it succeeded.',
    }),
  ],
  async run(context) {
    const { client, flags, positionals, say, complain } = context;
    const params = { id: rolloutId(positionals) };
    const isJson = wantsJson(flags);
    context.suggestions.ifFailed(rolloutIds, params.id);
    const report = isJson ? complain : say;
    const code = flags.isOn('wait') ? await follow(context, params.id, report) : 0;
    const words = 'Error reading the rollout';
    const rollout = await attempt(words, client.call('GET /v1/rollout/:id', { params }));
    const datacenters = await attempt(
      words,
      client.call('GET /v1/rollout/:id/datacenters', { params }),
    );
    if (isJson) {
      const fields = Object.fromEntries(sortedEntries({ ...rollout }));
      say(JSON.stringify({ ...fields, Datacenters: datacenters }, undefined, 2));
    } else {
      const notes = rollout.Changes.some(({ After }) => After === undefined) ? [NO_VALUES] : [];
      const parts = [headText(rollout), changesText(rollout), ...notes];
      say([...parts, datacentersText(datacenters)].join('\n\n'));
    }
    return code;
  },
};

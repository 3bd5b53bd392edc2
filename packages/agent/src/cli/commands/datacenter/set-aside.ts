import type * as api from '@konsul/client/api';
import { booleanFlags, formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import { jsonText } from '../../json-output.js';
import { changeFlags } from './federation-status.js';
import { itemName } from './item-name.js';
import { type Fates, newestOf, previewWriteBack, writeBack } from './write-back.js';

const COLUMNS = ['Index', 'Key', 'Value', 'Reason', 'Set aside'];
/** Maximum number of characters of a value that the table shows. */
const CHARACTERS_MAX = 40;
/** Maximum number of keys that the printed plan lists. */
const KEYS_SHOWN_MAX = 10;

/** `datacenter set-aside`. */
export const datacenterSetAside: CliCommand = {
  usage: '[options]',
  help: 'Lists the set-aside global items of a datacenter. These are copies of items that replication replaced or removed, because the primary had another value or none. For example, an old primary that returns sets aside its unreplicated writes. Restore the items that you still need with -write-back, then clear the list with -forget.',
  flags: [
    ...changeFlags,
    ...booleanFlags({
      forget: 'Delete all listed items. There may be no other copy.',
      overwrite: 'With -write-back: also replace keys that somebody else has written or deleted.',
      'write-back':
        'Write the items back, except keys that somebody else has written or deleted during the split or since, and names that are taken.',
    }),
    ...valueFlags({ prefix: 'Only keys with this prefix, for example global/app/.' }),
  ],
  async run(context) {
    const { client, flags, positionals } = context;
    refuseMore(positionals, 0);
    const prefix = flags.text('prefix')?.replace(/^\/+/, '') ?? '';
    if (flags.isOn('forget') && (prefix !== '' || flags.isOn('write-back'))) {
      const detail =
        '-forget deletes the whole list, so it cannot be combined with -prefix or -write-back';
      throw new AgentError('INVALID_USAGE', detail);
    }
    const listed = await attempt(
      'Error reading what was set aside',
      client.call('GET /v1/operator/federation/set-aside'),
    );
    const items = listed.filter((item) => itemName(item.Key).startsWith(prefix)).sort(compareItems);
    if (flags.isOn('write-back')) return await writeItemsBack(context, items);
    if (flags.isOn('forget') && items.length > 0) return await forget(context, items);
    show(context, items);
    return 0;
  },
};

/** Sorts set-aside items by key, and those with the same key by age. */
function compareItems(one: api.SetAsideItem, other: api.SetAsideItem): number {
  if (one.Key === other.Key) return one.Index - other.Index;
  return one.Key < other.Key ? -1 : 1;
}

function show({ flags, say }: CommandContext, items: readonly api.SetAsideItem[]): void {
  if (flags.text('format') === 'json') say(jsonText(items, 2));
  else if (items.length === 0) say('Nothing was set aside.');
  else {
    const rows = items.map(rowOf);
    const isCut = rows.some(([, , value = '']) => value.endsWith('...'));
    const hint = 'Long values are cut; -format=json has them whole.';
    say([formatTable([COLUMNS, ...rows]), ...(isCut ? ['', hint] : [])].join('\n'));
  }
}

function rowOf(item: api.SetAsideItem): readonly string[] {
  const value = Buffer.from(item.Value ?? '', 'base64').toString();
  const shown = JSON.stringify(value.slice(0, CHARACTERS_MAX));
  return [
    String(item.Index),
    itemName(item.Key),
    item.IsDeletion ? '(deleted)' : value.length > CHARACTERS_MAX ? `${shown}...` : shown,
    item.Reason,
    item.SetAsideAt || '-',
  ];
}

async function writeItemsBack(
  context: CommandContext,
  items: readonly api.SetAsideItem[],
): Promise<number> {
  const { flags, say } = context;
  const newest = newestOf(items);
  const planned = await previewWriteBack(context, newest);
  const plan = [
    `To be written again as they were when they were set aside: ${countAndKeys(planned.written)}.`,
    ...(planned.same.length > 0 ? [`As they were already: ${planned.same.length}.`] : []),
    ...(planned.changed.length > 0
      ? [
          flags.isOn('overwrite')
            ? `Left alone, because another item has the name or the secret: ${countAndKeys(planned.changed)}.`
            : `Changed or deleted by somebody else, or with a name that is taken, and left alone without -overwrite: ${countAndKeys(planned.changed)}.`,
        ]
      : []),
  ];
  if (planned.written.length === 0 && planned.changed.length === 0 && !flags.isOn('yes')) {
    say('There is nothing to write back.');
    return 0;
  }
  if (!(await isConfirmed(context, plan))) return 2;
  const done = await writeBack(context, newest);
  if (flags.text('format') === 'json') {
    const names = (keys: readonly string[]): readonly string[] => keys.map(itemName);
    say(JSON.stringify({ Written: names(done.written), Changed: names(done.changed) }));
  } else say(`Written back: ${done.written.length}. Left alone: ${done.changed.length}.`);
  return done.changed.length === 0 ? 0 : 1;
}

async function forget(
  context: CommandContext,
  items: readonly api.SetAsideItem[],
): Promise<number> {
  const { client, flags } = context;
  const fates: Fates = await previewWriteBack(context, newestOf(items));
  const lost = [...fates.written, ...fates.changed];
  const isForTools = flags.text('format') === 'json';
  if (!isForTools) show(context, items);
  const plan = [
    `Set-aside items to be deleted permanently: ${items.length}.`,
    lost.length === 0
      ? 'Each key holds the same value today.'
      : `Keys that hold something else today, so that these values are lost: ${countAndKeys(lost)}. To keep them, first restore them with -write-back, or save the output of -format=json.`,
  ];
  if (!(await isConfirmed(context, plan))) return 2;
  // Print the items as JSON before deleting them: this output will be their only copy.
  if (isForTools) show(context, items);
  const last = items.reduce((most, item) => Math.max(most, item.Index), 0);
  const call = client.call('DELETE /v1/operator/federation/set-aside', {
    query: { 'up-to': last },
  });
  await attempt('Error forgetting what was set aside', call);
  return 0;
}

function countAndKeys(keys: readonly string[]): string {
  if (keys.length === 0) return '0';
  const shown = keys.slice(0, KEYS_SHOWN_MAX).map(itemName);
  const rest = keys.length > shown.length ? `, and ${keys.length - shown.length} more` : '';
  return `${keys.length} (${shown.join(', ')}${rest})`;
}

import { Buffer } from 'node:buffer';
import { AgentError } from '../../../errors.js';
import { kvTable } from '../../../features/data/kv/table.js';
import { globalKindsOf } from '../../../features/global/federation/kinds.js';
import { withoutStaged } from '../../../features/global/federation/staged-items.js';
import type { Image } from '../../../features/operations/snapshots/archive.js';
import { flagsView } from '../../../kit/plain-views.js';
import { fromByteString, toByteString } from '../../../store/byte-string.js';
import { treeOf } from '../../../store/state.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { isConfirmed, printDryRun } from '../../confirm.js';
import { oneLine } from '../../printable.js';
import { type KeyWrite, KeyWriter } from '../kv/key-writer.js';
import { type ApiKvPair, pairsOf } from '../kv/pair.js';
import { restorableState } from '../snapshot/read-image.js';

/**
 * Restores the keys below a prefix from a backup, after the user has confirmed. Keys that the
 * backup does not have stay.
 * @returns the exit code: 1 if some keys were skipped because they changed meanwhile, 2 if the user
 * did not confirm.
 */
export async function restoreKeys(
  context: CommandContext,
  image: Image,
  prefix: string,
): Promise<number> {
  const { client, flags, say } = context;
  const { origin } = image;
  const saved = savedKeys(image, prefix);
  if (saved.length === 0) {
    throw new AgentError(
      'INVALID_USAGE',
      `The backup holds no key below "${prefix}". Check -prefix, or restore another backup`,
    );
  }
  const call = client.request('GET /v1/kv/*key', {
    params: { key: prefix },
    query: { recurse: true },
    accepts: [404],
  });
  const pairs = pairsOf(await attempt('Error reading the keys that are there', call));
  const present = new Map(pairs.map((pair) => [pair.key, pair]));
  const changes = changesTo(present, saved);
  const missing = changes.filter(({ expectedIndex }) => expectedIndex === 0).length;
  const newer = present.size - (saved.length - missing);
  const plan = [
    `Keys below "${prefix}" are reset to their values in the backup of ${origin.datacenter} from ${origin.madeAt}. Later changes to them are lost.`,
    `Written anew: ${missing}. Changed back: ${changes.length - missing}. The same already: ${saved.length - changes.length}.`,
    ...(newer === 0 ? [] : [`Keys that the backup does not have stay: ${newer}.`]),
  ];
  if (flags.isOn('dry-run')) return printDryRun(context, plan);
  if (!(await isConfirmed(context, plan))) return 2;
  const missed = await attempt('Error writing keys', new KeyWriter(client).write(changes));
  const doneCount = changes.length - missed.length;
  if (flags.text('format') === 'json') say(JSON.stringify({ Restored: doneCount, Missed: missed }));
  else {
    say(`Restored keys: ${doneCount}`);
    if (missed.length > 0)
      say(`Changed meanwhile, and left as they are: ${oneLine(missed.join(', '))}`);
  }
  return missed.length === 0 ? 0 : 1;
}

type SavedPair = Pick<ApiKvPair, 'key' | 'value' | 'flags'>;

function savedKeys(image: Image, prefix: string): readonly SavedPair[] {
  const read = restorableState(image, 'The backup');
  // Leave out staged values: a backup taken during a rollout may contain new values that were still
  // on trial and were rolled back later.
  const pairs = treeOf(withoutStaged(read, globalKindsOf(read)), kvTable);
  return [...pairs.entries(toByteString(prefix))].map(({ value: pair }) => ({
    key: fromByteString(pair.key),
    value: Buffer.from(pair.value),
    flags: flagsView(pair.flags),
  }));
}

/**
 * The writes that restore the saved keys. Each has a condition, so that a change by somebody else
 * after the comparison is not lost.
 */
function changesTo(
  present: ReadonlyMap<string, ApiKvPair>,
  saved: readonly SavedPair[],
): readonly KeyWrite[] {
  return saved.flatMap((pair) => {
    const there = present.get(pair.key);
    if (there?.flags === pair.flags && there.value.equals(pair.value)) return [];
    return [{ ...pair, expectedIndex: there?.modifyIndex ?? 0 }];
  });
}

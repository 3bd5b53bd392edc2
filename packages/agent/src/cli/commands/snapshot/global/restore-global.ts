import { isAgentError } from '../../../../errors.js';
import { globalKindsOf } from '../../../../features/global/federation/kinds.js';
import { withoutStaged } from '../../../../features/global/federation/staged-items.js';
import { type Image, openImage } from '../../../../features/operations/snapshots/archive.js';
import type { State } from '../../../../store/state.js';
import { attempt } from '../../../attempt.js';
import type { CommandContext } from '../../../command.js';
import { isConfirmed, printDryRun } from '../../../confirm.js';
import { wantsJson } from '../../../json-output.js';
import { oneLine } from '../../../printable.js';
import { opened, restorableState } from '../read-image.js';
import { policies, roles } from './access-kinds.js';
import { type Choice, choose, chosenEntries, readNames } from './choose-entries.js';
import { requireCurrentCopy } from './current-copy.js';
import { EntryWriter } from './entry-writer.js';
import type { Compared, EntryKind, SavedEntry } from './saved-entry.js';

/** The entries that one list shows, unless `-dry-run` or JSON asks for all. */
const LISTED_MAX = 50;
/** The kinds of entries that tokens link. */
const LINKED: readonly EntryKind[] = [policies, roles];
const RIGHTS_RETURN =
  'Every token that links one of these policies or roles gets the permissions from the backup, in all datacenters, even if they were revoked on purpose.';

/** An entry that did not come back. */
interface Miss {
  readonly Name: string;
  readonly Reason: string;
}

/**
 * Brings the global entries that `-global` names back from a backup, by ordinary writes.
 * @returns the exit code: 1 if an entry did not come back, 2 if the user did not confirm.
 */
export async function restoreGlobal(context: CommandContext, image: Image): Promise<number> {
  const { flags, host, say } = context;
  const names = readNames(flags.list('global'));
  const isJson = wantsJson(flags);
  const saved = globalStateOf(image, 'The backup');
  const compare = async (): Promise<Compared> => ({
    saved,
    present: await readPresent(context),
    nowMs: host.wallMs(),
  });
  await requireCurrentCopy(context);
  const compared = await attempt('Error reading the present data', compare());
  const choice = choose(compared, names, flags.isOn('overwrite'));
  const listedMax = isJson || flags.isOn('dry-run') ? Number.POSITIVE_INFINITY : LISTED_MAX;
  const plan = previewOf(choice, image, listedMax);
  if (flags.isOn('dry-run')) return printDryRun(context, plan);
  const wanted = choice.writes.flat();
  if (wanted.length > 0 && !(await isConfirmed(context, plan))) return 2;
  if (wanted.length === 0 && !isJson) say(plan.map(oneLine).join('\n'));

  const writer = new EntryWriter(context);
  for (const entries of choice.writes) await writer.write(entries);
  const after = wanted.length === 0 ? [] : await sameEntries(compare, names);
  const failed = missesOf(wanted, writer, after);
  const blocked = choice.blocked.map(({ name, obstacle = '' }) => ({
    Name: name,
    Reason: obstacle,
  }));
  const missed = [...blocked, ...failed];
  const previewed = new Map(wanted.map(({ name, note }) => [name, note]));
  for (const entry of typeof after === 'string' ? [] : after) {
    const isOther = previewed.has(entry.name) && previewed.get(entry.name) !== entry.note;
    if (isOther)
      context.complain(oneLine(`Warning: ${entry.name} came back ${entry.note ?? 'as saved'}`));
  }
  const restoredCount = wanted.length - failed.length;
  if (isJson) {
    say(JSON.stringify({ Restored: restoredCount, Missed: missed, Error: writer.failure ?? null }));
  } else {
    const lines = [
      `Restored and read back: ${restoredCount}`,
      ...listOf(
        'Not restored',
        missed.map(({ Name, Reason }) => `${Name}: ${Reason}`),
        listedMax,
      ),
      ...(writer.failure === undefined ? [] : [`The writes have stopped: ${writer.failure}`]),
      ...(failed.length > 0 ? [adviceFor(failed)] : []),
    ];
    say(lines.map(oneLine).join('\n'));
  }
  return missed.length === 0 && writer.failure === undefined ? 0 : 1;
}

function adviceFor(failed: readonly Miss[]): string {
  return failed.some(({ Reason }) => Reason.startsWith('Permission denied'))
    ? 'Run the command again with another token that may write these entries, such as a management token.'
    : 'Run the command again to see and write the rest.';
}

/** Leaves out the values that a rollout only tries, and that may have been rolled back since. */
function globalStateOf(image: Image, name: string): State {
  const state = restorableState(image, name);
  return withoutStaged(state, globalKindsOf(state));
}

/** Reads a snapshot, since the lists of the API hide the links to deleted policies and roles. */
async function readPresent({ client }: CommandContext): Promise<State> {
  const name = 'The present data';
  const { body } = await client.request('GET /v1/snapshot');
  return globalStateOf(await opened(name, openImage(body)), name);
}

/** The entries that equal the backup's, or the reason why that is unknown. */
async function sameEntries(
  compare: () => Promise<Compared>,
  names: readonly string[],
): Promise<readonly SavedEntry[] | string> {
  try {
    const entries = chosenEntries(await compare(), names).flat();
    return entries.filter(({ status }) => status === 'same');
  } catch (error) {
    if (!isAgentError(error)) throw error;
    return error.detail;
  }
}

function missesOf(
  wanted: readonly SavedEntry[],
  { accepted, refusals }: EntryWriter,
  after: readonly SavedEntry[] | string,
): readonly Miss[] {
  const same = new Set(typeof after === 'string' ? [] : after.map(({ name }) => name));
  const unseen =
    typeof after === 'string'
      ? `it was written, but cannot be read back: ${after}`
      : 'it was written, but this datacenter shows another value, as during a rollout';
  return wanted
    .filter(({ name }) => !same.has(name))
    .map(({ name }) => ({
      Name: name,
      Reason: accepted.has(name)
        ? unseen
        : (refusals.get(name) ?? 'the writes stopped before it was confirmed'),
    }));
}

function previewOf(choice: Choice, { origin }: Image, listedMax: number): readonly string[] {
  const { kept, unnamed, blocked, sameCount } = choice;
  const writes = choice.writes.flat();
  const list = (title: string, entries: readonly SavedEntry[]): readonly string[] =>
    listOf(title, entries.map(entryLine), listedMax);
  const lostCount = unnamed.filter(({ obstacle }) => obstacle !== undefined).length;
  return [
    `The chosen global entries of the backup (${origin.datacenter}, ${origin.madeAt}), compared with the present data:`,
    ...list(
      'Deleted since, and brought back',
      writes.filter(({ status }) => status === 'deleted'),
    ),
    ...list(
      'Changed since, and changed back',
      writes.filter(({ status }) => status === 'changed'),
    ),
    ...(writes.some(({ name }) => LINKED.some(({ word }) => name.startsWith(`${word}/`)))
      ? [RIGHTS_RETURN]
      : []),
    ...list('Changed since, and left as they are without -overwrite', kept),
    ...list(
      'Deleted tokens, which come back only with -global=acl-token/ACCESSOR_ID',
      unnamed.filter(({ obstacle }) => obstacle === undefined),
    ),
    ...(lostCount > 0
      ? [`Deleted tokens that cannot come back, such as expired ones: ${lostCount}`]
      : []),
    ...list('Cannot come back', blocked),
    `The same already: ${sameCount}. Entries that the backup does not have stay.`,
  ];
}

function entryLine({ name, note, effect, obstacle }: SavedEntry): string {
  const title = note === undefined ? name : `${name} ${note}`;
  if (obstacle !== undefined) return `${title}: ${obstacle}`;
  return effect === undefined ? title : `${title} (${effect})`;
}

function listOf(title: string, lines: readonly string[], listedMax: number): readonly string[] {
  if (lines.length === 0) return [];
  const rest = lines.length - listedMax;
  return [
    `${title}: ${lines.length}`,
    ...lines.slice(0, listedMax).map((line) => `  ${line}`),
    ...(rest > 0 ? [`  and ${rest} more, which -dry-run lists`] : []),
  ];
}

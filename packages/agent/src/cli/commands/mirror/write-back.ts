import type * as api from '@konsul/client/api';
import { booleanFlags, FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { confirmFlags, isConfirmed } from '../../confirm.js';
import { CommandClient } from '../../http-client.js';
import { oneLine } from '../../printable.js';
import { type KeyWrite, KeyWriter } from '../kv/key-writer.js';
import { pairsOf } from '../kv/pair.js';
import { findMirror, listMirrors } from './find.js';
import { describeChange } from './value-change.js';
import { type Folder, planWriteBack, type WriteBackPlan } from './write-back-plan.js';

/** The command waits a minute for the source's next answer to the copy. */
const POLL_MS = 500;
const POLL_COUNT_MAX = 120;

interface Target {
  readonly mirror: api.Mirror;
  readonly copy: api.MirrorCopy;
  /** Calls the copy's source through the same agent. */
  readonly source: CommandClient;
}

interface Comparison extends WriteBackPlan {
  readonly source: Folder;
}

export const mirrorWriteBack: CliCommand = {
  usage: '[options] FOLDER',
  help: "Gives a rebuilt or restored source its keys back, from the copy in FOLDER, in the state replaced or differs. Run it before the source's programs start. It shows its plan, asks, and writes the missing ones with check-and-set and your token. It deletes nothing, never accepts the source, and can be repeated. The exit code is 0 once the copy is current; while it stays stopped, the command names the keys that differ, and exits with 1.",
  flags: [
    ...serverFlags,
    ...booleanFlags({
      overwrite: "Also write the copy's values over those that differ at the source.",
      'show-values': 'Show the values that differ, which may be secrets, in place of their sizes.',
    }),
    ...valueFlags({
      'source-token-file':
        'File with your ACL token for the source, if that is outside the federation.',
    }),
    ...confirmFlags.filter(({ name }) => name === 'yes'),
  ],
  async run(context) {
    const target = await findTarget(context);
    // A copy can be listed as current for minutes after its source was lost.
    const before = hasStoppedForKeys(target.copy) ? target.copy : await askAgain(context, target);
    if (!hasStoppedForKeys(before)) return conclude(context, target, before);
    const plan = await compare(context, target);
    const isOverwriting = context.flags.isOn('overwrite');
    const writes = [...(isOverwriting ? plan.different : []), ...plan.missing];
    if (writes.length > 0) {
      const lines = [
        ...planLines(target, plan, isOverwriting),
        ...changeLines(context, plan),
        ...backupLines(before),
      ];
      if (!(await isConfirmed(context, lines))) return 1;
      await write(context, target, writes);
    }
    return conclude(context, target, await askAgain(context, target));
  },
};

/** In any other state, a difference may be a change that the copy has yet to follow. */
function hasStoppedForKeys(copy: api.MirrorCopy | undefined): boolean {
  return copy?.State === 'replaced' || copy?.State === 'differs';
}

async function findTarget(context: CommandContext): Promise<Target> {
  const { client, flags, host } = context;
  const { token } = await client.connection();
  const { mirror, copy: named } = await findMirror(context);
  const [copy, ...others] = named ? [named] : mirror.Copies;
  if (copy === undefined || others.length > 0) {
    const detail = `Name the folder of one copy of ${mirror.To}; "konsul mirror list" shows them`;
    throw new AgentError('INVALID_USAGE', oneLine(detail));
  }
  const values = new Map(flags.all()).set('datacenter', [copy.Datacenter]);
  const tokenFile = flags.text('source-token-file');
  if (tokenFile !== undefined) values.set('token-file', [tokenFile]).delete('token');
  else if (token !== undefined) values.set('token', [token]);
  const source = new CommandClient(new FlagValues(values), host);
  await source.keepToken();
  return { mirror, copy, source };
}

async function readCopy(
  context: CommandContext,
  { mirror, copy }: Target,
): Promise<api.MirrorCopy> {
  const { Copies = [] } = (await listMirrors(context)).find(({ ID }) => ID === mirror.ID) ?? {};
  const found = Copies.find(({ To }) => To === copy.To);
  if (found !== undefined) return found;
  throw new AgentError('UNEXPECTED_RESPONSE', oneLine(`The copy in ${copy.To} was deleted`));
}

/** Makes the copy ask its source at once. @returns the copy after that call, or undefined if it is too slow. */
async function askAgain(
  context: CommandContext,
  target: Target,
): Promise<api.MirrorCopy | undefined> {
  const { client, host } = context;
  const startMs = host.nowMs();
  const params = { id: target.mirror.ID };
  await attempt(
    'Error restarting the copy',
    client.call('PUT /v1/mirror/:id', { params, body: {} }),
  );
  let hadReason = false;
  for (let count = 0; count < POLL_COUNT_MAX; count += 1) {
    await host.pause(POLL_MS);
    const copy = await readCopy(context, target);
    const { State, Reason, AgeMs = Number.POSITIVE_INFINITY } = copy;
    const isConfirmedSince = State === 'current' && AgeMs <= host.nowMs() - startMs;
    // The state is written a moment after its reason is known.
    if (Reason === '' ? isConfirmedSince : hadReason) return copy;
    hadReason = Reason !== '';
  }
  return undefined;
}

async function compare(
  { client }: CommandContext,
  { mirror, copy, source }: Target,
): Promise<Comparison> {
  const held = await attempt('Error reading the copy', readFolder(client, copy.To));
  const present = await attempt(
    `Error reading "${copy.Datacenter}"`,
    readFolder(source, mirror.Prefix ?? ''),
  );
  return { ...planWriteBack(held, present), source: present };
}

async function readFolder(client: CommandClient, prefix: string): Promise<Folder> {
  const answer = await client.request('GET /v1/kv/*key', {
    params: { key: prefix },
    query: { recurse: true, consistent: true },
    accepts: [404],
  });
  if (client.hiddenPartsOf(answer) === 'none') return { prefix, pairs: pairsOf(answer) };
  throw new AgentError(
    'UNEXPECTED_RESPONSE',
    oneLine(`the token must read all keys below ${prefix}`),
  );
}

async function write(
  context: CommandContext,
  target: Target,
  writes: readonly KeyWrite[],
): Promise<void> {
  const copy = await readCopy(context, target);
  const { To, Datacenter, State } = copy;
  if (!hasStoppedForKeys(copy)) {
    const detail = `Nothing was written, because the copy in ${To} has become ${State} meanwhile`;
    throw new AgentError('UNEXPECTED_RESPONSE', oneLine(detail));
  }
  const outcomes = new KeyWriter(target.source).outcomes(writes);
  for (const [doneCount, { key }] of writes.entries()) {
    const words = oneLine(
      `Error writing ${key}, after ${doneCount} of ${keys(writes.length)}; you can repeat the command`,
    );
    const { value: outcome } = await attempt(words, outcomes.next());
    // Further writes could let the copy continue, and so lose its value of this key.
    if (outcome?.isDone) continue;
    throw new AgentError(
      'UNEXPECTED_RESPONSE',
      `${words}: the key has changed meanwhile; stop the program that writes it`,
    );
  }
  context.say(oneLine(`Wrote ${keys(writes.length)} to "${Datacenter}".`));
}

async function conclude(
  context: CommandContext,
  target: Target,
  copy: api.MirrorCopy | undefined,
): Promise<number> {
  const { To, Datacenter } = target.copy;
  const say = (lines: readonly string[]): void => context.say(lines.map(oneLine).join('\n'));
  if (copy?.State === 'current' && copy.Reason === '') {
    say([`The copy in ${To} is current, and follows "${Datacenter}".`]);
    return 0;
  }
  if (copy === undefined || !hasStoppedForKeys(copy)) {
    const reason = copy?.Reason ?? 'no answer has come within a minute';
    say([
      `"${Datacenter}" has not confirmed the copy in ${To}: ${reason}`,
      'See "konsul mirror list", and repeat this command.',
    ]);
    return 1;
  }
  const plan = await compare(context, target);
  say([
    `The copy in ${To} stays stopped: ${copy.Reason}`,
    ...section(`Missing in "${Datacenter}"`, namesOf(plan.missing)),
    ...section(`Different in "${Datacenter}"`, namesOf(plan.different)),
    ...unwritableLines(plan),
    ...changeLines(context, plan),
    ...backupLines(copy),
    ...(plan.different.length > 0
      ? ["To give the source the copy's values, repeat this command with -overwrite."]
      : []),
    `To let the copy take the source's keys and values instead, use "konsul mirror accept".`,
  ]);
  return 1;
}

function planLines(
  { copy }: Target,
  plan: WriteBackPlan,
  isOverwriting: boolean,
): readonly string[] {
  const different = isOverwriting
    ? "Different, to be overwritten with the copy's values"
    : 'Different, and left alone without -overwrite; the copy loses these values if it continues';
  return [
    `From the copy in ${copy.To} to "${copy.Datacenter}":`,
    ...section('Missing, to be written', namesOf(plan.missing)),
    ...section(different, namesOf(plan.different)),
    ...unwritableLines(plan),
    ...section(
      'Only at the source, and left alone; a backup also revives deleted keys',
      plan.added,
    ),
  ];
}

function changeLines(
  { flags }: CommandContext,
  { different, source }: Comparison,
): readonly string[] {
  const showsValues = flags.isOn('show-values');
  if (!showsValues && !flags.isOn('overwrite')) return [];
  const writes = new Map(different.map((write) => [write.key, write]));
  const changes = source.pairs.flatMap((pair) => {
    const { value, flags = 0 } = writes.get(pair.key) ?? {};
    return value ? [`${pair.key}: ${describeChange(pair, { value, flags }, showsValues)}`] : [];
  });
  const hint = showsValues ? '' : '; -show-values shows them';
  return section(`The source's values -> the copy's values${hint}`, changes);
}

function backupLines(copy: api.MirrorCopy | undefined): readonly string[] {
  if (!copy?.FromBackup) return [];
  const { Datacenter, ConfirmedAt } = copy;
  return [
    `Warning: the copy itself comes from a backup${ConfirmedAt ? `, and has the keys of ${ConfirmedAt}` : ''}.`,
    `Writing it back undoes later changes and deletions in "${Datacenter}". If its keys are right, use "konsul mirror accept" instead.`,
  ];
}

function unwritableLines({ copied, inexact }: WriteBackPlan): readonly string[] {
  return [
    ...section("Left to the source's own mirrors, which copy them from elsewhere", copied),
    ...section('To be written by hand, since the name or value cannot be read exactly', inexact),
  ];
}

function section(title: string, names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  return [`${title} (${keys(names.length)}):`, ...names.map((name) => `    ${name}`)];
}

function namesOf(writes: readonly KeyWrite[]): readonly string[] {
  return writes.map(({ key }) => key).sort();
}

function keys(count: number): string {
  return `${count} ${count === 1 ? 'key' : 'keys'}`;
}

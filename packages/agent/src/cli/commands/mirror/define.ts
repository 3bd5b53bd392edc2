import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { asFolder } from '../../../features/data/mirrors/definition.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { readText, refuseReplaced } from '../../given-data.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { datacenterNames } from '../../name-lists.js';
import { oneLine } from '../../printable.js';
import { bareToken } from '../../token-text.js';
import { findMirror } from './find.js';

const changeFlags: readonly FlagSpec[] = valueFlags({
  'from-token':
    'ACL token that may read all of PREFIX at the sources. The servers store it, and never show it.',
  'from-token-file': 'File that holds that token, or - for standard input.',
  'max-bytes':
    'Quota of each copy, such as 500kB or 10MiB. A key counts 256 bytes more than its name and value. Default: 1MiB.',
});

export const mirrorCreate: CliCommand = {
  usage: '-from=DATACENTER -to=FOLDER [options] PREFIX',
  help: 'Makes the servers keep a read-only copy of the keys below PREFIX in other datacenters. The sources need a link, but no federation and no set-up. The command first reads each source that answers, and creates nothing if all of them deny that.',
  flags: [
    ...serverFlags,
    ...valueFlags({
      from: "The source: a datacenter, or a pattern such as 'shop-*', which also matches later ones.",
      to: 'The folder for the copy, which must be empty without -adopt. {datacenter} stands for the source; a pattern needs it.',
    }),
    ...booleanFlags({
      adopt:
        'Take over the keys that are in the folder. If the source would delete or change one, the copy waits for `mirror accept`.',
    }),
    ...changeFlags,
    ...formatFlag,
  ],
  async run(context) {
    const { client, flags, positionals, say } = context;
    refuseMore(positionals, 1);
    const isJson = wantsJson(flags);
    const From = required(flags.text('from'), '-from: the datacenter to copy from');
    const To = required(flags.text('to'), '-to: the folder for the copy');
    const Prefix = required(positionals[0], 'PREFIX: the folder to copy, such as out/');
    const isAdopting = flags.isOn('adopt');
    const body = {
      From,
      Prefix,
      To,
      ...(isAdopting && { Adopt: true }),
      ...(await changeOf(context)),
    };
    const created = await attempt(
      'Error creating the mirror',
      client.call('POST /v1/mirror', { body }),
    );
    if (isJson) return sayJson(say, created);
    say(
      oneLine(
        `Created mirror ${created.ID}, from ${asFolder(Prefix)} in ${From} to ${asFolder(To)}`,
      ),
    );
    sayChecks(context, created.Sources);
    if (isAdopting)
      say('"konsul mirror list" shows whether a copy differs from its source, and waits for you.');
    return 0;
  },
};

export const mirrorUpdate: CliCommand = {
  usage: '[options] DESTINATION|ID',
  help: 'Changes the token or the quota of a mirror, for all its copies, and tries its stopped copies again at once. Its sources and folders cannot change.',
  flags: [...serverFlags, ...changeFlags, ...formatFlag],
  async run(context) {
    const { client, flags, say } = context;
    const isJson = wantsJson(flags);
    const body = await changeOf(context);
    const { mirror } = await findMirror(context);
    const call = client.call('PUT /v1/mirror/:id', { params: { id: mirror.ID }, body });
    const updated = await attempt('Error updating the mirror', call);
    if (isJson) return sayJson(say, updated);
    const done = Object.keys(body).length > 0 ? 'Updated' : 'Restarted the copies of';
    say(
      oneLine(
        `${done} mirror ${mirror.ID}, from ${mirror.Prefix} in ${mirror.From} to ${mirror.To}`,
      ),
    );
    sayChecks(context, updated.Sources);
    return 0;
  },
};

function required(given: string | undefined, words: string): string {
  if (!given) throw new AgentError('INVALID_USAGE', `Missing ${words}`);
  refuseReplaced('A name', given);
  return given;
}

async function changeOf({ flags, host }: CommandContext): Promise<api.MirrorChange> {
  const [typed, path] = [flags.text('from-token'), flags.text('from-token-file')];
  if (typed !== undefined && path !== undefined) {
    throw new AgentError('INVALID_USAGE', 'Give -from-token or -from-token-file, not both');
  }
  const given = path === undefined ? typed : await readText(path, host);
  const token = given === undefined ? undefined : bareToken(given, path ?? '-from-token');
  if (path !== undefined && token === '') throw new AgentError('INVALID_USAGE', `${path} is empty`);
  const quota = flags.text('max-bytes');
  return {
    ...(token !== undefined && { Token: token }),
    ...(quota !== undefined && { MaxBytes: bytesIn(quota) }),
  };
}

/** `k`, `M`, `G` and `T` are powers of 1000, and with `i` of 1024. */
function bytesIn(size: string): number {
  const [, count, unit = '', binary] =
    /^(\d+(?:\.\d+)?) *(?:([kmgt])(i)?)?b?$/i.exec(size.trim()) ?? [];
  const power = unit === '' ? 0 : 'kmgt'.indexOf(unit.toLowerCase()) + 1;
  const bytes = Math.floor(Number(count) * (binary ? 1024 : 1000) ** power);
  if (Number.isSafeInteger(bytes) && bytes > 0) return bytes;
  const detail = `-max-bytes must be a size above 0, such as 500kB or 10MiB, got ${JSON.stringify(size)}`;
  throw new AgentError('INVALID_USAGE', detail);
}

const FINDINGS: Readonly<Record<api.SourceCheck['Result'], string>> = {
  readable: 'Readable',
  denied: 'Denied, so nothing is copied',
  'too-large': 'Above the quota (-max-bytes), so nothing is copied',
  unchecked: 'Not checked',
};

function withKeyCount({ Datacenter, Keys }: api.SourceCheck): string {
  return `${Datacenter} (${Keys} ${Keys === 1 ? 'key' : 'keys'})`;
}

function sayChecks(
  { say, complain, suggestions }: CommandContext,
  checks: readonly api.SourceCheck[],
): void {
  const readable = checks.filter(({ Result }) => Result === 'readable');
  if (checks.length === 0) say('No datacenter matches yet, so nothing was checked.');
  if (readable.length > 0) {
    say(oneLine(`${FINDINGS.readable}: ${readable.map(withKeyCount).join(', ')}`));
  }
  for (const { Datacenter, Result, Reason } of checks) {
    if (Result !== 'readable') complain(oneLine(`${FINDINGS[Result]}: ${Datacenter}: ${Reason}`));
    if (Result === 'unchecked') suggestions.notFound(datacenterNames, Datacenter);
  }
}

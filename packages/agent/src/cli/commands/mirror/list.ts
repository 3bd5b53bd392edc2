import type * as api from '@konsul/client/api';
import { formatTable } from '@konsul/runtime/command-line/internal';
import { shortDuration } from '../../../config/schema/short-duration.js';
import { isChurn } from '../../../features/data/mirrors/quota.js';
import { REGION_REFUSAL } from '../../../request/access-rule.js';
import { refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { oneLine } from '../../printable.js';
import { listMirrors } from './find.js';

export const mirrorList: CliCommand = {
  usage: '[options]',
  help: 'Lists the mirrors, and the state and age of their copies. The age is the time since the source has last confirmed a copy; it is up to 45 s while nothing changes.',
  flags: [...serverFlags, ...formatFlag],
  async run(context) {
    const { flags, positionals, say } = context;
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const mirrors = await listMirrors(context);
    if (isJson) return sayJson(say, mirrors);
    say(mirrors.length === 0 ? 'There are no mirrors.' : mirrors.map(describe).join('\n\n'));
    return 0;
  },
};

function describe(mirror: api.Mirror): string {
  const { ID, From, Prefix, To, MaxBytes, HasToken, Adopt, Copies } = mirror;
  const token = HasToken ? 'with a token' : 'without a token';
  const title = oneLine(
    `${Prefix} in ${From} -> ${To} (mirror ${ID}, ${token}, quota ${MaxBytes} bytes${Adopt ? ', adopts folders' : ''})`,
  );
  if (Copies.length === 0) return `${title}\nNo datacenter matches yet.`;
  const rows = Copies.map(({ To, Datacenter, State, Partial, Keys, AgeMs }) => {
    const age = AgeMs === undefined ? '-' : shortDuration(Math.round(AgeMs / 1000) * 1000);
    return [To, Datacenter, Partial ? `${State} (partial)` : State, `${Keys}`, age].map(oneLine);
  });
  const notes = Copies.filter(({ Reason }) => Reason !== '').flatMap((copy) => [
    `${copy.To}: ${copy.Reason}`,
    ...fixesOf(mirror, copy).map((fix) => `    ${fix}`),
  ]);
  const table = formatTable([['Copy', 'Source', 'State', 'Keys', 'Age'], ...rows]);
  return [title, table, ...notes.map(oneLine)].join('\n');
}

/** A command names a folder only if no shell would change it. */
function fixesOf({ ID }: api.Mirror, copy: api.MirrorCopy): readonly string[] {
  const { State, To, Datacenter, Reason } = copy;
  const folder = /^\w[\w./-]*$/.test(To) ? To : 'FOLDER';
  const retry = `then: konsul mirror update ${ID}`;
  const shrink = isChurn(Reason)
    ? 'Reduce the churn by using the same names again'
    : 'Delete keys at the source';
  const fixes: Partial<Record<api.CopyState, readonly string[]>> = {
    denied: [
      Reason.startsWith(REGION_REFUSAL)
        ? `No token helps. Mirror only folders without keys of the region, after: konsul mirror delete ${folder}`
        : `If the token is the cause: konsul mirror update -from-token-file=FILE ${ID}`,
    ],
    'too-large': [`${shrink}, or raise the quota: konsul mirror update -max-bytes=SIZE ${ID}`],
    replaced: copy.FromBackup
      ? [
          `To take the keys of the source, which may be newer: konsul mirror accept ${folder}`,
          `Only if those here are newer, give them to the source: konsul mirror write-back ${folder}`,
        ]
      : [
          `To give the source its keys back: konsul mirror write-back ${folder}`,
          `To lose them here, too: konsul mirror accept ${folder}`,
        ],
    differs: [
      `To take the keys of the source: konsul mirror accept ${folder}`,
      `Only if those here are newer, give them to the source: konsul mirror write-back -overwrite ${folder}`,
    ],
    unreachable: [`To find the cause: konsul explain ${Datacenter}`],
    loop: [`Delete the mirror that copies into a mirrored folder, with -delete-keys, ${retry}`],
  };
  return fixes[State] ?? [];
}

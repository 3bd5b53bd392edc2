import type { SecurityFile } from '../../../config/security-file-fields.js';
import { apiErrorOf, attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { refuse } from './file-options.js';
import { dropFormerRoots } from './former-roots.js';
import { refuseOldFiles } from './move-readiness.js';
import { fileNameOf, openDatacenterFiles } from './operator-files.js';

/** `secure move -finish`. It may be repeated. */
export async function finishMove(
  context: CommandContext,
  former: SecurityFile,
  datacenters: readonly string[],
): Promise<number> {
  const { host, flags, say } = context;
  const paths = datacenters.flatMap((name) => [
    fileNameOf(name, 'server'),
    fileNameOf(name, 'client'),
  ]);
  const files = openDatacenterFiles(host, paths);
  if (!files.some(({ file }) => isMadeFrom(former, file))) {
    refuse(
      'The new files in this directory were not made from that file; name the one that the move began with. Nothing was changed',
    );
  }
  const warnings: (string | undefined)[] = [];
  for (const datacenter of datacenters) warnings.push(await refuseOldFiles(context, datacenter));
  await dropFormerRoots(context, files);
  await deleteJoinToken(context, former.join_token);
  if (!flags.isOn('force'))
    say('All servers have their new files, and all living client agents have enrolled.');
  for (const warning of warnings) if (warning !== undefined) say(warning);
  say(
    'Copy the files to their agents and reload each, client agents first. The old root is trusted until then.',
  );
  say('The old files still hold the gossip key. To replace it, see: konsul secure update -help');
  return 0;
}

/** The new files have the old root until the move is finished, and the first token after that, too. */
function isMadeFrom(former: SecurityFile, { roots, management_token }: SecurityFile): boolean {
  return (
    management_token === former.management_token ||
    roots.some((root) => former.roots.some((old) => old.trim() === root.trim()))
  );
}

async function deleteJoinToken({ client, say }: CommandContext, secret: string): Promise<void> {
  const found = client.call('GET /v1/acl/token/self', {
    token: secret,
    query: { consistent: true },
  });
  const token = await attempt('Error looking for the join token', found).catch((error: unknown) => {
    if (apiErrorOf(error)?.status === 403) return undefined;
    throw error;
  });
  if (token === undefined) {
    say('==> The cluster does not know the join token');
    return;
  }
  const params = { accessor: token.AccessorID };
  await attempt(
    'Error deleting the join token',
    client.call('DELETE /v1/acl/token/*accessor', { params }),
  );
  say('==> Deleted the join token');
}

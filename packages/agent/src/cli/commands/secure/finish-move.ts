import type { SecurityFile } from '../../../config/security-file-fields.js';
import { apiErrorOf, attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { refuse } from './file-options.js';
import { dropFormerRoots } from './former-roots.js';
import { fileNameOf, openDatacenterFiles } from './operator-files.js';

const NAME_COUNT_MAX = 20;

/** `secure move -finish`. It may be repeated. */
export async function finishMove(
  context: CommandContext,
  former: SecurityFile,
  datacenters: readonly string[],
): Promise<number> {
  const { host, say } = context;
  const paths = datacenters.flatMap((name) => [
    fileNameOf(name, 'server'),
    fileNameOf(name, 'client'),
  ]);
  const files = openDatacenterFiles(host, paths);
  for (const datacenter of datacenters) await refuseUnenrolled(context, datacenter);
  await dropFormerRoots(context, files);
  await deleteJoinToken(context, former.join_token);
  say('All living client agents have enrolled. The files of the servers were not checked.');
  say(
    'Copy the files to their agents and reload each, client agents first. The old root is trusted until then.',
  );
  say('The old files still hold the gossip key. To replace it, see: konsul secure update -help');
  return 0;
}

/** Refuses while a living client agent still depends on the join token and the old root. */
async function refuseUnenrolled({ client }: CommandContext, dc: string): Promise<void> {
  const query = { dc };
  const [machines, servers, checks] = await attempt(
    `Error asking ${dc} for its agents`,
    Promise.all([
      client.call('GET /v1/operator/machines', { query }),
      client.call('GET /v1/catalog/service/*name', { params: { name: 'consul' }, query }),
      client.call('GET /v1/health/state/*state', {
        params: { state: 'passing' },
        query: { dc, filter: 'CheckID == "serfHealth"' },
      }),
    ]),
  );
  if (servers.length === 0) refuse(`The token may not read the nodes and services of ${dc}`);
  const enrolled = machines.filter(({ AccessorID }) => AccessorID !== '').map(({ Name }) => Name);
  const moved = new Set(
    [...enrolled, ...servers.map(({ Node }) => Node)].map((name) => name.toLowerCase()),
  );
  const rest = checks.map(({ Node }) => Node).filter((name) => !moved.has(name.toLowerCase()));
  if (rest.length === 0) return;
  const more = rest.length > NAME_COUNT_MAX ? ` and ${rest.length - NAME_COUNT_MAX} more` : '';
  const names = `${rest.slice(0, NAME_COUNT_MAX).join(', ')}${more}`;
  refuse(
    `These client agents of ${dc} have not enrolled: ${names}. Give each ${fileNameOf(dc, 'client')} and reload it; "konsul machine list" shows refusals. Nothing was changed`,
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

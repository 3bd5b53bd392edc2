// Asks a datacenter whether its agents are ready for the next step of `secure move`.
import type * as api from '@konsul/client/api';
import { listNames } from '../../../features/agent-findings.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { refuseUnlessForced } from './cut-off.js';
import { refuse } from './file-options.js';
import { fileNameOf } from './operator-files.js';

/** Refuses while a living agent could not read the new files. */
export async function refuseOutdated(context: CommandContext, dc: string): Promise<void> {
  const machines = await machinesOf(context, dc);
  const names = machines.filter(({ Status }) => Status === 'outdated').map(({ Name }) => Name);
  if (names.length === 0) return;
  refuse(
    `These agents of ${dc} could not read the new files, since they have no security_file: ${listNames(names)}. Nothing was changed`,
  );
}

/**
 * Refuses while a server or a living client agent still depends on the join token and the old root.
 *
 * @returns a warning if failed client agents do.
 */
export async function refuseOldFiles(
  context: CommandContext,
  dc: string,
): Promise<string | undefined> {
  const { client } = context;
  const machines = await machinesOf(context, dc);
  const [servers, checks] = await attempt(
    `Error asking ${dc} for its agents`,
    Promise.all([
      client.call('GET /v1/catalog/service/*name', { params: { name: 'consul' }, query: { dc } }),
      client.call('GET /v1/health/state/*state', {
        params: { state: 'any' },
        query: { dc, filter: 'CheckID == "serfHealth"' },
      }),
    ]),
  );
  if (servers.length === 0) refuse(`The token may not read the nodes and services of ${dc}`);
  const moved = new Set(machines.filter(hasNewFile).map(({ Name }) => Name.toLowerCase()));
  const isOld = ({ Node }: { readonly Node: string }): boolean => !moved.has(Node.toLowerCase());
  const oldServers = servers.filter(isOld).map(({ Node }) => Node);
  if (oldServers.length > 0) {
    refuseUnlessForced(
      context,
      `These servers of ${dc} are not known to have their new file: ${listNames(oldServers)}`,
      `Give every server ${fileNameOf(dc, 'server')} and reload it; remove one that is permanently gone with "konsul force-leave -prune NAME"`,
    );
  }
  const clients = checks.filter(isOld);
  const living = clients.filter(({ Status }) => Status === 'passing').map(({ Node }) => Node);
  const file = fileNameOf(dc, 'client');
  if (living.length > 0) {
    refuseUnlessForced(
      context,
      `These client agents of ${dc} have not enrolled: ${listNames(living)}`,
      `Give each ${file} and reload it; "konsul machine list" shows refusals`,
    );
  }
  const failed = clients.filter(({ Status }) => Status !== 'passing').map(({ Node }) => Node);
  if (failed.length === 0) return undefined;
  return `These failed client agents of ${dc} have not enrolled: ${listNames(failed)}. Give each ${file} before it starts again.`;
}

/** The line of a server has a reason only while it has the old file. */
function hasNewFile({ Status, Reason, AccessorID }: api.Machine): boolean {
  return Status === 'server' ? Reason === '' : AccessorID !== '';
}

async function machinesOf({ client }: CommandContext, dc: string): Promise<readonly api.Machine[]> {
  const call = client.call('GET /v1/operator/machines', { query: { dc } });
  return await attempt(`Error asking ${dc} for its agents`, call);
}

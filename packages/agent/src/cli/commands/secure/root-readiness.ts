// Asks the running agents whether they can do without the former roots.
import { AgentError } from '../../../errors.js';
import { type AgentFinding, describeFindings } from '../../../features/agent-findings.js';
import { apiErrorOf } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { refuseUnlessForced } from './cut-off.js';

/** Several datacenters may report on one server. The later status in this list counts. */
const STATUSES = ['unchecked', 'ready', 'cut-off'];

/**
 * Refuses while a running agent needs another root than this one. Says which agents were checked, and
 * which were not.
 *
 * @param datacenters - those whose files lose the former roots.
 */
export async function refuseFormerRootsInUse(
  context: CommandContext,
  root: string,
  datacenters: readonly string[],
): Promise<void> {
  const { say } = context;
  const findings = merged(await askAll(context, root, datacenters));
  const cutOff = describeFindings(findings, 'cut-off');
  if (cutOff.length > 0) {
    refuseUnlessForced(
      context,
      `Dropping the old root would cut off ${cutOff.join('; ')}`,
      'First give each its file with both roots and run "konsul reload" there, servers before client agents',
    );
  }
  const readyCount = findings.filter(({ status }) => status === 'ready').length;
  if (readyCount > 0) say(`==> Agents that were checked and need no old root: ${readyCount}`);
  const missed = describeFindings(findings, 'unchecked');
  for (const line of missed) say(`Not checked: ${line}`);
  if (missed.length > 0)
    say('Each of these is cut off, unless it has the new root or starts with it.');
}

async function askAll(
  context: CommandContext,
  root: string,
  datacenters: readonly string[],
): Promise<readonly AgentFinding[]> {
  const all = (reason: string): readonly AgentFinding[] =>
    datacenters.map((datacenter) => unchecked(datacenter, reason));
  let near: readonly AgentFinding[];
  try {
    near = await ask(context, root, {});
  } catch (error) {
    if (apiErrorOf(error)?.status === 403) {
      const problem = `The agent refuses to check who needs the old root: ${reasonOf(error)}`;
      refuseUnlessForced(context, problem, 'Use a token with operator:read');
    }
    return all(reasonOf(error));
  }
  // A datacenter that is neither named nor linked with a named one may have quite another root.
  const isConcerned = near.some(({ datacenter }) => datacenters.includes(datacenter));
  const own = near[0]?.datacenter;
  const far = datacenters
    .filter((dc) => dc !== own)
    .map((dc) =>
      // As an overview, the request takes the token to no tenant and to no stranger.
      ask(context, root, { dc, overview: true }).catch((error: unknown) => {
        const isSeen = near.some(({ datacenter }) => datacenter === dc);
        const part = isSeen ? 'its client agents and its other links' : 'all its agents';
        const isLeftOut = ['TENANT', 'LEFT_OUT', 'CLOSED_TO_TENANTS'].includes(
          apiErrorOf(error)?.code ?? '',
        );
        const reason = isLeftOut
          ? 'only an agent of that datacenter can check them'
          : reasonOf(error);
        return [unchecked(dc, `${part} (${reason})`)];
      }),
    );
  return [...(isConcerned ? near : []), ...(await Promise.all(far)).flat()];
}

async function ask(
  { client }: CommandContext,
  root: string,
  query: { readonly dc?: string; readonly overview?: boolean },
): Promise<readonly AgentFinding[]> {
  const body = { Roots: [root] };
  const findings = await client.call('POST /v1/operator/machines/check-roots', { query, body });
  return findings.map(({ Name, Datacenter, Status, Reason }) => ({
    name: Name,
    datacenter: Datacenter,
    status: Status,
    reason: Reason,
  }));
}

function unchecked(datacenter: string, reason: string): AgentFinding {
  return { name: '', datacenter, status: 'unchecked', reason };
}

function reasonOf(error: unknown): string {
  if (!(error instanceof AgentError)) throw error;
  return error.detail;
}

function merged(findings: readonly AgentFinding[]): readonly AgentFinding[] {
  const rank = ({ status }: AgentFinding): number => STATUSES.indexOf(status);
  const ranked = [...findings].sort((a, b) => rank(a) - rank(b));
  return [...new Map(ranked.map((one) => [`${one.datacenter} ${one.name}`, one])).values()];
}

import type * as api from '@konsul/client/api';
import { formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import {
  electionOf,
  failoverSentences,
  homeStatusOf,
} from '../../../features/global/federation/failover-text.js';
import { attempt, refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { isLinkDown, leftOutState, leftOutText } from '../../left-out.js';
import { memberOf } from '../cluster/member.js';
import { type Union, unionsOf } from '../cluster/rival-federations.js';
import { lastKnownStatusOf, silentState } from './federation-status.js';

const COLUMNS = ['Datacenter', 'Role', 'State', 'Epoch', 'Lag', 'Proven', 'Last error'];

/** `datacenter list`. */
export const datacenterList: CliCommand = {
  usage: '[options]',
  help: 'Lists the known datacenters with their role in the federation, how far each is behind, and when it was last confirmed to be in sync with the primary. With automatic failover, it also names the home, and says who votes and how many datacenters may be lost. The exit code is 1 if the state of no datacenter can be read.',
  flags: [...clientFlags, ...valueFlags({ format: 'pretty, or json for tools.' })],
  async run({ client, flags, positionals, say, complain }) {
    refuseMore(positionals, 0);
    const names = await attempt(
      'Error listing datacenters',
      client.call('GET /v1/catalog/datacenters'),
    );
    const federation = await federationOf(client);
    const known = new Set([...names, ...federation.members]);
    const answers = await Promise.all([...known].map((name) => ask(client, name)));
    const statuses = answers.flatMap(({ status }) => status ?? []);
    const unions = unionsOf(statuses.map(memberOf));
    const rows = answers.map((answer) => rowOf(answer, federation, unions));
    const gaps = answers.map((answer) =>
      answer.status === undefined && leftOutState(answer.error) && !isLinkDown(answer.error)
        ? leftOutText(answer.error)
        : undefined,
    );
    const { Home: home, Primary: primary } = homeStatusOf(statuses) ?? {};
    if (flags.text('format') === 'json') {
      const objects = rows.map((row, place) => ({
        ...Object.fromEntries(COLUMNS.map((column, at) => [column.replaceAll(' ', ''), row[at]])),
        ...(home && { Home: row[0] === home }),
        ...failoverFields(statuses, row[0] ?? ''),
        LeftOut: gaps[place],
      }));
      say(JSON.stringify(objects, undefined, 2));
    } else {
      // The sentences about failover name a home that is not the primary.
      const isAtHome = home !== undefined && home === primary && electionOf(statuses) !== undefined;
      const lines = [
        ...(isAtHome ? [`The primary is at its home, ${home}.`] : []),
        ...failoverSentences(statuses),
        ...gaps.filter((gap) => gap !== undefined),
      ];
      say(
        [formatTable([COLUMNS, ...rows]), ...(lines.length === 0 ? [] : ['', ...lines])].join('\n'),
      );
    }
    if (statuses.length > 0) return 0;
    complain('Error: the state of no datacenter could be read; each row gives the reason');
    return 1;
  },
};

/** The facts about automatic failover, as fields of a datacenter's row in JSON. */
function failoverFields(statuses: readonly api.FederationStatus[], datacenter: string): object {
  const election = electionOf(statuses);
  const voter = election?.Voters.find(({ Datacenter }) => Datacenter === datacenter);
  const own = statuses.find(({ Datacenter }) => Datacenter === datacenter);
  const vote = voter === undefined ? 'none' : voter.Witness ? 'witness' : 'voter';
  return {
    ...(election && { Vote: vote, FailureTolerance: own?.Election?.FailureTolerance }),
    Unheld: own?.Unheld,
  };
}

interface Federation {
  readonly primary: string;
  readonly members: readonly string[];
}

/**
 * The federation as the agent's own datacenter describes it. It also lists lost datacenters, which
 * gossip may have forgotten since a restart.
 */
async function federationOf(client: CommandClient): Promise<Federation> {
  try {
    const status = await lastKnownStatusOf(client);
    return { primary: status.Primary, members: status.Members };
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    return { primary: '', members: [] };
  }
}

/** The state that a datacenter reports, or the reason why there is none. */
type Answer =
  | { readonly name: string; readonly status: api.FederationStatus }
  | { readonly name: string; readonly status?: undefined; readonly error: AgentError };

async function ask(client: CommandClient, name: string): Promise<Answer> {
  try {
    return { name, status: await lastKnownStatusOf(client, name, { overview: true }) };
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    return { name, error };
  }
}

function rowOf(
  answer: Answer,
  { primary, members }: Federation,
  unions: readonly Union[],
): readonly string[] {
  const { name, status } = answer;
  if (status === undefined) {
    const leftOut = leftOutState(answer.error);
    const role = name === primary ? 'primary' : members.includes(name) ? 'secondary' : 'unknown';
    if (leftOut !== undefined) {
      const shown = leftOut === 'left-out' ? role : leftOut;
      if (isLinkDown(answer.error))
        return [name, shown, 'unreachable', '-', '-', '-', leftOutText(answer.error)];
      return [name, shown, 'left-out', '-', '-', '-', '-'];
    }
    return [name, role, silentState(answer.error), '-', '-', '-', answer.error.detail];
  }
  const ago = status.ProofAge ?? '';
  const rivals = unions.filter(({ yielding }) => yielding.includes(name));
  const errors = [status.LastError, ...rivals.map(({ advice }) => advice)];
  return [
    name,
    status.Role,
    status.State,
    String(status.Epoch),
    status.Lag || '-',
    ago === '' ? '-' : `${ago} ago`,
    errors.filter((error) => error !== '').join('; ') || '-',
  ];
}

import type * as api from '@konsul/client/api';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import { datacenterNames } from '../../name-lists.js';
import { warnOfBatches, warnOfCutOff } from './cut-off.js';
import {
  change,
  changeFlags,
  checkChange,
  isAway,
  type PrimaryStatus,
  planOfHome,
  reportAlreadyPrimary,
  reportWithHome,
  statusOf,
} from './federation-status.js';
import { NO_TEST_COPY } from './test-copy.js';

/**
 * The time that the members have to answer. After that, the promotion continues without those that
 * have not answered, unless `-without=nobody` is given.
 */
const ANSWER_WAIT_MS = 3000;
/** Maximum time to wait until the members' data is merged. */
const OPEN_WAIT_MS = 60_000;
const LOOK_INTERVAL_MS = 250;

type Without = api.FederationActionQuery['without'];

const WITHOUTS: readonly Without[] = ['silent', 'unmerged', 'nobody', 'majority'];

/** `datacenter promote`. */
export const datacenterPromote: CliCommand = {
  usage: '[options] [DATACENTER]',
  help: 'Makes a datacenter, by default that of the agent, the primary of its federation when the old primary is lost. Before it accepts global writes, the new primary fetches the global data that it lacks from the other datacenters. By default it continues without those that do not answer within 3 s, so writes that only they hold are missing. With automatic failover, it waits for the election and takes the role from the winner without loss. The datacenter also becomes the home, whose ACL permissions apply to global data, even if it is the elected primary already. If the old primary still runs, use "konsul datacenter switch" instead.',
  flags: [
    ...changeFlags,
    ...valueFlags({
      without:
        'Datacenters not to wait for: silent (those that do not answer; default), unmerged (also those that cannot send their data), nobody, or majority (with automatic failover, if most voters are permanently lost).',
    }),
  ],
  async run(context) {
    const { client, flags, positionals } = context;
    const dc = otherThanAsked(positionals, flags.text('datacenter'));
    context.suggestions.ifFailed(datacenterNames, dc);
    const before = await statusOf(client, dc);
    const own = before.Datacenter;
    const primary = before.Primary;
    if (primary === '')
      throw new AgentError(
        'INVALID_USAGE',
        `${own} belongs to no federation, so it cannot be promoted. Promote a secondary instead; "konsul datacenter list" shows them`,
      );
    if (primary === own && isOpen(before)) {
      if (isAway(before)) return await makeHome(context, { dc, status: before });
      reportAlreadyPrimary(context, before);
      return 0;
    }
    const without = withoutOf(context, before);
    await checkChange(client, 'promote', { dc, epoch: before.Epoch, without });
    const plan = [
      ...(await planOfPromotion(context, before, without)),
      ...planOfHome(before, own),
      NO_TEST_COPY,
    ];
    if (!(await isConfirmed(context, plan))) return 2;
    const status = await promote(context, before, { dc, without });
    reportWithHome(context, before, status);
    if (isOpen(status)) return 0;
    context.complain(
      `${own} does not accept global writes yet. Run "konsul datacenter list" to see why.`,
    );
    return 1;
  },
};

/**
 * Reads `-without`. The server would refuse a wrong value only at the second step, when the promotion
 * has already begun. With automatic failover it ignores such a value, so scripts may contain one.
 */
function withoutOf({ flags, complain }: CommandContext, status: api.FederationStatus): Without {
  const text = flags.text('without') ?? 'silent';
  const without = WITHOUTS.find((one) => one === (text.trim().toLowerCase() || 'nobody'));
  if (without !== undefined) return without;
  const problem = `-without must be one of ${WITHOUTS.join(', ')}, got "${text}"`;
  if (status.Election === undefined) throw new AgentError('INVALID_USAGE', problem);
  complain(`Warning: ${problem}. The default applies.`);
  return 'silent';
}

/** Makes an elected primary the home. @returns the exit code. */
export async function makeHome(
  context: CommandContext,
  { dc, status }: PrimaryStatus,
): Promise<number> {
  const query = { dc, epoch: status.Epoch, without: 'nobody' } as const;
  await checkChange(context.client, 'promote', query);
  const { Primary: primary } = status;
  const plan = [`${primary} is already the elected primary.`, ...planOfHome(status, primary)];
  if (!(await isConfirmed(context, plan))) return 2;
  reportWithHome(context, status, await change(context.client, 'promote', query));
  return 0;
}

/**
 * Returns the datacenter that the arguments name. Returns undefined if the default applies, which
 * is the datacenter in `flag` or else the agent's own.
 */
function otherThanAsked(
  positionals: readonly string[],
  flag: string | undefined,
): string | undefined {
  const [name, ...more] = positionals;
  if (more.length > 0) throw new AgentError('INVALID_USAGE', 'Name one datacenter');
  if (name === undefined || flag === undefined) return name?.toLowerCase();
  if (name.toLowerCase() === flag.toLowerCase()) return undefined;
  throw new AgentError('INVALID_USAGE', `Name one datacenter, not both ${flag} and ${name}`);
}

/**
 * Makes a datacenter the primary.
 * @returns its state, which may still be `closed` (not yet accepting global writes).
 */
export async function promote(
  context: CommandContext,
  before: api.FederationStatus,
  { dc, without }: { readonly dc: string | undefined; readonly without: Without },
): Promise<api.FederationStatus> {
  const { client } = context;
  const isElected = before.Election !== undefined;
  if (isElected) context.host.progress?.describe('Waiting for the election of a primary');
  const first = isElected ? without : 'nobody';
  let status = await change(client, 'promote', { dc, epoch: before.Epoch, without: first });
  // A promotion without a majority has raised the epoch.
  const epoch = isElected ? status.Epoch : before.Epoch;
  status = await untilOpen(context, { dc, status }, ANSWER_WAIT_MS);
  if (isOpen(status) || without === 'nobody') return status;
  status = await change(client, 'promote', { dc, epoch, without });
  return await untilOpen(context, { dc, status }, OPEN_WAIT_MS);
}

/** Describes a promotion, and the data that it may lose, for the operator to confirm. */
export async function planOfPromotion(
  { client }: Pick<CommandContext, 'client'>,
  status: api.FederationStatus,
  without: Without = 'silent',
): Promise<readonly string[]> {
  const own = status.Datacenter;
  const primary = status.Primary;
  if (status.Election !== undefined) return planWithElections(own, without);
  if (primary === own) {
    const { Members: members, Heard: heard = members } = status;
    const awaited = members.filter((name) => name !== own && !heard.includes(name));
    return [
      `${own} is the primary already, but blocks global writes while it waits for other datacenters. It continues without those that do not answer.`,
      ...(awaited.length === 0 ? [] : [`There is no answer yet from ${awaited.join(', ')}.`]),
      'Writes that only they have are missing until they return, and are merged or set aside then.',
    ];
  }
  const proof = status.ProofAge ?? '';
  // Check that the old primary is still in this federation. If it lost its data and created a new
  // federation, it has nothing to hand over.
  const mark = status.Federation;
  const isThere = await statusOf(client, primary).then(
    (other) => other.Federation === mark,
    () => false,
  );
  const others = status.Members.filter((name) => name !== own && name !== primary);
  return [
    `${own} becomes the primary datacenter in place of ${primary}.`,
    ...(await warnOfCutOff(client, { primary: own, others })),
    proof === ''
      ? `It is unknown when ${own} was last in sync with ${primary}, so global writes may be missing.`
      : `${own} was last confirmed in sync with ${primary} ${proof} ago. Later global writes may be missing.`,
    ...(isThere ? [] : await warnOfBatches(client, status)),
    `Writes that only ${primary} has are lost unless it returns. If it does, run "konsul datacenter set-aside" there to review and restore them.`,
    `Tokens and permissions that only ${primary} has revoked stay valid until it returns. Repeat recent revocations after the promotion.`,
    ...(isThere
      ? [
          `${primary} is still reachable. To move the primary without losing writes, run "konsul datacenter switch ${own}" instead.`,
        ]
      : []),
  ];
}

function planWithElections(own: string, without: Without): readonly string[] {
  const plan = `${own} becomes the primary once a majority of the voting datacenters agrees. No durable write is lost.`;
  if (without !== 'majority') return [plan];
  return [
    plan,
    `If no majority answers within 15 s, ${own} becomes the primary without one, and automatic failover is off until three datacenters can vote.`,
    'Durable writes may then be missing. If the other voters are only cut off, there will be two primaries (split brain), and the writes of the other one will be set aside.',
  ];
}

/** Whether a primary accepts global writes, by its reported state. */
export function isOpen(status: api.FederationStatus): boolean {
  return status.State === 'open';
}

async function untilOpen(
  { client, host }: CommandContext,
  first: { readonly dc: string | undefined; readonly status: api.FederationStatus },
  waitMs: number,
): Promise<api.FederationStatus> {
  host.progress?.describe('Waiting until the new primary accepts global writes');
  let { status } = first;
  for (let waitedMs = 0; !isOpen(status) && waitedMs < waitMs; waitedMs += LOOK_INTERVAL_MS) {
    await host.pause(LOOK_INTERVAL_MS);
    status = await statusOf(client, first.dc);
  }
  return status;
}

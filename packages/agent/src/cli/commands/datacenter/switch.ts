import type * as api from '@konsul/client/api';
import { apiErrorOf } from '../../attempt.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import { warnOfCutOff } from './cut-off.js';
import {
  askPrimary,
  change,
  changeFlags,
  checkChange,
  isAway,
  namedDatacenter,
  type PrimaryStatus,
  planOfHome,
  reportAlreadyPrimary,
  reportWithHome,
  requireMember,
  statusOf,
} from './federation-status.js';
import { isOpen, makeHome } from './promote.js';

/**
 * Maximum time for a planned switch of the primary. If the new primary has not proven within 10 s
 * that it has the same data as the old one, the old primary accepts writes again.
 */
const SWITCH_WAIT_MS = 15_000;
const LOOK_INTERVAL_MS = 250;
const LOOK_COUNT_MAX = SWITCH_WAIT_MS / LOOK_INTERVAL_MS;

type Switching = Pick<CommandContext, 'client' | 'host' | 'complain'>;

/** `datacenter switch`. */
export const datacenterSwitch: CliCommand = {
  usage: '[options] DATACENTER',
  help: 'Hands the primary role to another datacenter without losing a write. Both that datacenter and the current primary must be reachable. Global writes wait until the new primary has confirmed that it has all global data; if that takes more than 10 s, the primary stays the same. The datacenter also becomes the home, whose ACL permissions apply to global data, even if it is the elected primary already.',
  flags: changeFlags,
  async run(context) {
    const { client, positionals } = context;
    const to = namedDatacenter(positionals, 'the next primary');
    const own = await statusOf(client);
    if (own.Primary === to) {
      const primary = isAway(own) ? await askPrimary(client, own) : undefined;
      if (primary?.status.Primary === to && isAway(primary.status)) {
        return await makeHome(context, primary);
      }
      reportAlreadyPrimary(context, own);
      return 0;
    }
    const { dc, status } = await askPrimary(client, own);
    requireMember(status, to);
    await checkChange(client, 'switch', { dc, name: to, epoch: status.Epoch });
    const others = status.Members.filter((name) => name !== to);
    const plan = [
      ...planOfSwitch(status.Primary, to),
      ...planOfHome(status, to),
      ...(await warnOfCutOff(client, { primary: to, others })),
    ];
    if (!(await isConfirmed(context, plan))) return 2;
    const after = await switchPrimary(context, { dc, status }, to);
    reportWithHome(context, status, after);
    if (after.Primary === to) return 0;
    context.complain(
      `${to} has not become the primary. Check in "konsul datacenter list" that it is in sync, and try again.`,
    );
    return 1;
  },
};

/** Describes a switch of the primary, for the operator to confirm. */
export function planOfSwitch(from: string, to: string): readonly string[] {
  return [
    `${to} becomes the primary datacenter in place of ${from}.`,
    `No write is lost. Global writes wait until ${to} is in sync. If that takes over 10 s, ${from} stays the primary.`,
  ];
}

/**
 * Lets the primary hand its role to another datacenter, and waits for the result.
 * @returns the state of the old primary. Its field `Primary` shows whether the switch has happened.
 */
export async function switchPrimary(
  context: Switching,
  { dc, status: before }: PrimaryStatus,
  to: string,
): Promise<api.FederationStatus> {
  const { client, host } = context;
  const epoch = before.Epoch;
  host.progress?.describe(`Waiting until ${to} holds all global data`);
  let status = await change(client, 'switch', { dc, name: to, epoch });
  for (let waitedMs = 0; waitedMs < SWITCH_WAIT_MS; waitedMs += LOOK_INTERVAL_MS) {
    if (status.State !== 'frozen') break;
    await host.pause(LOOK_INTERVAL_MS);
    status = await statusOf(client, dc);
  }
  if (status.Primary === to) await untilTakenOver(context, status);
  return status;
}

/**
 * Waits until the new primary accepts writes, and this datacenter knows it. Both learn of the switch a
 * moment after the old primary has made it, and the next command would be refused until then.
 */
async function untilTakenOver(
  { client, host, complain }: Switching,
  { Primary: to, Members }: api.FederationStatus,
): Promise<void> {
  host.progress?.describe(`Waiting until ${to} accepts global writes`);
  const isKnown = async (): Promise<boolean> => {
    const own = await statusOf(client);
    // A datacenter outside the federation never learns of the switch.
    if (own.Primary !== to && Members.includes(own.Datacenter)) return false;
    return isOpen(await statusOf(client, to));
  };
  const endMs = host.nowMs() + SWITCH_WAIT_MS;
  for (let count = 0; count < LOOK_COUNT_MAX && host.nowMs() < endMs; count += 1) {
    try {
      if (await isKnown()) return;
    } catch (error) {
      // The switch has happened, so a failed call is no failure of the command.
      if (apiErrorOf(error)?.status === 403) break;
    }
    await host.pause(LOOK_INTERVAL_MS);
  }
  complain(
    `The switch is done, but it is not confirmed yet that ${to} accepts global writes. Check "konsul datacenter list".`,
  );
}

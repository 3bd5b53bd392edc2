import { shortDuration } from '../../../config/schema/short-duration.js';
import type { SecondaryChanges } from '../../access/acl/token-changes.js';
import type { FederationReport, TransferReport } from '../../global/federation/messages.js';
import type { Cause } from './causes.js';
import type { Diagnosis } from './explain-datacenter.js';

/** A lag, or a rest of a transfer, up to this length is ordinary. */
const ORDINARY_SECONDS_MAX = 5;

type Report = Pick<
  FederationReport,
  'datacenter' | 'primary' | 'lagSeconds' | 'followers' | 'transfers'
>;

/** Names the secondaries that lag because of a transfer, from their own report or their primary's. */
export function explainReplication(report: Report): readonly Cause[] {
  const { datacenter, primary, followers, transfers = [] } = report;
  return transfers.flatMap((transfer): readonly Cause[] => {
    const secondary =
      transfer.datacenter === primary
        ? { datacenter, lagSeconds: report.lagSeconds }
        : followers.find((one) => one.datacenter === transfer.datacenter);
    if (secondary === undefined) return [];
    const { lagSeconds } = secondary;
    const longest = Math.max(lagSeconds ?? 0, secondsLeft(transfer));
    if (longest <= ORDINARY_SECONDS_MAX) return [];
    const evidence = [
      `global data from ${primary} arrives at ${rateText(transfer.bytesPerSecond)}`,
      restText(transfer, primary),
      ...(lagSeconds === undefined ? [] : [`it was last in sync ${timeText(lagSeconds)} ago`]),
    ];
    return [{ cause: 'replication-behind', subject: secondary.datacenter, evidence }];
  });
}

/** The secondaries whose lag is not ordinary, with or without a transfer at this instant. */
export function laggingSecondaries(report: Report): readonly string[] {
  return [report, ...report.followers]
    .filter(({ lagSeconds = 0 }) => lagSeconds > ORDINARY_SECONDS_MAX)
    .map(({ datacenter }) => datacenter);
}

/** Names the changes of permissions that wait for a secondary, if there are any. */
export function explainWaitingChanges(waiting: SecondaryChanges): readonly Cause[] {
  const counts = [
    ['changed policies', waiting.policies],
    ['changed roles', waiting.roles],
    ['edited tokens', waiting.tokens],
    ['services with changed intentions', waiting.intentions],
  ] as const;
  const evidence = counts.filter(([, count]) => count > 0).map((parts) => parts.join(': '));
  if (evidence.length === 0) return [];
  return [{ cause: 'permissions-behind', subject: waiting.datacenter, evidence }];
}

/**
 * Explains a secondary that the primary does not hear from.
 *
 * @param waiting the changes of permissions that wait for it.
 * @param diagnosis undefined if it was not probed.
 */
export function explainSilentSecondary(
  name: string,
  waiting: readonly Cause[],
  diagnosis: Diagnosis | undefined,
): readonly Cause[] {
  const faults = diagnosis?.isWorking === false ? diagnosis.causes : [];
  // The evidence of `no-leader` sums up the faults of single servers.
  const isLeaderless = faults.some(({ cause }) => cause === 'no-leader');
  const causes = faults.filter(({ subject }) => !isLeaderless || subject === name);
  if (waiting.length === 0) return causes;
  const evidence = ['the primary has no contact with it'];
  return [
    ...(causes.length > 0
      ? causes
      : [{ cause: 'replication-stopped', subject: name, evidence } as const]),
    ...waiting.map((one) => ({ ...one, isConsequence: true })),
  ];
}

function secondsLeft({ bytesLeft = 0, bytesPerSecond }: TransferReport): number {
  return bytesLeft / Math.max(1, bytesPerSecond);
}

function restText(transfer: TransferReport, primary: string): string {
  const { bytesLeft } = transfer;
  if (bytesLeft === undefined) return `${primary} does not say how much is left`;
  return `about ${withPrefix(bytesLeft)}B are left, which takes ${timeText(secondsLeft(transfer))} at this rate`;
}

function rateText(bytesPerSecond: number): string {
  return `${withPrefix(bytesPerSecond)}B/s (${withPrefix(8 * bytesPerSecond)}bit/s)`;
}

function withPrefix(count: number): string {
  return count < 1e6 ? `${Math.ceil(count / 1e3)} k` : `${(count / 1e6).toFixed(1)} M`;
}

function timeText(seconds: number): string {
  return shortDuration(1000 * Math.ceil(seconds));
}

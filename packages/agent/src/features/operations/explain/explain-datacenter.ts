import { BOOTSTRAP_EXPECT } from '../../../config/agreed-settings.js';
import { type Cause, type CauseName, sortCauses } from './causes.js';
import { type Difference, differenceNotes, differencesIn } from './compare-settings.js';
import {
  blockedVerdict,
  datacenterVerdict,
  groupCauses,
  type RaftGroup,
  splitVerdict,
} from './datacenter-verdict.js';
import { blameGateways, isOfGateway } from './explain-gateways.js';
import type { DatacenterFindings, ServerFinding, SettingsReport } from './findings.js';
import type { SentCause } from './messages.js';
import type { Verdict } from './verdict.js';

/**
 * The least clock skew that is reported. A smaller difference can come from the latency of the
 * response.
 */
const APART_MS_MIN = 3000;

/**
 * A remote server that failed to dial this server reports the cause from its own point of view.
 * This table translates such a cause to this server's point of view.
 */
const BACKWARDS: Readonly<Record<string, CauseName | undefined>> = {
  'issuer-expired': 'issuer-expired',
  'certificate-purpose': 'own-certificate-purpose',
  'own-certificate-purpose': 'certificate-purpose',
  'certificate-expired': 'own-certificate-expired',
  'certificate-foreign': 'certificate-refused',
  'certificate-name': 'certificate-refused',
  'tls-one-sided': 'tls-one-sided',
  version: 'version',
  // Neither tells anything about the way between the two.
  interrupted: 'unexplained',
  unexplained: 'unexplained',
};

/** Whether a datacenter answers and accepts writes, and everything that is wrong with it. */
export interface Diagnosis {
  readonly isWorking: boolean;
  readonly causes: readonly Cause[];
  /** The verdict of Raft or of the checks, to which the causes have yet to be added. */
  readonly verdict?: Verdict | undefined;
  /** The things that were examined, with their results. */
  readonly checked?: readonly string[];
  /** The things that could not be examined. */
  readonly unchecked?: readonly string[];
  readonly otherPort?: string | undefined;
  /** Findings that can be intended, and so are no faults. */
  readonly notes?: readonly SentCause[];
}

/**
 * Derives the causes of a datacenter's problems from the findings of the probes. A pure function.
 *
 * @param group the report of the datacenter's autopilot, if there is one.
 */
export function explainDatacenter(findings: DatacenterFindings, group?: RaftGroup): Diagnosis {
  const gateways = blameGateways(findings);
  const { servers, joins } = gateways.findings;
  const answering = servers.filter(({ condition }) => condition !== undefined);
  const hasLeader = answering.some(({ condition }) => condition?.leader !== '');
  const isLeaderless = answering.length > 0 && !hasLeader;
  // Report it only if no server has tokens: a new server lacks them until it has caught up.
  const problems = answering.map(({ condition }) => condition?.tokensProblem);
  const tokensProblem = hasLeader && !problems.includes(undefined) ? problems.at(-1) : undefined;
  const differences = differencesIn([...answering.map(settingsOf), ...(findings.clients ?? [])]);
  const split = splitOf(findings.datacenter, answering);
  const obstacles = isLeaderless ? obstaclesOf(findings.datacenter, answering, differences) : [];
  const isBlocking = ({ key }: Difference): boolean =>
    key === BOOTSTRAP_EXPECT && obstacles.some(({ cause }) => cause === 'bootstrap-differs');
  const causes: readonly Cause[] = [
    ...obstacles,
    ...split.causes,
    ...gateways.causes,
    ...servers.flatMap(causesOfServer),
    ...joins.map(({ cause, detail, address }) => ({ cause, subject: address, evidence: [detail] })),
    ...(isLeaderless ? [leaderless(gateways.findings, answering, obstacles.length > 0)] : []),
    ...(tokensProblem === undefined
      ? []
      : [{ cause: 'no-tokens', subject: findings.datacenter, evidence: [tokensProblem] } as const]),
  ];
  if (answering.length === 0 && servers.some(({ isHub }) => isHub))
    return hubDiagnosis(findings.datacenter, sortCauses(causes));
  const ofGroup = hasLeader ? groupCauses(findings.datacenter, group, causes) : [];
  return {
    isWorking: hasLeader && !split.isMajority && tokensProblem === undefined,
    causes: sortCauses([...causes, ...ofGroup]),
    verdict: split.isMajority
      ? splitVerdict()
      : obstacles.length > 0
        ? blockedVerdict(obstacles)
        : datacenterVerdict(
            answering.length === 0 ? undefined : hasLeader,
            group && withDisks(group, answering),
          ),
    notes: differenceNotes(
      findings.datacenter,
      differences.filter((one) => !isBlocking(one)),
    ),
  };
}

function settingsOf({ name, condition }: ServerFinding): SettingsReport {
  return { names: [name], count: 1, settings: condition?.settings ?? [] };
}

function withDisks(group: RaftGroup, answering: readonly ServerFinding[]): RaftGroup {
  const stalled = answering.filter(isStalled).map(({ condition }) => condition?.node);
  const servers = group.servers.map((one) => ({
    ...one,
    isDiskStalled: stalled.includes(one.name),
  }));
  return { ...group, servers };
}

/** A write also waits for a full disk, which has a cause of its own. */
function isStalled({ condition }: ServerFinding): boolean {
  return condition?.isDiskStalled === true && !condition.isDiskFull;
}

function stalledDisk({ name }: ServerFinding): Cause {
  return { cause: 'disk-stalled', subject: name, evidence: [`${name} reports it`] };
}

function voterCountOf(answering: readonly ServerFinding[]): number {
  return Math.max(...answering.map(({ condition }) => condition?.voterCount ?? 0));
}

/** If the servers that refuse their leader are a majority of their own voters, they have the rightful history. */
function splitOf(
  subject: string,
  answering: readonly ServerFinding[],
): { readonly causes: readonly Cause[]; readonly isMajority: boolean } {
  const refusing = answering.filter(
    ({ condition }) => condition?.isDiverged === true && condition.leader !== '',
  );
  if (refusing.length === 0) return { causes: [], isMajority: false };
  const evidence = refusing.map(
    ({ name, condition }) => `${name} has writes that the leader at ${condition?.leader} lacks`,
  );
  return {
    causes: [{ cause: 'leader-lacks-writes', subject, evidence }],
    isMajority: 2 * refusing.length > voterCountOf(refusing),
  };
}

/** The causes that keep a datacenter without a leader, however many new servers are started. */
function obstaclesOf(
  subject: string,
  answering: readonly ServerFinding[],
  differences: readonly Difference[],
): readonly Cause[] {
  const voterCount = voterCountOf(answering);
  if (voterCount > 0) {
    const stalled = answering.filter(isStalled);
    const isMajority = (count: number): boolean => count > voterCount / 2;
    const emptied = new Set(answering.flatMap(({ condition }) => condition?.emptiedVoters ?? []));
    const intact = answering.filter(({ condition }) => !emptied.has(condition?.node ?? ''));
    if (emptied.size > 0 && !isMajority(intact.length)) {
      const evidence = [...emptied].sort().map((name) => `${name} has lost its Raft log`);
      return [{ cause: 'voters-emptied', subject, evidence }];
    }
    const isDecisive =
      isMajority(answering.length) && !isMajority(answering.length - stalled.length);
    return isDecisive ? stalled.map(stalledDisk) : [];
  }
  const conflicts = [
    ...new Set(answering.flatMap(({ condition }) => condition?.nameConflict ?? [])),
  ];
  const expectations = differences.find(({ key }) => key === BOOTSTRAP_EXPECT)?.evidence ?? [];
  const possible: readonly Cause[] = [
    { cause: 'server-name-shared', subject, evidence: conflicts },
    { cause: 'bootstrap-differs', subject, evidence: expectations },
  ];
  return possible.filter(({ evidence }) => evidence.length > 0);
}

/** A hub tells its tenants nothing about itself, so only the link can be judged. */
function hubDiagnosis(hub: string, causes: readonly Cause[]): Diagnosis {
  const verdict = {
    kind: 'datacenter',
    status: 'passing',
    title: 'The link works',
    detail: `This datacenter is a tenant of ${hub}.`,
    steps: [],
    state: 'is reached',
  };
  const unchecked = [`everything inside of ${hub}, which it does not show to tenants`];
  return { isWorking: true, causes, verdict, unchecked };
}

function leaderless(
  { datacenter, servers, isRelayed }: DatacenterFindings,
  answering: readonly ServerFinding[],
  isConsequence: boolean,
): Cause {
  const all = servers.length;
  const voterCount = voterCountOf(answering);
  const needed = Math.floor(voterCount / 2) + 1;
  const cause = {
    cause: 'no-leader',
    subject: datacenter,
    ...(isConsequence && { isConsequence }),
  } as const;
  if (isRelayed === true) {
    const more = `"konsul explain" at an agent of ${datacenter} tells more`;
    return { ...cause, evidence: [`a server there knows no leader; ${more}`] };
  }
  const hint = isConsequence ? '' : '; compare bootstrap_expect with the number of servers';
  const evidence =
    voterCount === 0
      ? `${answering.length} of ${all} servers answer, and none belongs to a Raft group yet${hint}`
      : `${answering.length} of ${all} known servers answer; a leader needs ${needed} of ${voterCount} voters`;
  return { ...cause, evidence: [evidence] };
}

/** Everything that is wrong with a server. */
export function causesOfServer(server: ServerFinding): readonly Cause[] {
  const { name, address, failure, condition, aheadMs = 0, hasReportedFullDisk } = server;
  const causes: Cause[] = [];
  const note = (cause: Cause['cause'], ...evidence: readonly string[]): void =>
    void causes.push({ cause, subject: name, evidence });
  if (hasReportedFullDisk === true) note('disk-full', 'it has announced that');
  if (failure !== undefined) note(failure.cause, failure.detail);
  else if (condition === undefined && server.isHub !== true)
    note('overloaded', `${address} takes connections only`);
  if (condition === undefined) return causes;
  if (condition.isDiskFull) note('disk-full', `${name} reports it`);
  if (isStalled(server)) causes.push(stalledDisk(server));
  if (Math.abs(aheadMs) >= APART_MS_MIN) {
    const seconds = Math.round(Math.abs(aheadMs) / 1000);
    note('clock', `it is ${seconds} s ${aheadMs > 0 ? 'ahead of' : 'behind'} the clock here`);
  }
  const { backCause, backDetail } = condition;
  if (backCause === '') return causes;
  const evidence = [`from there: ${backDetail}`];
  if (isOfGateway(backCause))
    causes.push({ cause: backCause, subject: 'the gateway of this datacenter', evidence });
  else note(BACKWARDS[backCause] ?? 'one-way', ...evidence);
  return causes;
}

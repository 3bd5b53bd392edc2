import { type Cause, type CauseName, sortCauses } from './causes.js';
import { datacenterVerdict, groupCauses, type RaftGroup } from './datacenter-verdict.js';
import { blameGateways, isOfGateway } from './explain-gateways.js';
import type { DatacenterFindings, ServerFinding } from './findings.js';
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
  const causes: readonly Cause[] = [
    ...gateways.causes,
    ...servers.flatMap(causesOfServer),
    ...joins.map(({ cause, detail, address }) => ({ cause, subject: address, evidence: [detail] })),
    ...(isLeaderless ? [leaderless(gateways.findings, answering)] : []),
    ...(tokensProblem === undefined
      ? []
      : [{ cause: 'no-tokens', subject: findings.datacenter, evidence: [tokensProblem] } as const]),
  ];
  if (answering.length === 0 && servers.some(({ isHub }) => isHub))
    return hubDiagnosis(findings.datacenter, sortCauses(causes));
  const ofGroup = hasLeader ? groupCauses(findings.datacenter, group, causes) : [];
  return {
    isWorking: hasLeader && tokensProblem === undefined,
    causes: sortCauses([...causes, ...ofGroup]),
    verdict: datacenterVerdict(answering.length === 0 ? undefined : hasLeader, group),
  };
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
): Cause {
  const all = servers.length;
  const voterCount = Math.max(...answering.map(({ condition }) => condition?.voterCount ?? 0));
  const needed = Math.floor(voterCount / 2) + 1;
  if (isRelayed === true) {
    const more = `"konsul explain" at an agent of ${datacenter} tells more`;
    return {
      cause: 'no-leader',
      subject: datacenter,
      evidence: [`a server there knows no leader; ${more}`],
    };
  }
  const evidence =
    voterCount === 0
      ? `${answering.length} of ${all} servers answer, and none belongs to a Raft group yet; compare bootstrap_expect with the number of servers`
      : `${answering.length} of ${all} known servers answer; a leader needs ${needed} of ${voterCount} voters`;
  return { cause: 'no-leader', subject: datacenter, evidence: [evidence] };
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

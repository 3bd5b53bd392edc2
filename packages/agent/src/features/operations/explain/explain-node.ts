import type { HealthCheck } from '../../data/catalog/model.js';
import { SERF_CHECK_ID } from '../../data/catalog/reserved-names.js';
import type { Cause } from './causes.js';
import { checkCauses, isMaintenance } from './check-causes.js';
import type { Diagnosis } from './explain-datacenter.js';
import type { LinkFailure } from './findings.js';
import { type LostServer, lostServerCause } from './lost-servers.js';
import type { Verdict } from './verdict.js';

/** Everything that a server knows about a node. */
export interface NodeFindings {
  readonly name: string;
  /** The status in the gossip pool; undefined: the node runs no agent. */
  readonly status: string | undefined;
  /** For a server that gossip lists as left, although it has failed. */
  readonly lost?: LostServer | undefined;
  /** For an imported node whose agent has yet to join: the time until the leader removes it. */
  readonly awaitedMs?: number | undefined;
  /** Whether its agent has announced that its disk is full. */
  readonly isDiskFull: boolean;
  /**
   * The reason why the node's agent cannot be reached. Absent if the agent is reachable or was not
   * probed.
   */
  readonly failure?: LinkFailure | undefined;
  /** Whether the agent that gossip lists has not enrolled under this name. */
  readonly isShutOut?: boolean;
  /** Why the leader refuses the agents that ask for this name. */
  readonly refusals?: readonly string[];
  /** When the name is free, if its enrolled machine is silent. */
  readonly wait?: string | undefined;
  /** The checks of the node itself. */
  readonly checks: readonly HealthCheck[];
}

/** Derives the causes of a node's problems from the findings about it. A pure function. */
export function explainNode(findings: NodeFindings): Diagnosis {
  const { name, status, awaitedMs, isDiskFull, failure, checks } = findings;
  const causes: Cause[] = [...checkCauses(name, checks)];
  const note = (cause: Cause['cause'], evidence: string): void =>
    void causes.push({ cause, subject: name, evidence: [evidence] });
  const { isShutOut = false, refusals = [], wait } = findings;
  if (isShutOut || refusals.length > 0) {
    const known = wait === undefined ? refusals : [wait, ...refusals];
    const evidence = known.length > 0 ? known : ['gossip lists it, but it has not enrolled'];
    causes.push({ cause: 'node-not-enrolled', subject: name, evidence });
  }
  if (
    isShutOut &&
    !checks.some((one) => one.checkId === SERF_CHECK_ID && one.status === 'passing')
  ) {
    const title = 'This agent has not enrolled';
    const detail = 'It can neither register services nor call the servers.';
    const verdict: Verdict = { kind: 'node', status: 'critical', title, detail, steps: [] };
    // The failed check is that of the former machine, whose name passes on without an operator.
    const own = causes.filter(({ cause }) => cause !== 'node-failed');
    return { isWorking: false, causes: own, verdict };
  }
  if (isDiskFull) note('disk-full', 'its agent has announced it');
  if (failure !== undefined) note(failure.cause, failure.detail);
  if (findings.lost !== undefined) {
    causes.push(lostServerCause(findings.lost));
    return { isWorking: false, causes, verdict: nodeVerdict(checks, 'down') };
  }
  if (status === 'left') note('node-left', 'its agent has said so');
  if (status === 'failed') note('node-failed', 'the other members get no answer');
  if (status === undefined && awaitedMs !== undefined) {
    note('node-awaited', `it is removed in ${Math.max(0, Math.ceil(awaitedMs / 60_000))} min`);
    const title = 'This node has no agent yet';
    const detail = 'Its checks show the results from before the import.';
    const verdict: Verdict = { kind: 'node', status: 'critical', title, detail, steps: [] };
    return { isWorking: false, causes, verdict };
  }
  // Gossip takes seconds to notice a killed agent, but its port refuses connections at once.
  const isThere = (status === undefined || status === 'alive') && failure?.cause !== 'refused';
  const verdict = nodeVerdict(checks, isThere ? 'there' : status === 'left' ? 'left' : 'down');
  return { isWorking: verdict.status !== 'critical', causes, verdict };
}

/**
 * Judges a node by its own checks.
 *
 * @param agent what gossip or a probe has found out about its agent. That can be newer than the
 * checks, which only a leader updates.
 */
export function nodeVerdict(
  checks: readonly { readonly checkId: string; readonly status: string }[],
  agent: 'there' | 'left' | 'down' = 'there',
): Verdict {
  const verdict = (status: string, title: string): Verdict => {
    const detail = status === 'critical' ? 'Callers are not sent to its instances.' : '';
    return { kind: 'node', status, title, detail, steps: [] };
  };
  const critical = checks.filter(({ status }) => status === 'critical').map((one) => one.checkId);
  if (agent === 'left') return verdict('critical', 'This node has left the cluster');
  if (critical.includes(SERF_CHECK_ID)) return verdict('critical', 'This node is down');
  if (agent === 'down') return { ...verdict('critical', 'This node does not answer'), detail: '' };
  if (critical.some(isMaintenance)) return verdict('critical', 'This node is in maintenance');
  if (critical.length > 0) return verdict('critical', 'This node has a critical check');
  return checks.some(({ status }) => status === 'warning')
    ? verdict('warning', 'This node has a warning')
    : verdict('passing', 'This node counts as healthy');
}

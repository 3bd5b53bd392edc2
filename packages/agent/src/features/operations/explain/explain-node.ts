import type { Cause } from '../../../request/causes.js';
import type { HealthCheck } from '../../data/catalog/model.js';
import { checkCauses } from './check-causes.js';
import type { Diagnosis } from './explain-datacenter.js';
import type { LinkFailure } from './findings.js';

/** Everything that a server knows about a node. */
export interface NodeFindings {
  readonly name: string;
  /** The status in the gossip pool; undefined: the node runs no agent. */
  readonly status: string | undefined;
  /** Whether its agent has announced that its disk is full. */
  readonly isDiskFull: boolean;
  /**
   * The reason why the node's agent cannot be reached. Absent if the agent is reachable or was not
   * probed.
   */
  readonly failure?: LinkFailure | undefined;
  /** The checks of the node itself. */
  readonly checks: readonly HealthCheck[];
}

/** Derives the causes of a node's problems from the findings about it. A pure function. */
export function explainNode(findings: NodeFindings): Diagnosis {
  const { name, status, isDiskFull, failure, checks } = findings;
  const causes: Cause[] = [...checkCauses(name, checks)];
  const note = (cause: Cause['cause'], evidence: string): void =>
    void causes.push({ cause, subject: name, evidence: [evidence] });
  if (isDiskFull) note('disk-full', 'its agent has announced it');
  if (failure !== undefined) note(failure.cause, failure.detail);
  if (status === 'left') note('node-left', 'its agent has said so');
  if (status === 'failed') note('node-failed', 'the other members get no answer');
  // Gossip takes seconds to notice a killed agent, but its port refuses connections at once.
  const isThere = (status === undefined || status === 'alive') && failure?.cause !== 'refused';
  return { isWorking: isThere && checks.every((check) => check.status !== 'critical'), causes };
}

import {
  electionOf,
  type FailoverStatus,
  failoverSentences,
  missingLinkSentence,
  unheldSentence,
  weaknessSentences,
} from '../../global/federation/failover-text.js';
import type { Cause } from './causes.js';

/** The state of the elections of the primary: in sentences for a verdict, and as causes. */
export interface FailoverDiagnosis {
  readonly sentences: readonly string[];
  readonly causes: readonly Cause[];
}

const SUBJECT = 'the federation';

/** @param statuses those of the explained datacenter and of its primary, as far as they have answered. */
export function explainFailover(statuses: readonly FailoverStatus[]): FailoverDiagnosis {
  const election = electionOf(statuses);
  if (election === undefined) return { sentences: [], causes: [] };
  const { Voters, Leader, FailureTolerance, MissingLinks = [] } = election;
  const silent = Voters.filter(({ Reachable }) => Reachable === false).map((one) => one.Datacenter);
  const voters = `the voters are ${Voters.map(({ Datacenter }) => Datacenter).join(', ')}`;
  const causes: Cause[] = [];
  if (Voters.length > 0 && Leader === '') {
    causes.push({ cause: 'no-elected-primary', subject: SUBJECT, evidence: [voters] });
  }
  if (MissingLinks.length > 0) {
    const evidence = MissingLinks.map(missingLinkSentence);
    causes.push({ cause: 'voters-unlinked', subject: SUBJECT, evidence });
  }
  if (FailureTolerance === 0) {
    const evidence = [voters, ...(silent.length === 0 ? [] : [`silent: ${silent.join(', ')}`])];
    evidence.push(...weaknessSentences(election));
    causes.push({ cause: 'no-spare-datacenter', subject: SUBJECT, evidence });
  }
  const evidence = statuses.flatMap((status) => unheldSentence(status) ?? []);
  if (evidence.length > 0) causes.push({ cause: 'majority-behind', subject: SUBJECT, evidence });
  return {
    sentences: failoverSentences(statuses.map(({ Unheld: _, ...status }) => status)),
    causes,
  };
}

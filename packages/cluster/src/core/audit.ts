import { isMajority } from './group-view.js';

/** The digest of a part that a machine cannot read. No 32-bit hash equals it, and it never counts. */
export const UNREADABLE = 0.5;

/** The result of one audit on one replica. */
export interface Finding {
  /** The outcome hash at the audit's entry. */
  readonly hash: number;
  /** The hash of the audited part of the state; undefined if that has none, as with a cycle. */
  readonly digest: number | undefined;
  /** The replica was kept after a repair that failed, so it overrules no leader. */
  readonly isKept?: boolean | undefined;
}

export interface AuditFacts {
  readonly leaderId: string;
  readonly voters: readonly string[];
  /** By the id of each server that has answered; null if its replica differs already, or it cannot compare. */
  readonly findings: ReadonlyMap<string, Finding | null>;
  /** The leader still waits for voters that have not answered. */
  readonly isPatient: boolean;
}

/** The servers whose outcomes are the leader's, by their states. */
export interface Verdict {
  readonly agreeing: readonly string[];
  readonly differing: readonly string[];
}

/**
 * The leader's state counts, unless a majority of the voters has its outcomes and shares another
 * state. Then the leader is damaged, and must not overwrite them.
 *
 * @returns undefined while the voters that have not answered could make such a majority.
 */
export function judgeAudit(facts: AuditFacts): Verdict | undefined {
  const { leaderId, voters, findings, isPatient } = facts;
  const own = findings.get(leaderId);
  const ids = [...findings]
    .filter(([, one]) => one !== null && one.hash === own?.hash)
    .map(([id]) => id);
  const digestAt = (id: string): number | undefined =>
    ids.includes(id) ? findings.get(id)?.digest : undefined;
  if (own?.digest === undefined) return { agreeing: ids, differing: [] };
  const voteOf = (id: string): number | undefined =>
    findings.get(id)?.isKept === true ? undefined : digestAt(id);
  const rivals = voters
    .map(voteOf)
    .filter((one) => one !== undefined && one !== own.digest && one !== UNREADABLE);
  const winner = rivals.find((rival) => isMajority(voters, (id) => voteOf(id) === rival));
  const mayWin = (rival: number | undefined): boolean =>
    isMajority(voters, (id) => voteOf(id) === rival || !findings.has(id));
  if (winner === undefined && isPatient && rivals.some(mayWin)) return undefined;
  const right = winner ?? (own.digest === UNREADABLE ? rivals[0] : undefined) ?? own.digest;
  if (right === UNREADABLE) return { agreeing: [], differing: [] };
  const differing = ids.filter((id) => (digestAt(id) ?? right) !== right);
  return { agreeing: ids.filter((id) => !differing.includes(id)), differing };
}

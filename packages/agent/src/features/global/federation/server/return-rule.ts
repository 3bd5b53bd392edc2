import type { FederationReport } from '../messages.js';

/** A home that lags by more than this is not stable: a switch to it would hold up global writes. */
const LAG_SECONDS_MAX = 5;

/** The time since which the home has been fit to become the primary again, without a break. */
export interface ReturnWait {
  readonly home: string;
  readonly epoch: number;
  readonly sinceMs: number;
}

/** The parts of a datacenter's own report that decide about a return. */
export type ReturnFacts = Pick<
  FederationReport,
  'datacenter' | 'home' | 'epoch' | 'state' | 'silent' | 'followers' | 'election'
>;

/** Begins or continues the wait. Returns undefined while this datacenter could not hand over. */
export function waitForHome(
  wait: ReturnWait | undefined,
  facts: ReturnFacts,
  nowMs: number,
): ReturnWait | undefined {
  const { home, epoch } = facts;
  if (home === undefined || facts.state !== 'open' || !isFit(home, facts)) return undefined;
  return wait?.home === home && wait.epoch === epoch ? wait : { home, epoch, sinceMs: nowMs };
}

function isFit(home: string, { silent, followers, election }: ReturnFacts): boolean {
  const isHome = ({ datacenter }: { readonly datacenter: string }): boolean => datacenter === home;
  const voter = election?.voters.find(isHome);
  const isElectable = election === undefined || (voter?.isReachable === true && !voter.isWitness);
  const lagSeconds = followers.find(isHome)?.lagSeconds ?? Number.POSITIVE_INFINITY;
  return isElectable && !silent.includes(home) && lagSeconds <= LAG_SECONDS_MAX;
}

import { linkState, type ReportingVoter } from './voter-links.js';

/** The datacenters that a call passes through, ending with its target. */
export type RelayedRoute = readonly string[];

/** A voter that answers, and knows the present members and voters. */
export interface LinkedVoter extends ReportingVoter {
  readonly isWitness: boolean;
  /** All its routes to the voters with which it has no direct link. */
  readonly relayed: readonly RelayedRoute[];
}

export interface Tolerance {
  /** The number of datacenters that may be lost, whichever they are. */
  readonly count: number;
  /** The hubs whose loss makes `count` lower than the number of voters alone would allow. */
  readonly hubs: readonly string[];
}

/** Bounds the search. Further hubs are taken to be alive. */
const HUBS_MAX = 8;

/**
 * Finds how many datacenters may be lost, hubs included, while some voter that can be the primary
 * still has links with a majority.
 *
 * @param voterCount the number of all voters, also of the silent ones.
 */
export function failureTolerance(voters: readonly LinkedVoter[], voterCount: number): Tolerance {
  const majority = Math.floor(voterCount / 2) + 1;
  const successorCount = voters.filter(({ isWitness }) => !isWitness).length - 1;
  const countMax = Math.max(0, Math.min(voters.length - majority, successorCount));
  const relays = voters.flatMap(({ relayed }) => relayed.flatMap((route) => route.slice(0, -1)));
  const hubs = [...new Set(relays)].slice(0, HUBS_MAX);
  const names = [...new Set([...hubs, ...voters.map(({ datacenter }) => datacenter)])];
  for (let count = 0; count < countMax; count += 1) {
    for (const lost of subsets(names, count + 1)) {
      const left = voters.filter(({ datacenter }) => !lost.includes(datacenter));
      if (canElect(left, lost, majority)) continue;
      const isByHubs = canElect(left, [], majority);
      return { count, hubs: isByHubs ? lost.filter((name) => hubs.includes(name)) : [] };
    }
  }
  return { count: countMax, hubs: [] };
}

function canElect(
  left: readonly LinkedVoter[],
  lost: readonly string[],
  majority: number,
): boolean {
  const votesFor = (one: LinkedVoter): number =>
    left.filter((other) => other === one || areLinked(one, other, lost)).length;
  return left.some((one) => !one.isWitness && votesFor(one) >= majority);
}

function areLinked(one: LinkedVoter, other: LinkedVoter, lost: readonly string[]): boolean {
  const state = linkState(one, other);
  if (state === 'missing' || state === 'pending') return false;
  return keepsRoute(one, other, lost) && keepsRoute(other, one, lost);
}

function keepsRoute(from: LinkedVoter, to: LinkedVoter, lost: readonly string[]): boolean {
  const routes = from.relayed.filter((route) => route.at(-1) === to.datacenter);
  return routes.length === 0 || routes.some((route) => !route.some((one) => lost.includes(one)));
}

function* subsets(names: readonly string[], size: number): Generator<readonly string[]> {
  if (size === 0) {
    yield [];
    return;
  }
  for (const [at, name] of names.entries()) {
    for (const rest of subsets(names.slice(at + 1), size - 1)) yield [name, ...rest];
  }
}

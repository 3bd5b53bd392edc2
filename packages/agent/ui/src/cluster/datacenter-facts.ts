import type * as api from '@konsul/client/api';
import { countOf, shortTimeOf } from '../data/words';

/**
 * The primary datacenters. There are several if the datacenters belong to several federations, or
 * while one has not heard of a promotion.
 */
export function primariesOf(states: readonly api.UiDatacenter[]): ReadonlySet<string> {
  return new Set(states.flatMap(({ GlobalData }) => GlobalData.Value?.Primary || []));
}

/** The role that the map shows on a datacenter. A home that is also the primary shows the latter. */
export function badgeOf(name: string, states: readonly api.UiDatacenter[]): string | undefined {
  if (primariesOf(states).has(name)) return 'primary';
  return homesOf(states).has(name) ? 'home' : undefined;
}

/** The datacenters that are named as the home, whose rights count for global data. */
export function homesOf(states: readonly api.UiDatacenter[]): ReadonlySet<string> {
  return new Set(states.flatMap(({ GlobalData }) => GlobalData.Value?.Home ?? []));
}

/** How many servers a datacenter can lose, in a few words. */
export function toleranceText({
  FailureTolerance,
  VoterCount,
  Verdict,
  GlobalData,
}: api.UiDatacenter): string {
  if (GlobalData.LeftOut) return 'not asked';
  if (FailureTolerance === null || VoterCount === null)
    return Verdict.Status === 'critical' ? 'accepts no writes' : 'servers not visible';
  return `can lose ${FailureTolerance} of ${countOf(VoterCount, 'server')}`;
}

/**
 * The lag is the age of the primary's last confirmation, which comes once a second. So a secondary
 * that lacks nothing has a lag of up to a second, plus the round trip.
 */
const IN_SYNC_SECONDS_MAX = 2;

/** How far a datacenter's global data is behind the primary's, in a few words. */
export function lagText({
  Datacenter,
  GlobalData: { Value: data, LeftOut },
}: api.UiDatacenter): string {
  if (LeftOut) return '';
  if (data === null || data.State === 'leaderless') return 'lag unknown';
  if (data.Primary === '') return 'has no global data';
  if (data.Primary === Datacenter)
    return data.State === 'open' ? 'writes global data' : 'refuses global writes';
  if (data.LagSeconds === null) return 'lag unknown';
  if (data.State === 'level' && data.LagSeconds <= IN_SYNC_SECONDS_MAX) return 'in sync';
  return `lag ${data.LagSeconds === 0 ? '0 s' : shortTimeOf(data.LagSeconds * 1000)}`;
}

/**
 * Drops the last report on global data of each datacenter that is not reached. Routes are known
 * sooner than states, and a lost datacenter must not look up to date meanwhile.
 */
export function withoutOutdated(
  states: readonly api.UiDatacenter[],
  others: readonly Pick<api.UiReachedDatacenter, 'Datacenter' | 'Route'>[],
): readonly api.UiDatacenter[] {
  const lost = new Set(
    others.filter(({ Route }) => Route.length === 0).map((one) => one.Datacenter),
  );
  return states.map((state) =>
    lost.has(state.Datacenter)
      ? { ...state, GlobalData: { ...state.GlobalData, Value: null } }
      : state,
  );
}

/** Keeps each sentence only in the first list that has it, and in none if `said` has it. */
export function sentencesOnce(
  lists: readonly (readonly string[])[],
  said: string,
): readonly (readonly string[])[] {
  return lists.map((list, at) =>
    list.filter(
      (one) => !said.includes(one) && lists.findIndex((other) => other.includes(one)) === at,
    ),
  );
}

/** A verdict without the sentences that the page has elsewhere. */
export function withoutSentences(verdict: api.Verdict, sentences: readonly string[]): api.Verdict {
  const Detail = sentences.reduce((text, one) => text.replace(` ${one}`, ''), ` ${verdict.Detail}`);
  return { ...verdict, Detail: Detail.trim() };
}

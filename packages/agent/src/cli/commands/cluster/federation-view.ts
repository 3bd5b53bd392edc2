import { compareClaims } from '@konsul/replicator/core/internal';
import { NO_FORCED_TEST_COPY } from '../datacenter/test-copy.js';
import type { Member } from './member.js';
import { unionsOf } from './rival-federations.js';

/**
 * A federation as its members describe it. If they describe it differently, they must be
 * reconciled.
 */
export interface FederationView {
  /**
   * Members may disagree about which datacenter is the primary. This is the member with the winning
   * claim.
   */
  readonly leading: Member;
  /** Datacenters of the same federation that answer. */
  readonly members: readonly Member[];
  /**
   * Members that disagree with `leading` about the primary, because they still follow a claim that
   * has lost.
   */
  readonly dissenting: readonly Member[];
  /** Datacenters that answer and belong to another federation. */
  readonly foreign: readonly Member[];
  readonly silent: readonly Member[];
}

/** Groups datacenters by their federations. `own` must belong to a federation. */
export function viewFederation(own: Member, all: readonly Member[]): FederationView {
  const members = all.filter(
    ({ error, federation }) => error === '' && federation === own.federation,
  );
  const leading = members.reduce((best, one) => (compareMembers(one, best) > 0 ? one : best), own);
  return {
    leading,
    members,
    dissenting: members.filter((one) => compareMembers(one, leading) !== 0),
    foreign: all.filter(
      ({ error, federation }) => error === '' && federation !== '' && federation !== own.federation,
    ),
    silent: all.filter(({ error }) => error !== ''),
  };
}

function compareMembers(one: Member, other: Member): number {
  return compareClaims({ ...one, cuts: one.removals }, { ...other, cuts: other.removals });
}

/** Whether all datacenters that answer belong to one federation and have the same global data. */
export function isReconciled(view: FederationView): boolean {
  return isInSync(view) && view.foreign.length === 0;
}

/**
 * Whether all reachable members follow the same primary, that primary accepts writes, and the
 * members have proven that their global data is the same. A primary without other members must also
 * know that it has not lost them with its data.
 */
export function isInSync({ members, leading, dissenting }: FederationView): boolean {
  return (
    dissenting.length === 0 &&
    leading.unanswered === undefined &&
    members.some(({ name, state }) => name === leading.primary && state === 'open') &&
    members.every(
      ({ name, state, proofAge }) =>
        name === leading.primary || (state === 'level' && proofAge !== ''),
    )
  );
}

/**
 * Whether the federation's primary has moved to another federation, because it lost its data and
 * created a new one.
 */
export function isDeserted({ leading, foreign }: FederationView): boolean {
  return foreign.some(({ name }) => name === leading.primary);
}

/**
 * Returns the member that accepts no global writes yet because it is waiting for other members.
 * This is the primary, or a datacenter that is replacing the primary.
 */
export function waitingMember({ leading, members }: FederationView): Member | undefined {
  const closed = members.filter(
    ({ state, dataLoss }) => state === 'closed' && dataLoss === undefined,
  );
  return closed.find(({ name }) => name === leading.primary) ?? closed[0];
}

/** Notes that an operator must read before the datacenters are reconciled. */
export function wordsOf(view: FederationView): readonly string[] {
  const { leading, dissenting, silent } = view;
  const { primary } = leading;
  const closed = waitingMember(view);
  const waiting = silent.filter(({ name }) => closed?.heard.includes(name) === false);
  return [
    isDeserted(view)
      ? `${primary} was the primary of this federation, and belongs to another one.`
      : `${primary} is the primary, in epoch ${leading.epoch}; every datacenter that answers compares all its global data with it.`,
    ...dissenting.map(
      (one) =>
        `${one.name} follows ${one.primary}, epoch ${one.epoch}, and will follow ${primary} instead. Its writes that ${primary} never received move to its set-aside list.`,
    ),
    ...(closed === undefined
      ? []
      : [
          `${closed.name} takes no global writes: it waits for ${waiting.map(({ name }) => name).join(', ') || 'answers'}. Add -force to continue without them. Writes that only they have are then missing until they return, and are merged or set aside then.`,
          NO_FORCED_TEST_COPY,
        ]),
    ...foreignWordsOf(view),
    ...silent.map(
      ({ name, state, error }) =>
        `${name} ${SILENCES[state] ?? 'cannot be asked'} and stays as it is: ${error}`,
    ),
  ];
}

/** Words for datacenters that do answer, but not with their state. */
const SILENCES: Readonly<Record<string, string>> = {
  refused: 'refuses this token',
  unready: 'is not ready',
};

/** Describes the datacenters of other federations, and the steps to unite them with this one. */
export function foreignWordsOf(view: FederationView): readonly string[] {
  return [
    ...view.foreign.map(
      ({ name, primary }) =>
        `${name} belongs to another federation, of ${primary}, and stays as it is.`,
    ),
    ...adviceOf(view).map((advice) => `${advice}.`),
  ];
}

/** The steps that unite all visible datacenters in one federation. */
export function adviceOf({ members, foreign }: FederationView): readonly string[] {
  const all = [...members, ...foreign];
  return [
    ...unionsOf(all).map(({ advice }) => advice),
    ...all.flatMap(({ dataLoss }) => dataLoss ?? []),
  ];
}

import {
  FIRST_LED_INDEX,
  type GroupView,
  isClosing,
  isSettled,
  placeOf,
  reportOf,
} from './group-view.js';
import { isPresent, isStalled } from './health.js';
import { isAlive, isCopy, machineOf, type ServerMember } from './member.js';
import { rankOf } from './placement/place.js';
import { bestAddition, bestExchange, bestRemoval, type Exchange } from './placement/spread.js';

/** A server that gossip has given up is lost after this much silence towards the leader. */
const GONE_AFTER_MS = 2_000;
/** A server that gossip still shows is lost after this much, as when one link is broken. */
const CUT_OFF_AFTER_MS = 30_000;
/**
 * Members that are stopped together get their signals within this time. A closing voter keeps its
 * vote that long, so that no vote goes to a spare that is about to close.
 */
const TOGETHER_MS = 1_000;
/** Below Raft's own limit for a promotion. */
const SPARE_LAG_ENTRIES_MAX = 1_000;
/** A successor has answered one of the last few heartbeats. */
const SUCCESSOR_CONTACT_MS = 500;

export type VotersChange =
  | { readonly type: 'add-learner'; readonly id: string; readonly address: string }
  | { readonly type: 'promote' | 'demote' | 'remove'; readonly id: string };

/**
 * Plans a leader's next change of the configuration; it is empty if none is due. A voter loses its
 * vote only to another server, or because `expect` was lowered, so a fault never makes the group smaller.
 */
export function planVoters(view: GroupView): readonly VotersChange[] {
  if (!isSettled(view.log)) return [];
  return planVotes(view) ?? planSpread(view) ?? planLearners(view);
}

/**
 * On a leader: the exchange of one of these votes that spreads the votes better. Nothing forces it, so it
 * waits until all voters are present and sound, and have told their places.
 */
export function planExchange(view: GroupView, among: readonly string[]): Exchange | undefined {
  const { own, log, steady } = view;
  const isFit = (id: string): boolean =>
    hasCaughtUp(view, id) && agrees(view, id) && reportOf(view, id)?.disk?.isFull !== true;
  const isSound = (id: string): boolean => isPresent(view, id) && agrees(view, id);
  if (own.stage !== 'working' || !log.voters.every(isSound)) return undefined;
  const spares = sparesOf(view, log.voters).filter((id) => steady.has(id) && isFit(id));
  return bestExchange(view, among, spares);
}

export function changesOf({ from, to }: Exchange): readonly VotersChange[] {
  return [
    { type: 'promote', id: to },
    { type: 'demote', id: from },
  ];
}

/** The leader keeps its vote, since it may lead for its reach. `betterLeader` decides on that. */
function planSpread(view: GroupView): readonly VotersChange[] | undefined {
  const followers = view.log.voters.filter((id) => id !== view.own.id);
  const exchange = planExchange(view, followers);
  return exchange && changesOf(exchange);
}

function planVotes(view: GroupView): readonly VotersChange[] | undefined {
  const { own, log, servers } = view;
  // The leader comes last, since the loss of its vote ends its leadership.
  const voters = [...log.voters].sort((a, b) => Number(a === own.id) - Number(b === own.id));
  const lost = voters.find((id) => isLost(view, id));
  const staying = voters.filter((id) => !isLost(view, id));
  // A voter that has just fallen silent may be dead, and then the next spare must have its vote.
  if (lost === undefined && !voters.every((id) => isPresent(view, id))) return undefined;
  // If the leader cannot be repaired, a spare may hold the copy that counts, and needs a vote to lead.
  const needsReplica = isUnrepaired(view, own.id) && !staying.some((id) => agrees(view, id));
  const spares = sparesOf(view, staying).filter(
    (id) => hasCaughtUp(view, id) && (!needsReplica || agrees(view, id)),
  );
  const outgoing = lost ?? voters.find((id) => needsReplica || sharesMachine(servers, id, voters));
  const wanted = wantedVoterCount(servers);

  if (voters.length > wanted)
    return [{ type: 'demote', id: outgoing ?? (bestRemoval(view, voters.slice(0, -1)) as string) }];
  const isGrowing = lost === undefined && voters.length < wanted;
  if (!isGrowing && outgoing === undefined) return undefined;
  const kept = staying.filter((id) => isGrowing || id !== outgoing);
  const spare = bestAddition(view, kept, spares);
  if (spare === undefined) return undefined;
  if (isGrowing || outgoing === undefined) return [{ type: 'promote', id: spare }];
  return changesOf({ from: outgoing, to: spare });
}

function planLearners(view: GroupView): readonly VotersChange[] {
  const { voters, learners } = view.log;
  const known = new Set([...voters, ...learners]);
  const fresh = [...view.servers.keys()].filter((id) => stays(view, id) && !known.has(id));
  return [
    // The log holds no addresses: gossip says where an id is.
    ...fresh.map((id): VotersChange => ({ type: 'add-learner', id, address: id })),
    ...learners
      .filter((id) => isGone(view, id) && !isUnrepaired(view, view.own.id))
      .map((id): VotersChange => ({ type: 'remove', id })),
  ];
}

/** The largest `expect` of the living servers, so that a deployment can raise or lower it. */
export function wantedVoterCount(servers: ReadonlyMap<string, ServerMember>): number {
  const all = [...servers.values()].filter(({ server }) => !isCopy(server));
  const counted = all.some(isAlive) ? all.filter(isAlive) : all;
  return Math.max(1, ...counted.map(({ server }) => server.expect));
}

/** On a leader: the voter that should lead in its place. */
export function successorOf(
  view: GroupView,
  among: readonly string[] = view.log.voters,
): string | undefined {
  const { voters, progress } = view.log;
  const isSilent = (lastContactMs: number): number => Number(lastContactMs > SUCCESSOR_CONTACT_MS);
  return [...progress]
    .filter(([id]) => voters.includes(id) && among.includes(id) && isPresent(view, id))
    .sort(
      ([one, a], [other, b]) =>
        isSilent(a.lastContactMs) - isSilent(b.lastContactMs) ||
        rankOf(placeOf(view, one)) - rankOf(placeOf(view, other)) ||
        b.matchIndex - a.matchIndex,
    )[0]?.[0];
}

/**
 * Whether a closing server must run on for the sake of those that stay: one of them can take its
 * vote, or a change of the voters may need it. A moment without a leader changes neither.
 */
export function isStillNeeded(view: GroupView): boolean {
  const { own, log } = view;
  if (own.stage !== 'working' || isCopy(own)) return false;
  if (!isSettled(log)) return possibleVoters(view).some((id) => stays(view, id));
  const staying = log.voters.filter((id) => stays(view, id));
  return log.voters.includes(own.id) && sparesOf(view, staying).length > 0;
}

/** The servers without a vote on machines that have none, whether they have caught up or not. */
function sparesOf(view: GroupView, stayingVoters: readonly string[]): readonly string[] {
  const { servers, log } = view;
  const isFree = (id: string): boolean =>
    !log.voters.includes(id) && !sharesMachine(servers, id, stayingVoters);
  return possibleVoters(view).filter(
    (id) => stays(view, id) && isFree(id) && !isUnrepaired(view, id),
  );
}

function possibleVoters({ servers }: GroupView): string[] {
  return [...servers].filter(([, { server }]) => !isCopy(server)).map(([id]) => id);
}

function isUnrepaired(view: GroupView, id: string): boolean {
  return typeof reportOf(view, id)?.unrepaired === 'string';
}

function agrees(view: GroupView, id: string): boolean {
  return reportOf(view, id)?.differs === false;
}

function hasCaughtUp(view: GroupView, id: string): boolean {
  const { last, progress } = view.log;
  const neededIndex = Math.max(FIRST_LED_INDEX, last.index - SPARE_LAG_ENTRIES_MAX);
  return isPresent(view, id) && (progress.get(id)?.matchIndex ?? 0) >= neededIndex;
}

function stays(view: GroupView, id: string): boolean {
  const isSound = reportOf(view, id)?.fault === undefined;
  return view.servers.get(id)?.status === 'alive' && !isClosing(view, id) && isSound;
}

function isLost(view: GroupView, id: string): boolean {
  const contact = view.contacts.get(id);
  if (contact?.report.isClosing === true) return contact.closingMs >= TOGETHER_MS;
  if (view.servers.get(id)?.status === 'left' || isStalled(view, id)) return true;
  return isGone(view, id) || silenceMs(view, id) > CUT_OFF_AFTER_MS;
}

function isGone(view: GroupView, id: string): boolean {
  return view.servers.get(id)?.status !== 'alive' && silenceMs(view, id) > GONE_AFTER_MS;
}

function silenceMs({ log }: GroupView, id: string): number {
  return log.progress.get(id)?.lastContactMs ?? 0;
}

function sharesMachine(
  servers: ReadonlyMap<string, ServerMember>,
  id: string,
  others: readonly string[],
): boolean {
  const machineOfId = (one: string): string => {
    const member = servers.get(one);
    return member === undefined ? one : machineOf(member);
  };
  return others.some((other) => other !== id && machineOfId(other) === machineOfId(id));
}

import { isAlive, machineOf, type ServerMember } from './member.js';

/** A server that gossip has given up is lost after this much silence towards the leader. */
const GONE_AFTER_MS = 2_000;
/** A server that gossip still shows is lost after this much, as when one link is broken. */
const CUT_OFF_AFTER_MS = 30_000;
const IN_CONTACT_MS = 1_000;
/** Below Raft's own limit for a promotion. */
const SPARE_LAG_ENTRIES_MAX = 1_000;
/** The first entry of a log names the first voters. Every later one comes from a leader. */
export const FIRST_LED_INDEX = 2;

/** A leader's knowledge of one follower. */
export interface Progress {
  readonly matchIndex: number;
  readonly lastContactMs: number;
}

/** The facts by which a leader chooses the voters. */
export interface VotersView {
  readonly ownId: string;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  readonly lastIndex: number;
  readonly configurationIndex: number;
  readonly progress: ReadonlyMap<string, Progress>;
  readonly servers: ReadonlyMap<string, ServerMember>;
}

export type VotersChange =
  | { readonly type: 'add-learner'; readonly id: string; readonly address: string }
  | { readonly type: 'promote' | 'demote' | 'remove'; readonly id: string };

/**
 * Plans the next change of the configuration; it is empty if none is due. A voter loses its vote
 * only to another server, or because `expect` was lowered, so a fault never makes the group smaller.
 */
export function planVoters(view: VotersView): readonly VotersChange[] {
  const { ownId, voters, learners, servers } = view;
  const staying = voters.filter((id) => !isLost(view, id));
  const lost = voters.find((id) => !staying.includes(id));
  const wanted = wantedVoterCount(servers);
  const [spare] = sparesOf(view, staying);
  const outgoing = lost ?? crowdedVoter(view, staying);

  if (spare !== undefined && voters.length < wanted) return [{ type: 'promote', id: spare }];
  if (voters.length > wanted) {
    const id = outgoing ?? voters.find((voter) => voter !== ownId);
    if (id !== undefined) return [{ type: 'demote', id }];
  }
  if (spare !== undefined && outgoing !== undefined) {
    return [
      { type: 'promote', id: spare },
      { type: 'demote', id: outgoing },
    ];
  }
  const known = new Set([...voters, ...learners]);
  const fresh = [...servers].filter(([id, member]) => isAlive(member) && !known.has(id));
  return [
    // The log holds no addresses: gossip says where an id is.
    ...fresh.map(([id]): VotersChange => ({ type: 'add-learner', id, address: id })),
    ...learners
      .filter((id) => isGone(view, id))
      .map((id): VotersChange => ({ type: 'remove', id })),
  ];
}

/** The largest `expect` of the living servers, so that a deployment can raise or lower it. */
export function wantedVoterCount(servers: ReadonlyMap<string, ServerMember>): number {
  const all = [...servers.values()];
  const counted = all.some(isAlive) ? all.filter(isAlive) : all;
  return Math.max(1, ...counted.map(({ server }) => server.expect));
}

/** The number of voters whose disks hold an entry of a leader, and the present configuration. */
export function holderCount(view: VotersView): number {
  const { ownId, voters, progress, servers } = view;
  const neededIndex = Math.max(FIRST_LED_INDEX, view.configurationIndex);
  const holds = (id: string): boolean =>
    servers.has(id) && (progress.get(id)?.matchIndex ?? 0) >= neededIndex;
  return voters.filter((id) => id === ownId || holds(id)).length;
}

/** The living servers without a vote on machines that have none, whether they have caught up or not. */
export function candidatesOf(
  servers: ReadonlyMap<string, ServerMember>,
  voters: readonly string[],
): readonly string[] {
  const taken = new Set(voters.map((id) => machineOfId(servers, id)));
  const isFree = (member: ServerMember): boolean =>
    isAlive(member) && !taken.has(machineOf(member));
  return [...servers].filter(([id, member]) => isFree(member) && !voters.includes(id)).map(idOf);
}

function sparesOf(view: VotersView, staying: readonly string[]): readonly string[] {
  const neededIndex = Math.max(FIRST_LED_INDEX, view.lastIndex - SPARE_LAG_ENTRIES_MAX);
  return candidatesOf(view.servers, staying).filter((id) => {
    const progress = view.progress.get(id);
    if (progress === undefined || !view.learners.includes(id)) return false;
    return progress.matchIndex >= neededIndex && progress.lastContactMs < IN_CONTACT_MS;
  });
}

/** A voter that shares its machine with another one, as after a change of addresses. */
function crowdedVoter(
  { ownId, servers }: VotersView,
  voters: readonly string[],
): string | undefined {
  const machines = voters.map((id) => machineOfId(servers, id));
  const isShared = (at: number): boolean =>
    machines.filter((one) => one === machines[at]).length > 1;
  return voters.find((id, at) => id !== ownId && isShared(at));
}

function isLost(view: VotersView, id: string): boolean {
  if (view.servers.get(id)?.status === 'left') return true;
  return isGone(view, id) || silenceMs(view, id) > CUT_OFF_AFTER_MS;
}

function isGone(view: VotersView, id: string): boolean {
  return view.servers.get(id)?.status !== 'alive' && silenceMs(view, id) > GONE_AFTER_MS;
}

function silenceMs({ progress }: VotersView, id: string): number {
  return progress.get(id)?.lastContactMs ?? 0;
}

function machineOfId(servers: ReadonlyMap<string, ServerMember>, id: string): string {
  const member = servers.get(id);
  return member === undefined ? id : machineOf(member);
}

function idOf([id]: readonly [string, ServerMember]): string {
  return id;
}

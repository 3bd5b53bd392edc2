import { compareClaims } from '../claim.js';
import type { CoreParts } from '../core-parts.js';
import type { Run } from '../history.js';
import type { Beat } from '../messages.js';
import { knowsMembers } from '../record.js';
import { failureTolerance, type LinkedVoter, type Tolerance } from './failure-tolerance.js';
import { LINK_BEATS } from './own-links.js';
import type { Candidate } from './plan-voters.js';
import { configurationOf, datacenterOf } from './voter-state.js';

/** A datacenter's offer counts for this many heartbeat intervals. */
const RECENT_BEATS = 4;
/** Less than an election timeout, so that nobody waits for a voter that was lost with the primary. */
const AHEAD_BEATS = 2;

/** Remembers from the other members' heartbeats which of them offer to vote. */
export class Candidates {
  readonly #parts: CoreParts;
  readonly #beats: Map<string, { readonly beat: Beat; readonly atMs: number }> = new Map();
  #sinceMs: number | undefined;
  #tolerance: { readonly key: string; readonly found: Tolerance } | undefined;

  constructor(parts: CoreParts) {
    this.#parts = parts;
  }

  begin(nowMs: number): void {
    this.#sinceMs ??= nowMs;
  }

  note(datacenter: string, beat: Beat, nowMs: number): void {
    if (this.#isMember(datacenter)) this.#beats.set(datacenter, { beat, atMs: nowMs });
  }

  /** Whether this leader has listened long enough to have heard every reachable member. */
  isComplete(nowMs: number): boolean {
    return (this.#sinceMs ?? nowMs) <= this.#recentSinceMs(nowMs);
  }

  /** The members that have sent a heartbeat recently, by name. */
  recent(nowMs: number): ReadonlyMap<string, Candidate> {
    const group = this.#parts.state.record?.group?.id;
    const recent = new Map<string, Candidate>();
    for (const [datacenter, { beat, atMs }] of this.#beats) {
      if (atMs < this.#recentSinceMs(nowMs) || !this.#isMember(datacenter)) continue;
      const id = beat.record.group?.id === group ? beat.voter?.id : undefined;
      recent.set(datacenter, { offer: beat.offer, id });
    }
    return recent;
  }

  offering(nowMs: number): readonly string[] {
    const { datacenter, announced } = this.#parts;
    const others = [...this.recent(nowMs)].flatMap(([name, { offer }]) => (offer ? [name] : []));
    const isOffering = announced.offer !== undefined && this.#isMember(datacenter);
    return [...others, ...(isOffering ? [datacenter] : [])].sort();
  }

  /** Whether a datacenter's last heartbeat, however old, said that it is a witness. */
  isWitness(datacenter: string): boolean {
    const isOwn = datacenter === this.#parts.datacenter;
    const { offer } = (isOwn ? this.#parts.announced : this.#beats.get(datacenter)?.beat) ?? {};
    return offer === 'witness';
  }

  /** Whether a live voter that could succeed the primary holds newer data than this datacenter. */
  isAnotherAhead(nowMs: number): boolean {
    const { state, config } = this.#parts;
    const own = state.line.filter(({ end }) => end > 0).at(-1);
    const sinceMs = nowMs - AHEAD_BEATS * config.beatIntervalMs;
    for (const [datacenter, { beat, atMs }] of this.#beats) {
      if (beat.offer !== 'voter' || atMs < sinceMs || datacenter === state.record?.primary)
        continue;
      if (compareData(beat.last, own) <= 0) continue;
      if (configurationOf(state.voter).voters.some(({ id }) => id === beat.voter?.id)) return true;
    }
    return false;
  }

  /** Sorts voters by the data that their last heartbeats have reported. */
  newestFirst<Voter extends { readonly datacenter: string }>(voters: readonly Voter[]): Voter[] {
    const lastOf = ({ datacenter }: Voter): Run | undefined =>
      this.#beats.get(datacenter)?.beat.last;
    return [...voters].sort((one, other) => compareData(lastOf(other), lastOf(one)));
  }

  /** Whether a datacenter's last heartbeat named the present home. One that names none counts as naming it. */
  knowsHome(datacenter: string): boolean {
    if (datacenter === this.#parts.datacenter) return true;
    const heard = this.#beats.get(datacenter)?.beat.record;
    const home = this.#parts.state.record?.home?.datacenter;
    return heard !== undefined && (heard.home?.datacenter ?? home) === home;
  }

  /** Whether a voter has sent a heartbeat under its id recently, or is this datacenter. */
  isHeard(id: string, nowMs: number): boolean {
    if (id === this.#parts.state.voter?.id) return true;
    const last = this.#beats.get(datacenterOf(id));
    return last?.beat.voter?.id === id && last.atMs >= this.#recentSinceMs(nowMs);
  }

  /** Whether a datacenter's last heartbeat listed other members than this datacenter knows. */
  hasOtherMembers(datacenter: string): boolean {
    const heard = this.#beats.get(datacenter)?.beat.record;
    return heard !== undefined && !knowsMembers(heard, this.#parts.state.record);
  }

  /** A voter's links, as it has reported them. Without a recent report, none counts as measured. */
  linked(id: string, nowMs: number): LinkedVoter {
    const datacenter = datacenterOf(id);
    const isWitness = this.isWitness(datacenter);
    if (datacenter === this.#parts.datacenter) {
      return { datacenter, isWitness, ...this.#parts.links.report(nowMs) };
    }
    const last = this.#beats.get(datacenter);
    const sinceMs = nowMs - LINK_BEATS * this.#parts.config.beatIntervalMs;
    const beat = last?.beat.voter?.id === id && last.atMs >= sinceMs ? last.beat : undefined;
    const links = beat?.links ?? { reached: [], unreached: [] };
    return { datacenter, isWitness, relayed: beat?.relayed ?? [], links };
  }

  /** How many datacenters may be lost. The result is cached, since the search can take milliseconds. */
  tolerance(voters: readonly LinkedVoter[], voterCount: number): Tolerance {
    const key = JSON.stringify([voters, voterCount]);
    if (this.#tolerance?.key !== key) {
      this.#tolerance = { key, found: failureTolerance(voters, voterCount) };
    }
    return this.#tolerance.found;
  }

  /** Whether a datacenter's calls arrive. One lost heartbeat holds the next back for a whole timeout. */
  hasCalled(datacenter: string, nowMs: number): boolean {
    const atMs = this.#beats.get(datacenter)?.atMs ?? this.#sinceMs ?? nowMs;
    return atMs + this.#parts.config.callTimeoutMs >= this.#recentSinceMs(nowMs);
  }

  #recentSinceMs(nowMs: number): number {
    return nowMs - RECENT_BEATS * this.#parts.config.beatIntervalMs;
  }

  #isMember(datacenter: string): boolean {
    return this.#parts.state.record?.members.includes(datacenter) === true;
  }
}

/** Compares two datacenters' newest runs. A run of which no write is complete counts as no data. */
function compareData(one: Run | undefined, other: Run | undefined): number {
  if (one?.end && other?.end) return compareClaims(one, other) || one.end - other.end;
  return (one?.end ?? 0) - (other?.end ?? 0);
}

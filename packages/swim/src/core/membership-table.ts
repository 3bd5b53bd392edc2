import {
  type Deadline,
  type Endpoint,
  invariant,
  type Rng,
  randomBelow,
  shuffle,
} from '@konsul/runtime/core/internal';
import { formatAddress, isSameBytes } from './address.js';
import { isLive, type Member, type MemberState } from './member.js';
import type { AddressBytes, VersionVector } from './messages.js';
import type { Suspicion } from './suspicion.js';
import type { SwimTimer } from './timer.js';

/** Length of a complete version vector. */
export const VERSION_BYTES = 6;

const NO_META: Uint8Array = new Uint8Array(0);
const NO_VERSIONS: VersionVector = new Uint8Array(VERSION_BYTES);

/** A member's announcement about itself. */
export interface Announcement {
  readonly address: AddressBytes;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly versions: VersionVector;
}

/**
 * A member in the table. Only the table and the handlers of alive, suspect and dead messages may
 * change it; all other code uses its {@link view}.
 */
export class MemberRecord {
  readonly name: string;
  /** The current suspicion. Set exactly while the state is `suspect`. */
  suspicion: Suspicion | undefined;
  /** Set exactly while `suspicion` is. */
  suspicionDeadline: Deadline<SwimTimer> | undefined;
  /** Whether we have probed this member since it was added. */
  isProbed = false;
  /** The latest probes in a row that the member has answered over a stream only. */
  streamOnlyCount = 0;
  /** When the member last showed that it still has its address. */
  confirmedAtMs: number = Number.NEGATIVE_INFINITY;
  /** When we last answered an outdated announcement of this member. */
  answeredStaleAtMs: number | undefined;
  /** Only the table uses it. Invariant: `table.order[place]` is this record. */
  place = 0;
  #view: Member;
  #endpoint: Endpoint;

  /** An unknown member starts as dead, so that its first announcement counts as a join. */
  constructor(
    name: string,
    { address, port, nowMs }: { address: AddressBytes; port: number; nowMs: number },
  ) {
    this.name = name;
    this.#view = {
      name,
      address,
      host: formatAddress(address),
      port,
      meta: NO_META,
      state: 'dead',
      incarnation: 0,
      versions: NO_VERSIONS,
      stateChangedAtMs: nowMs,
    };
    this.#endpoint = toEndpoint(this.#view);
  }

  /** An immutable view of the member. The same object is returned until the member changes. */
  get view(): Member {
    return this.#view;
  }

  get address(): AddressBytes {
    return this.#view.address;
  }

  get port(): number {
    return this.#view.port;
  }

  get meta(): Uint8Array {
    return this.#view.meta;
  }

  get versions(): VersionVector {
    return this.#view.versions;
  }

  /** It falls only when a member that was gone returns at another address. */
  get incarnation(): number {
    return this.#view.incarnation;
  }

  get state(): MemberState {
    return this.#view.state;
  }

  get stateChangedAtMs(): number {
    return this.#view.stateChangedAtMs;
  }

  /** The newest protocol that the member supports; 0 while unknown. */
  get protocolMax(): number {
    return this.#view.versions[1] ?? 0;
  }

  /** The member's address, with its name. */
  get endpoint(): Endpoint {
    return this.#endpoint;
  }

  setIncarnation(incarnation: number): void {
    this.#view = { ...this.#view, incarnation };
  }

  /**
   * Updates the record from the member's announcement. Only the table may call this, because it
   * keeps an index of addresses. Meta is copied, since it may be a view of a large message.
   */
  take({ address, port, meta, incarnation, versions }: Announcement): void {
    const old = this.#view;
    const hasMoved = port !== old.port || !isSameBytes(address, old.address);
    this.#view = {
      name: this.name,
      address: hasMoved ? address : old.address,
      host: hasMoved ? formatAddress(address) : old.host,
      port,
      meta: isSameBytes(meta, old.meta) ? old.meta : new Uint8Array(meta),
      state: old.state,
      incarnation,
      versions: isSameBytes(versions, old.versions) ? old.versions : wholeVersions(versions),
      stateChangedAtMs: old.stateChangedAtMs,
    };
    if (hasMoved) this.#endpoint = toEndpoint(this.#view);
  }

  /** Changes the state. Only the table may call this, because it keeps the counts. */
  enter(state: MemberState, nowMs: number): void {
    this.#view = { ...this.#view, state, stateChangedAtMs: nowMs };
  }
}

function toEndpoint({ host, port, name }: Member): Endpoint {
  return { host, port, name };
}

function wholeVersions(versions: VersionVector): VersionVector {
  return versions.length === VERSION_BYTES ? versions : versions.slice(0, VERSION_BYTES);
}

/** All known members: by name, by address, and in the order in which they are probed. */
export class MembershipTable {
  /** Invariant: `#byName` and `#order` hold the same records, each once. */
  readonly #byName = new Map<string, MemberRecord>();
  /**
   * By address. Every record in it has that address now, but a record may be missing, since members
   * can share an address.
   */
  readonly #byPlace = new Map<string, MemberRecord>();
  /** Invariant: the number of records in each state, so they add up to `size`. */
  readonly #counts: Record<MemberState, number> = { alive: 0, suspect: 0, dead: 0, left: 0 };
  /** Invariant: exactly the records in the states `dead` and `left`, longest gone first. */
  readonly #gone = new Set<MemberRecord>();
  #order: MemberRecord[] = [];
  /**
   * Caches the latest lookup by address and its result, because all messages of one packet come
   * from the same address.
   */
  #askedPlace: Endpoint | undefined;
  #foundThere: MemberRecord | undefined;

  /** Number of all known members, including dead ones and those that left; `n` in all formulas. */
  get size(): number {
    return this.#order.length;
  }

  /** Number of alive and suspected members, including ourselves. */
  get liveCount(): number {
    return this.#counts.alive + this.#counts.suspect;
  }

  /** Members in probe order. Valid until the table changes. */
  get order(): readonly MemberRecord[] {
    return this.#order;
  }

  countOf(state: MemberState): number {
    return this.#counts[state];
  }

  get(name: string): MemberRecord | undefined {
    return this.#byName.get(name);
  }

  /** The member that announced this address; if there are several, the latest. */
  at(endpoint: Endpoint): MemberRecord | undefined {
    if (endpoint !== this.#askedPlace) {
      this.#askedPlace = endpoint;
      this.#foundThere = this.#byPlace.get(placeOf(endpoint));
    }
    return this.#foundThere;
  }

  /**
   * Adds a member at a random position of the probe order, so that members that learn of it together do not
   * all probe it at the same time. Source: SWIM 4.3.
   */
  insert(record: MemberRecord, rng: Rng): void {
    this.#enter(record);
    const last = this.#order.length;
    const place = last === 0 ? 0 : randomBelow(rng, last);
    this.#order.push(record);
    this.#put(this.#order[place] as MemberRecord, last);
    this.#put(record, place);
  }

  /**
   * Adds a member in place of the one that has been dead or left the longest, which is forgotten.
   * Members for which `isKept` returns true are skipped.
   *
   * @returns false when no member can be forgotten; the table is then unchanged.
   */
  insertForGone(record: MemberRecord, isKept: (gone: MemberRecord) => boolean): boolean {
    for (const gone of this.#gone) {
      if (isKept(gone)) continue;
      this.#forget(gone);
      this.#enter(record);
      this.#put(record, gone.place);
      return true;
    }
    return false;
  }

  /** Updates a member's record from its announcement about itself. */
  take(record: MemberRecord, announcement: Announcement): void {
    const { endpoint } = record;
    record.take(announcement);
    if (record.endpoint === endpoint) return;
    this.#leavePlace(record, endpoint);
    this.#enterPlace(record);
  }

  setState(record: MemberRecord, state: MemberState, nowMs: number): void {
    this.#counts[record.state] -= 1;
    this.#counts[state] += 1;
    record.enter(state, nowMs);
    this.#gone.delete(record);
    if (!isLive(state)) this.#gone.add(record);
  }

  /** Forgets members and puts the rest in a new random order. @returns the forgotten members. */
  purgeAndShuffle(isForgotten: (record: MemberRecord) => boolean, rng: Rng): MemberRecord[] {
    const forgotten: MemberRecord[] = [];
    const kept: MemberRecord[] = [];
    for (const record of this.#order) {
      if (isForgotten(record)) forgotten.push(record);
      else kept.push(record);
    }
    for (const record of forgotten) this.#forget(record);
    this.#order = shuffle(rng, kept);
    for (const [place, record] of this.#order.entries()) record.place = place;
    return forgotten;
  }

  /**
   * Up to `count` different random members that `accepts` allows. In a small table all such members are
   * found; in a large one the number of random tries is limited.
   */
  pickRandom(count: number, rng: Rng, accepts: (record: MemberRecord) => boolean): MemberRecord[] {
    const size = this.#order.length;
    return size < 3 * count
      ? this.#pickByShuffle(count, rng, accepts)
      : this.#pickByDraws(count, rng, accepts);
  }

  /** Alive and suspected members, in probe order. */
  liveMembers(): Member[] {
    return this.#order.filter((record) => isLive(record.state)).map((record) => record.view);
  }

  #enter(record: MemberRecord): void {
    invariant(!this.#byName.has(record.name), `member ${record.name} inserted twice`);
    this.#byName.set(record.name, record);
    this.#enterPlace(record);
    this.#counts[record.state] += 1;
    if (!isLive(record.state)) this.#gone.add(record);
  }

  #forget(record: MemberRecord): void {
    this.#byName.delete(record.name);
    this.#leavePlace(record, record.endpoint);
    this.#counts[record.state] -= 1;
    this.#gone.delete(record);
  }

  #put(record: MemberRecord, place: number): void {
    this.#order[place] = record;
    record.place = place;
  }

  #enterPlace(record: MemberRecord): void {
    this.#byPlace.set(placeOf(record.endpoint), record);
    this.#askedPlace = undefined;
  }

  #leavePlace(record: MemberRecord, endpoint: Endpoint): void {
    this.#askedPlace = undefined;
    const place = placeOf(endpoint);
    if (this.#byPlace.get(place) === record) this.#byPlace.delete(place);
  }

  #pickByShuffle(
    count: number,
    rng: Rng,
    accepts: (record: MemberRecord) => boolean,
  ): MemberRecord[] {
    const candidates = this.#order.filter(accepts);
    const picked: MemberRecord[] = [];
    while (picked.length < count && candidates.length > 0) {
      const index = randomBelow(rng, candidates.length);
      picked.push(candidates[index] as MemberRecord);
      candidates[index] = candidates.at(-1) as MemberRecord;
      candidates.pop();
    }
    return picked;
  }

  #pickByDraws(
    count: number,
    rng: Rng,
    accepts: (record: MemberRecord) => boolean,
  ): MemberRecord[] {
    const picked: MemberRecord[] = [];
    const drawCountMax = 3 * this.#order.length;
    for (let draw = 0; draw < drawCountMax && picked.length < count; draw += 1) {
      const record = this.#order[randomBelow(rng, this.#order.length)] as MemberRecord;
      if (accepts(record) && !picked.includes(record)) picked.push(record);
    }
    return picked;
  }
}

function placeOf({ host, port }: Endpoint): string {
  return `${host} ${port}`;
}

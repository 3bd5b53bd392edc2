import { turnsOf } from '@konsul/runtime/internal';
import type { Call } from '../call.js';
import type { AnswerMetadata } from '../envelope.js';
import { type WaitingWorld, waitForFire } from '../local-read.js';
import type { ServerRole } from '../server-role.js';
import { jitteredWaitMs } from '../wait-time.js';
import type { CacheValidator, Lease } from './cache-validator.js';
import {
  type AnswerLease,
  type Changes,
  type ChangesRequest,
  FOLLOWED_REQUEST_BYTES_MAX,
  randomName,
  type SessionPosition,
  WANTED_COUNT_MAX,
} from './changes-endpoint.js';
import { STALE_LEASE_MS } from './remote-validator.js';
import { TrackerBudget, type TrackerBudgetOptions } from './tracker-budget.js';
import { ReadWatch } from './watched-read.js';

/** A subscriber's session ends when its agent has sent nothing for this long. */
const IDLE_MS = 120_000;
/** The estimated memory of an empty session, of a leased answer, and of a kept read beside its bytes. */
const SESSION_BYTES = 1000;
const LEASE_BYTES = 3000;
const READ_BYTES = 1000;
/** The memory that one call of `fitInto` frees. It bounds that turn, and the reads that agents repeat. */
const SHED_BYTES = 8 * 1_048_576;
/**
 * Maximum number of tracked answers in one session, so that one agent cannot use up the server's
 * whole capacity.
 */
const SESSION_COUNT_MAX = 16_384;
/** The share of the tracker's memory that all other datacenters together may have. */
const FAR_SHARE = 1 / 2;
/** Maximum length of a subscriber's name. */
const NAME_LENGTH_MAX = 64;

const NOT_TRACKED: Changes = { isTracked: false, reportCount: 0, changed: [], outdated: [] };

type Tracked = ReadWatch | CacheValidator;

interface Session {
  readonly id: string;
  /** The datacenters that the subscriber's calls come through. Rights depend on them. */
  readonly route: string;
  readonly watches: Map<number, Tracked>;
  /** The reads of a subscriber in another datacenter, until it has acknowledged their change. */
  readonly reads: Map<number, Call>;
  /** The change reports that the agent has not acknowledged yet, oldest first. */
  readonly reports: { readonly answerId: number; readonly isChanged: boolean }[];
  /**
   * The number of reports that the agent has acknowledged. They have been removed from `reports`.
   */
  seenCount: number;
  usedAtMs: number;
  /** Wakes the calls that wait for a report. */
  readonly waiters: Set<() => void>;
}

/**
 * Runs on a server. Tracks which answers other agents have cached, and tells those agents which
 * answers have changed.
 *
 * Sessions live only in memory. If a server does not know a session, it says so, and the agent
 * reads everything again. A restart, a new leader or a server at capacity therefore costs time, but
 * never correctness.
 */
export class AnswerTracker {
  readonly #role: ServerRole;
  readonly #world: WaitingWorld;
  /** Sessions by subscriber, the least recently used first. */
  readonly #sessions = new Map<string, Session>();
  readonly #budget: TrackerBudget;
  #watchCount = 0;
  /** The part of the budget that the sessions of other datacenters take. */
  #farBytes = 0;
  /** No session can be idle before this time. */
  #idleAtMs = 0;

  constructor(role: ServerRole, world: WaitingWorld, options: TrackerBudgetOptions) {
    this.#budget = new TrackerBudget(options);
    this.#role = role;
    this.#world = world;
  }

  /** An estimate of the memory that the tracker takes. */
  get bytes(): number {
    return this.#budget.bytes;
  }

  get sessionCount(): number {
    return this.#sessions.size;
  }

  /**
   * Tells the tracker how much of the heap the server's data leaves. If it holds more, it ends some of
   * its least recently used sessions, so call this regularly.
   */
  fitInto(spareBytes: number): void {
    const budget = this.#budget;
    budget.spareBytes = spareBytes;
    const wantedBytes = Math.max(budget.bytesMax, budget.bytes - SHED_BYTES);
    for (const [subscriber, session] of this.#sessions) {
      if (budget.bytes <= wantedBytes) break;
      this.#end(subscriber, session);
    }
    this.#tidy(this.#world.clock.nowMs());
  }

  /**
   * Whether a read or a confirmation comes from an agent of this datacenter that has a session here.
   * No other server may get such a call, since its reply would make the agent drop all its answers.
   */
  hasSessionOf({ endpoint, request, options }: Call): boolean {
    if (endpoint.kind === 'read') return this.#use(options.subscriber ?? '')?.route === '';
    const { subscriber, session: id } = request as ChangesRequest;
    const session = this.#use(subscriber);
    return session?.id === id && session.route === '';
  }

  /**
   * Starts tracking an answer that another agent caches, and takes ownership of its watch.
   *
   * @returns the metadata that tells the agent that the answer is tracked; empty if the tracker is
   * full.
   */
  track(call: Call, watch: ReadWatch): Pick<AnswerMetadata, 'session' | 'validMs'> {
    const session = this.#add(call, watch);
    if (session === undefined) return {};
    const validMs = Math.max(1, Math.floor(watch.expiresAtWallMs - this.#world.clock.wallMs()));
    return { session, ...(validMs === Infinity ? {} : { validMs }) };
  }

  /** Like {@link track}, for a stale answer that holds only while its validator says so. */
  lease(call: Call, validator: CacheValidator): Partial<AnswerMetadata> {
    const lease = leaseFrom(validator);
    if (lease === undefined) validator.release();
    const session = lease && this.#add(call, validator);
    return session === undefined ? {} : { session, ...lease };
  }

  /** The reads that a confirmation from another datacenter wants, and whose answers have changed. */
  changedReads({ request }: Call): ReadonlyMap<number, Call> {
    const { subscriber, wanted = [] } = request as ChangesRequest;
    const session = this.#sessions.get(subscriber);
    const reads = new Map<number, Call>();
    for (const answerId of wanted.slice(0, WANTED_COUNT_MAX)) {
      const read = session?.reads.get(answerId);
      const isCurrent = session?.watches.get(answerId)?.validity.status === 'current';
      if (read !== undefined && !isCurrent) reads.set(answerId, read);
    }
    return reads;
  }

  /** @returns the id of the session, or undefined if the answer is not tracked. */
  #add(call: Call, watch: Tracked): string | undefined {
    const { subscriber, follower = '', answerId = 0, route = [] } = call.options;
    const name = subscriber || follower;
    const isFar = route.length > 0;
    const known = this.#use(name);
    const bytes = bytesOf(watch) + (isFar ? readBytesOf(call) : 0) + (known ? 0 : SESSION_BYTES);
    const isTaken = (!isFar || this.#takesFar(call, bytes)) && this.#budget.admits(bytes);
    const session = isTaken ? (known ?? this.#open(name, route.join())) : undefined;
    if (session === undefined || !hasRoom(session)) {
      watch.release();
      return undefined;
    }
    if (session.route !== route.join()) {
      this.#end(name, session);
      return this.#add(call, watch);
    }
    // A retried call has the same answer id as its first attempt, so release any earlier watch with
    // that id.
    this.#forget(session, answerId);
    session.watches.set(answerId, watch);
    this.#watchCount += 1;
    this.#count(session, bytesOf(watch));
    watch.validity.listener = () => this.#report(session, answerId, watch);
    if (isFar) {
      session.reads.set(answerId, call.detached());
      this.#count(session, readBytesOf(call));
    }
    return session.id;
  }

  #takesFar({ body, options }: Call, bytes: number): boolean {
    const isSmall = body.length + options.token.length <= FOLLOWED_REQUEST_BYTES_MAX;
    return isSmall && this.#farBytes + bytes <= this.#budget.bytesMax * FAR_SHARE;
  }

  #count({ route }: Session, bytes: number): void {
    this.#budget.bytes += bytes;
    if (route !== '') this.#farBytes += bytes;
  }

  /**
   * Answers a call of `answerChanges`.
   *
   * @param wait - given if this server may confirm default reads as a follower, too; see
   * `DefaultReads.wait`.
   */
  async changes({ request, options, signal }: Call, wait?: typeof waitForFire): Promise<Changes> {
    const {
      subscriber,
      session: id,
      isStale,
      seenCount,
      forgotten,
      wanted = [],
      hits = [],
      stalePosition,
    } = request as ChangesRequest;
    const session = this.#use(subscriber);
    if (session?.id !== id || session.route !== (options.route?.join() ?? '')) return NOT_TRACKED;
    for (const { answerId, hitCount } of hits)
      validatorOf(session, answerId)?.countHits?.(hitCount);
    for (const answerId of forgotten) this.#forget(session, answerId);
    for (const { answerId } of session.reports.splice(0, seenCount - session.seenCount)) {
      session.seenCount += 1;
      if (!session.watches.has(answerId)) this.#forget(session, answerId);
    }
    if (options.minIndex > 0 && session.reports.length === 0) {
      const { clock, rng } = this.#world;
      const untilMs = clock.nowMs() + jitteredWaitMs(options.waitMs, rng);
      const onFire = (wake: () => void): (() => void) => this.#onNews(session, wake);
      const isFired = await (wait ?? waitForFire)({ onFire }, { untilMs, signal, clock });
      if (isFired) await turnsOf(clock).admit();
    }
    const isEnded = this.#sessions.get(subscriber) !== session;
    const mayConfirm = isStale || wait !== undefined || this.#role.isReadyLeader;
    if (isEnded || !mayConfirm) return NOT_TRACKED;
    const leases = leasesOf(session, wanted);
    const { reports } = session;
    return {
      leases,
      isStaleConfirmed:
        stalePosition !== undefined && this.#hasNoNews(stalePosition, session.route),
      isTracked: true,
      reportCount: session.seenCount + reports.length,
      changed: reports.filter(({ isChanged }) => isChanged).map(({ answerId }) => answerId),
      outdated: reports.filter(({ isChanged }) => !isChanged).map(({ answerId }) => answerId),
    };
  }

  #hasNoNews({ subscriber, session: id, seenCount }: SessionPosition, route: string): boolean {
    const session = this.#sessions.get(subscriber);
    if (session?.id !== id || session.route !== route) return false;
    return session.seenCount + session.reports.length === seenCount;
  }

  #onNews({ waiters }: Session, wake: () => void): () => void {
    waiters.add(wake);
    const stopListening = this.#role.onLeaderChanged(wake);
    return () => {
      waiters.delete(wake);
      stopListening();
    };
  }

  /** Expires idle sessions, then returns the subscriber's session and marks it as used. */
  #use(subscriber: string): Session | undefined {
    const nowMs = this.#world.clock.nowMs();
    this.#tidy(nowMs);
    const session = this.#sessions.get(subscriber);
    if (session === undefined) return undefined;
    session.usedAtMs = nowMs;
    this.#sessions.delete(subscriber);
    this.#sessions.set(subscriber, session);
    return session;
  }

  /** Ends at most one idle session, so that ending many of them never blocks the event loop. */
  #tidy(nowMs: number): void {
    this.#budget.report(nowMs, this.#watchCount);
    if (nowMs <= this.#idleAtMs) return;
    const [oldest] = this.#sessions;
    this.#idleAtMs = (oldest?.[1].usedAtMs ?? nowMs) + IDLE_MS;
    if (oldest !== undefined && nowMs > this.#idleAtMs) this.#end(...oldest);
  }

  #open(subscriber: string, route: string): Session | undefined {
    if (subscriber.length > NAME_LENGTH_MAX) return undefined;
    const session: Session = {
      id: randomName(this.#world.rng),
      route,
      watches: new Map(),
      reads: new Map(),
      reports: [],
      seenCount: 0,
      usedAtMs: this.#world.clock.nowMs(),
      waiters: new Set(),
    };
    this.#sessions.set(subscriber, session);
    this.#count(session, SESSION_BYTES);
    return session;
  }

  #end(subscriber: string, session: Session): void {
    this.#sessions.delete(subscriber);
    this.#count(session, -SESSION_BYTES);
    for (const answerId of [...session.watches.keys(), ...session.reads.keys()])
      this.#forget(session, answerId);
    for (const wake of [...session.waiters]) wake();
  }

  #report(session: Session, answerId: number, { validity }: Tracked): void {
    const isChanged = validity.status === 'changed';
    if (isChanged) this.#unwatch(session, answerId);
    session.reports.push({ answerId, isChanged });
    for (const wake of [...session.waiters]) wake();
  }

  #forget(session: Session, answerId: number): void {
    const read = session.reads.get(answerId);
    session.reads.delete(answerId);
    if (read !== undefined) this.#count(session, -readBytesOf(read));
    this.#unwatch(session, answerId);
  }

  #unwatch(session: Session, answerId: number): void {
    const watch = session.watches.get(answerId);
    if (watch === undefined) return;
    session.watches.delete(answerId);
    this.#watchCount -= 1;
    this.#count(session, -bytesOf(watch));
    watch.validity.listener = undefined;
    watch.release();
  }
}

function hasRoom({ watches, reports }: Session): boolean {
  return watches.size + reports.length < SESSION_COUNT_MAX;
}

function bytesOf(tracked: Tracked): number {
  return tracked instanceof ReadWatch ? tracked.bytes : LEASE_BYTES;
}

function readBytesOf({ body }: Call): number {
  return READ_BYTES + body.length;
}

function validatorOf({ watches }: Session, answerId: number): CacheValidator | undefined {
  const tracked = watches.get(answerId);
  return tracked !== undefined && 'check' in tracked ? tracked : undefined;
}

function leasesOf(session: Session, wanted: readonly number[]): readonly AnswerLease[] {
  return wanted.slice(0, SESSION_COUNT_MAX).flatMap((answerId) => {
    const lease = leaseFrom(validatorOf(session, answerId));
    return lease === undefined ? [] : [{ answerId, ...lease }];
  });
}

function leaseFrom(validator: CacheValidator | undefined): Lease | undefined {
  const checked = validator?.check();
  if (typeof checked !== 'object') return undefined;
  const { lastContactMs, isLeaderKnown, leaseMs = Infinity } = checked;
  return {
    lastContactMs: Math.ceil(lastContactMs),
    isLeaderKnown,
    leaseMs: Math.min(leaseMs, STALE_LEASE_MS),
  };
}

import { type Rng, seededRng } from '@konsul/runtime';
import type { MemberChange, SimulatedMember } from '../simulated-protocol.js';
import { SimulationError } from '../simulation-error.js';

/**
 * The views of all members at one instant. A view is the set of members that a member believes to be
 * present, itself included.
 */
export interface ViewSample {
  readonly atMs: number;
  /** Members whose process is running. */
  readonly runningCount: number;
  /** Running members that have not left. */
  readonly presentCount: number;
  /**
   * Present members that started within the last 5 s and see no other member yet. Their views do not
   * count in the figures below.
   */
  readonly joiningCount: number;
  /**
   * The size of the smallest, the mean and the largest view, without the views of joining members.
   */
  readonly seenMin: number;
  readonly seenMean: number;
  readonly seenMax: number;
  /** Share of the counted views that equal the most common one. */
  readonly agreeingRatio: number;
  readonly distinctViewCount: number;
  /** Share of the counted views that hold exactly the present members. */
  readonly correctRatio: number;
}

/**
 * How long a new member that sees no other member counts as joining. Its view is left out of the
 * figures meanwhile.
 */
const JOINING_MS = 5_000;

/**
 * A 64-bit hash of a view, as two 32-bit numbers. It is that wide so that different views do not
 * get the same hash by chance.
 */
interface Digest {
  low: number;
  high: number;
}

interface View extends Digest {
  /** Ids of the members in the view. */
  readonly seen: Set<number>;
  readonly startedAtMs: number;
  isRunning: boolean;
}

/**
 * Tracks the views of all members, change by change. Each view has a hash, so comparing all views
 * takes one hash per member instead of a pass through every view.
 *
 * Source: hashing of sets by exclusive or, as in Zobrist's tables for chess positions.
 */
export class ViewTracker {
  readonly #rng: Rng = seededRng(1);
  readonly #names: string[] = [];
  readonly #idOf = new Map<string, number>();
  readonly #digests: Digest[] = [];
  readonly #views: View[] = [];
  /**
   * The correct view, with which all others are compared: the members that are running and have not
   * left.
   */
  readonly #truth: Digest & { readonly seen: Set<number> } = { low: 0, high: 0, seen: new Set() };

  /**
   * A member's process starts. Its view is empty until it reports members as joined, itself
   * included.
   */
  start(name: string, atMs: number): void {
    const id = this.#id(name);
    const view: View = { low: 0, high: 0, seen: new Set(), startedAtMs: atMs, isRunning: true };
    this.#views[id] = view;
    this.#flip(this.#truth, id, true);
  }

  /** A member's process has ended. */
  stop(name: string): void {
    const id = this.#id(name);
    const view = this.#views[id];
    if (view !== undefined) view.isRunning = false;
    this.#flip(this.#truth, id, false);
  }

  /** A member leaves: the others should no longer have it in their views. */
  leave(name: string): void {
    this.#flip(this.#truth, this.#id(name), false);
  }

  isRunning(name: string): boolean {
    return this.#views[this.#id(name)]?.isRunning === true;
  }

  /** Whether the other members should have this member in their views. */
  isExpected(name: string): boolean {
    return this.#truth.seen.has(this.#id(name));
  }

  change(observer: string, { type, member }: MemberChange): void {
    const view = this.#views[this.#id(observer)];
    if (view === undefined || type === 'suspected' || type === 'recovered') return;
    this.#flip(view, this.#id(member), type === 'joined');
  }

  sample(atMs: number): ViewSample {
    const counts = new Map<number, number>();
    let [runningCount, presentCount, joiningCount, seenSum, correctCount] = [0, 0, 0, 0, 0];
    let [seenMin, seenMax] = [Number.MAX_VALUE, 0];
    for (const [id, view] of this.#views.entries()) {
      if (view?.isRunning !== true) continue;
      runningCount += 1;
      // Leave out members that have left: they get no more updates, so their views may be outdated.
      if (!this.#truth.seen.has(id)) continue;
      const { size } = view.seen;
      presentCount += 1;
      if (size <= 1 && this.#truth.seen.size > 1 && atMs - view.startedAtMs < JOINING_MS) {
        joiningCount += 1;
        continue;
      }
      seenSum += size;
      seenMin = Math.min(seenMin, size);
      seenMax = Math.max(seenMax, size);
      if (isSameView(view, this.#truth)) correctCount += 1;
      const key = view.high * 2 ** 21 + (view.low >>> 11);
      counts.set(key, (counts.get(key) ?? 0) + 1);
    }
    const shared = Math.max(1, presentCount - joiningCount);
    return {
      atMs,
      runningCount,
      presentCount,
      joiningCount,
      seenMin: presentCount === joiningCount ? 0 : seenMin,
      seenMean: seenSum / shared,
      seenMax,
      agreeingRatio: Math.max(0, ...counts.values()) / shared,
      distinctViewCount: counts.size,
      correctRatio: correctCount / shared,
    };
  }

  /**
   * Compares the changes that a member reported with the result of its `members()`.
   *
   * @throws SimulationError `PROTOCOL_VIEWS`.
   */
  verify(observer: string, member: SimulatedMember): void {
    const reported = this.#views[this.#id(observer)]?.seen ?? new Set<number>();
    const asked = new Set(member.members().map((name) => this.#id(name)));
    const differing = [...new Set([...reported, ...asked])].find(
      (id) => reported.has(id) !== asked.has(id),
    );
    if (differing === undefined) return;
    const name = this.#names[differing];
    const how = reported.has(differing)
      ? `observe was told that ${name} joined, but members() lacks it`
      : `members() has ${name}, but observe was not told that it joined`;
    throw new SimulationError('PROTOCOL_VIEWS', `${observer}: ${how}`);
  }

  #flip(digest: Digest & { readonly seen: Set<number> }, id: number, isIn: boolean): void {
    if (digest.seen.has(id) === isIn) return;
    if (isIn) digest.seen.add(id);
    else digest.seen.delete(id);
    const own = this.#digests[id] as Digest;
    digest.low = (digest.low ^ own.low) >>> 0;
    digest.high = (digest.high ^ own.high) >>> 0;
  }

  #id(name: string): number {
    const known = this.#idOf.get(name);
    if (known !== undefined) return known;
    const id = this.#names.length;
    this.#names.push(name);
    this.#idOf.set(name, id);
    this.#digests.push({ low: this.#rng.uint32(), high: this.#rng.uint32() });
    return id;
  }
}

function isSameView(left: Digest, right: Digest): boolean {
  return left.low === right.low && left.high === right.high;
}

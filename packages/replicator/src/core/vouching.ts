import { bitmapOf } from './bitmap.js';
import type { CoreParts } from './core-parts.js';
import { isMarked } from './known-items.js';
import type { Beat } from './messages.js';
import { type FederationRecord, isInAgreement } from './record.js';
import { isPrimary, seenBy } from './role-state.js';
import { isSameVersion, type Version } from './version.js';

/** The primary vouches this many intervals for a member. One more brings the news of its silence. */
const VOUCH_BEATS = 3;
/** A secondary relies on the primary's heartbeat for this many intervals. */
const FRESH_BEATS = 2;
/** Between its heartbeats to the primary, a secondary's answers show that it lives. */
const PRIMARY_STRIDE = 3;
/** Of the members that take turns, a secondary calls about as many in one interval. */
const REPEATS_PER_ROUND = 8;

interface PrimaryReport {
  readonly vouched: ReadonlySet<string>;
  readonly seen: readonly Version[];
  readonly atMs: number;
}

/**
 * Decides which heartbeats a secondary without a vote leaves out. The primary vouches for the members
 * that acknowledge its heartbeats: they live and know its claim, so nobody else must call them.
 * A member that acknowledges nothing gets every heartbeat.
 */
export class Vouching {
  readonly #parts: CoreParts;
  /** The members known to agree with `#record`, and when that was last confirmed. */
  readonly #agreedAtMs: Map<string, number> = new Map();
  readonly #aliveUntilMs: Map<string, number> = new Map();
  #record: FederationRecord | undefined;
  #sinceMs = 0;
  #report: PrimaryReport | undefined;
  #direct: (Pick<CoreParts, 'pool' | 'relayed'> & { readonly names: Set<string> }) | undefined;

  constructor(parts: CoreParts) {
    this.#parts = parts;
  }

  /** Forgets all agreement if the claim has changed, so that every member is told. */
  refresh(nowMs: number): void {
    const { record } = this.#parts.state;
    if (record === undefined) this.#aliveUntilMs.clear();
    else if (isInAgreement(record, this.#record)) return;
    this.#record = record;
    this.#sinceMs = nowMs;
    this.#report = undefined;
    this.#agreedAtMs.clear();
  }

  agrees(datacenter: string): boolean {
    return this.#agreedAtMs.has(datacenter);
  }

  /** Notes the answer to a heartbeat that carried `#record`'s claim. */
  noteAnswer(from: string, isAcknowledged: boolean, nowMs: number): void {
    const stride = this.#strideTo(from, this.#freshReport(nowMs) !== undefined);
    if (isAcknowledged) this.#noteAgreement(from, stride, nowMs);
    else this.#agreedAtMs.delete(from);
  }

  noteBeat(from: string, { record, unvouched, seen }: Beat, nowMs: number): void {
    this.refresh(nowMs);
    if (!isInAgreement(record, this.#record)) {
      this.#agreedAtMs.delete(from);
      return;
    }
    if (from !== record.primary) return;
    const before = this.#report?.vouched ?? [];
    this.#report = undefined;
    if (unvouched === undefined) return;
    const vouched = new Set(record.members.filter((_, place) => !isMarked(unvouched, place)));
    for (const name of before) if (!vouched.has(name)) this.#aliveUntilMs.delete(name);
    for (const name of vouched) this.#noteAgreement(name, this.#strideTo(name, false), nowMs);
    this.#report = { vouched, seen, atMs: nowMs };
  }

  /** The field for the primary's heartbeats; undefined until the members had time to answer. */
  unvouched(nowMs: number): Uint8Array | undefined {
    const { state, datacenter, config } = this.#parts;
    const isEarly = nowMs < this.#sinceMs + FRESH_BEATS * config.beatIntervalMs;
    if (state.record === undefined || !isPrimary(state, datacenter) || isEarly) return undefined;
    const sinceMs = nowMs - VOUCH_BEATS * config.beatIntervalMs;
    const isVouched = (name: string): boolean =>
      name === datacenter || (this.#agreedAtMs.get(name) ?? sinceMs) > sinceMs;
    return bitmapOf(state.record.members.map((name) => !isVouched(name)));
  }

  /** The reachable members that count as alive, even without a recent message of their own. */
  presumedAlive(nowMs: number): readonly string[] {
    return this.#parts.pool.filter((name) => (this.#aliveUntilMs.get(name) ?? nowMs) > nowMs);
  }

  /** Whether the heartbeat of this round to a datacenter is needless. */
  maySkip(to: string, round: number, nowMs: number): boolean {
    const { state, datacenter } = this.#parts;
    if (state.record === undefined || !this.#isPlainSecondary || !this.agrees(to)) return false;
    const { primary, members } = state.record;
    const report = this.#freshReport(nowMs);
    if (to === primary) {
      const isInSync = seenBy(state).every((own) =>
        report?.seen.some((version) => isSameVersion(version, own)),
      );
      return isInSync && report?.vouched.has(datacenter) === true && round % PRIMARY_STRIDE !== 0;
    }
    if (report?.vouched.has(to) === true) return true;
    const stride = this.#strideTo(to, report !== undefined);
    return (round + members.indexOf(datacenter) + members.indexOf(to)) % stride !== 0;
  }

  #freshReport(nowMs: number): PrimaryReport | undefined {
    const sinceMs = nowMs - FRESH_BEATS * this.#parts.config.beatIntervalMs;
    return this.#report && this.#report.atMs > sinceMs ? this.#report : undefined;
  }

  #noteAgreement(name: string, stride: number, nowMs: number): void {
    const { state, datacenter, config } = this.#parts;
    this.#agreedAtMs.set(name, nowMs);
    if (!this.#isPlainSecondary || name === datacenter || name === state.record?.primary) return;
    this.#aliveUntilMs.set(name, nowMs + (VOUCH_BEATS + stride) * config.beatIntervalMs);
  }

  /**
   * The intervals between two heartbeats to a member that nobody vouches for. Taking turns keeps a
   * hundred sites from flooding a hub, or a member that is too slow to answer the primary.
   */
  #strideTo(name: string, isMissedByPrimary: boolean): number {
    if (!isMissedByPrimary && this.#isDirect(name)) return 1;
    return Math.ceil((this.#parts.state.record?.members.length || 1) / REPEATS_PER_ROUND);
  }

  #isDirect(name: string): boolean {
    const { pool, relayed } = this.#parts;
    if (this.#direct?.pool !== pool || this.#direct.relayed !== relayed) {
      const names = new Set(pool);
      for (const route of relayed) names.delete(route.at(-1) ?? '');
      this.#direct = { pool, relayed, names };
    }
    return this.#direct.names.has(name);
  }

  get #isPlainSecondary(): boolean {
    const { state, datacenter, announced } = this.#parts;
    const mayVote = state.voter !== undefined || announced.offer !== undefined;
    return !mayVote && state.closed === undefined && !isPrimary(state, datacenter);
  }
}

import { type Claim, claimOf, isSameClaim } from './claim.js';
import type { CoreParts } from './core-parts.js';
import { configurationOf, datacenterOf, isMajority } from './election/voter-state.js';
import { compareVersions, covers, placeOf, syncedVersionOf } from './history.js';
import type { Pull } from './messages.js';
import { hasElections } from './record.js';
import { isPrimary } from './role-state.js';
import { isSameVersion, type Version } from './version.js';

/** The writes of a primary that a majority of the datacenters lacks. */
export interface UnheldWrites {
  /** The newest version that a majority holds; undefined if too few have reported one. */
  readonly after: Version | undefined;
  /** The primary's newest version. */
  readonly upTo: Version;
  /** The number of items that have changed after `after`, at most 1,000; 0 if that is undefined. */
  readonly itemCount: number;
  /** The time since the oldest of these writes, or since this leader began if that is later. */
  readonly ageMs: number;
  /** The datacenters that count towards the majority, and lack the newest version. */
  readonly lacking: readonly string[];
}

/** A datacenter that counts towards the majority. With elections, it counts only under its id. */
interface Holder {
  readonly datacenter: string;
  readonly id?: string;
}

interface Report {
  readonly claim: Claim;
  readonly version: Version;
  readonly voterId: string | undefined;
}

interface Wait {
  readonly version: Version;
  readonly untilMs: number;
  /** The number of the first check of the group's leadership that begins after this wait. */
  readonly check: number;
}

/** Writes are timed in steps of this length, which bounds the memory for their times. */
const STEP_MS = 100;
const STEPS_MAX = 1_000;
const ITEMS_COUNTED_MAX = 1_000;

/**
 * Tracks on the primary which writes a majority holds: of the voters, or of all members while
 * elections are off. A pull proves that its sender has committed everything up to its position.
 */
export class Durability {
  readonly #parts: CoreParts;
  readonly #reports: Map<string, Report> = new Map();
  readonly #waits: Map<number, Wait> = new Map();
  /** The versions that a majority lacks, oldest first. Each step has its newest version. */
  #steps: { version: Version; readonly atMs: number }[] = [];
  #lastCheck = 0;
  #isChecking = false;
  #confirmedCheck = 0;

  constructor(parts: CoreParts) {
    this.#parts = parts;
  }

  get isWaiting(): boolean {
    return this.#waits.size > 0;
  }

  nextDeadlineMs(): number | undefined {
    let earliestMs: number | undefined;
    for (const { untilMs } of this.#waits.values())
      earliestMs = Math.min(earliestMs ?? untilMs, untilMs);
    return earliestMs;
  }

  notePull(datacenter: string, pull: Pull): void {
    const { record } = this.#parts.state;
    const { federation, claim, position, by, isRecovery, voterId } = pull;
    if (record?.id !== federation || !record.members.includes(datacenter) || isRecovery) return;
    if (position === undefined) this.#reports.delete(datacenter);
    // A position in the middle of a transfer does not include all earlier writes.
    else if (by === undefined && position.key === undefined) {
      this.#reports.set(datacenter, { claim: claimOf(claim), version: position, voterId });
    }
  }

  wait(waitId: number, version: Version, untilMs: number): void {
    this.#waits.set(waitId, { version, untilMs, check: this.#lastCheck + 1 });
  }

  /**
   * Returns the number of a new check of the group's leadership, if a wait needs one. A request
   * that changed nothing has no version of its own, so only this check shows that it read the newest
   * data. The check needs no clock, unlike the lease.
   */
  beginCheck(): number | undefined {
    if (this.#isChecking) return undefined;
    if (![...this.#waits.values()].some(({ check }) => check > this.#confirmedCheck))
      return undefined;
    this.#isChecking = true;
    this.#lastCheck += 1;
    return this.#lastCheck;
  }

  /** Ends the running check. */
  endCheck(isConfirmed: boolean): void {
    if (isConfirmed && this.#isChecking) this.#confirmedCheck = this.#lastCheck;
    this.#isChecking = false;
  }

  go(nowMs: number): void {
    const { record, line } = this.#parts.state;
    const holders = this.#holders();
    this.#noteWrites(holders, nowMs);
    for (const [waitId, { version, untilMs, check }] of this.#waits) {
      const run = line[placeOf(line, version.run)];
      // Another primary, or this one under a later claim, may have overwritten what was read.
      const isOwn = this.#isPrimary && run !== undefined && isSameClaim(run, record ?? run);
      const isChecked = !hasElections(record) || check <= this.#confirmedCheck;
      const isDurable = isOwn && isChecked && this.#isHeld(holders, version);
      if (!isDurable && isOwn && untilMs > nowMs) continue;
      this.#waits.delete(waitId);
      this.#parts.endWait(waitId, isDurable);
    }
  }

  /** Whether a majority of the voters holds a version, even if the primary is the only voter. */
  isHeldByMajority(version: Version): boolean {
    return this.#isPrimary && this.#isHeld(this.#voters(), version);
  }

  /** The version up to which a datacenter has reported holding this primary's writes. */
  heldBy({ datacenter, id }: Holder): Version | undefined {
    const { record, line } = this.#parts.state;
    if (datacenter === this.#parts.datacenter) return syncedVersionOf(line);
    const report = this.#reports.get(datacenter);
    if (report === undefined || record === undefined || !isSameClaim(report.claim, record)) {
      return undefined;
    }
    const isSameVoter = id === undefined || id === report.voterId;
    return isSameVoter && covers(line, report.version) ? report.version : undefined;
  }

  holds(holder: Holder, version: Version): boolean {
    const held = this.heldBy(holder);
    return held !== undefined && compareVersions(this.#parts.state.line, held, version) >= 0;
  }

  /** The time since the oldest write that a majority lacks; 0 if there is none. */
  unheldAgeMs(nowMs: number): number {
    return nowMs - (this.#steps[0]?.atMs ?? nowMs);
  }

  /** The newest version that a majority holds; undefined if too few have reported one. */
  heldByMajority(): Version | undefined {
    const { line } = this.#parts.state;
    const holders = this.#holders();
    return holders
      .flatMap((holder) => this.heldBy(holder) ?? [])
      .sort((one, other) => compareVersions(line, other, one))
      .at(Math.floor(holders.length / 2));
  }

  unheld(nowMs: number): UnheldWrites | undefined {
    const { state, index } = this.#parts;
    const upTo = this.#steps.at(-1)?.version;
    if (upTo === undefined) return undefined;
    const holders = this.#holders();
    const after = this.heldByMajority();
    let itemCount = 0;
    for (const _ of after === undefined ? [] : index.changesAfter(state.line, after)) {
      itemCount += 1;
      if (itemCount === ITEMS_COUNTED_MAX) break;
    }
    const lacking = holders.filter((one) => !this.holds(one, upTo)).map((one) => one.datacenter);
    return { after, upTo, itemCount, ageMs: this.unheldAgeMs(nowMs), lacking };
  }

  get #isPrimary(): boolean {
    const { state, datacenter } = this.#parts;
    return isPrimary(state, datacenter) && state.closed === undefined;
  }

  /** The primary is the only voter while elections begin or end. Its copy alone is not durable. */
  #holders(): readonly Holder[] {
    const { record } = this.#parts.state;
    if (!this.#isPrimary || record === undefined) return [];
    const voters = hasElections(record) ? this.#voters() : [];
    return voters.length > 1 ? voters : record.members.map((datacenter) => ({ datacenter }));
  }

  #voters(): readonly Holder[] {
    const { voters } = configurationOf(this.#parts.state.voter);
    return voters.map(({ id }) => ({ datacenter: datacenterOf(id), id }));
  }

  #isHeld(holders: readonly Holder[], version: Version): boolean {
    return isMajority(holders, (holder) => this.holds(holder, version));
  }

  #noteWrites(holders: readonly Holder[], nowMs: number): void {
    const version = this.#isPrimary ? syncedVersionOf(this.#parts.state.line) : undefined;
    if (version === undefined) {
      this.#steps = [];
      return;
    }
    const last = this.#steps.at(-1);
    const isFull = this.#steps.length >= STEPS_MAX;
    if (last !== undefined && (nowMs < last.atMs + STEP_MS || isFull)) last.version = version;
    else if (last === undefined || !isSameVersion(last.version, version)) {
      this.#steps.push({ version, atMs: nowMs });
    }
    const firstUnheld = this.#steps.findIndex((step) => !this.#isHeld(holders, step.version));
    this.#steps.splice(0, firstUnheld < 0 ? this.#steps.length : firstUnheld);
  }
}

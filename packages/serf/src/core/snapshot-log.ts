import { type Endpoint, formatEndpoint } from '@konsul/runtime/core/internal';
import type { SerfContext } from './context.js';
import type { MemberEvent } from './event.js';
import type { SerfMember } from './member.js';
import {
  FAILED_START,
  NO_TIMES,
  type PoolTimes,
  type RecoveredState,
  TIME_WORDS,
} from './snapshot-replay.js';

/** Up to this size, the growth of a snapshot does not trigger a compaction. */
const COMPACTION_BYTES_MIN = 128 * 1_024;
/** Time between a failed write and the next attempt. Source: Serf, for the shortest time between attempts. */
const RETRY_MS = 30_000;
/**
 * The retry delay after this member has left. It is short, because the member will be stopped soon,
 * and its snapshot must say that it left.
 */
const LEFT_RETRY_MS = 500;
/** Expected length of a line about a member. */
const MEMBER_LINE_BYTES = 128;

/**
 * Emits effects that write the members and the Lamport clocks to a snapshot. With it, a
 * restarted member can rejoin its pool and does not get old events again. `replaySnapshot` reads
 * it.
 *
 * Source: Serf's snapshot file: an append-only log of lines, compacted when it is twice as large as
 * its content needs. Serf drops a failed member, so two sides of a partition that both restart never
 * meet again. Here it stays until it leaves or is reaped.
 */
export class SnapshotLog {
  readonly #context: SerfContext;
  readonly #alive = new Map<string, string>();
  readonly #failed = new Set<string>();
  readonly #missing = new Map<string, Endpoint>();
  #sizeBytes = 0;
  /** The clocks as last written. */
  #times = NO_TIMES;
  /**
   * Snapshot lines that describe the pool that this member left earlier. They stay at the start of
   * the file until this member has joined another pool.
   */
  #past = '';
  #hasLeft = false;
  #isRetryScheduled = false;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /**
   * Begins a new snapshot with the content of the old one. If this member has left a pool, that
   * pool's members are kept too, because a later start may be configured to rejoin it.
   */
  begin({ alive, failed, parted }: RecoveredState): void {
    for (const [name, endpoint] of alive) {
      if (!this.#context.isLocal(name)) this.#missing.set(name, endpoint);
    }
    for (const name of failed ?? []) this.#failed.add(name);
    if (!this.#isEnabled()) return;
    for (const [name, endpoint] of alive) this.#alive.set(name, formatEndpoint(endpoint));
    if (parted !== undefined && !this.#hasCompany()) {
      for (const [name, endpoint] of parted.alive) {
        this.#past += aliveLine(name, formatEndpoint(endpoint));
      }
      this.#past += `${timeLines(parted, NO_TIMES)}leave\n`;
    }
    this.#compact();
  }

  /** The members of the old snapshot of which nothing was heard since the start. */
  get missing(): ReadonlyMap<string, Endpoint> {
    return this.#missing;
  }

  hasFailed(name: string): boolean {
    return this.#failed.has(name);
  }

  /** Does nothing unless the member is {@link missing}. */
  forgetMissing(name: string): void {
    if (this.#missing.delete(name) && !this.#hasLeft) this.#removeAlive(name);
  }

  /** Records members that joined, left or failed. Does nothing after our own leave. */
  onMemberEvent(event: MemberEvent): void {
    for (const { name } of event.members) this.#missing.delete(name);
    if (!this.#isEnabled() || this.#hasLeft) return;
    if (event.type === 'member-join') {
      for (const member of event.members) this.#addAlive(member);
    } else if (event.type === 'member-failed') {
      for (const { name } of event.members) this.#markFailed(name);
    } else if (event.type === 'member-leave' || event.type === 'member-reap') {
      for (const { name } of event.members) this.#removeAlive(name);
    }
  }

  /**
   * Writes the clocks if they advanced in this turn, before the host gets the turn's events. So if
   * the host stops while it handles an event, it does not get that event again after a restart.
   */
  onTurnEnd(): void {
    if (this.#isEnabled() && this.#hasClockGrown()) this.#append(this.#clockLines());
  }

  /**
   * Records our leave, so that a later start does not rejoin the pool unless `isRejoinAfterLeave`
   * is set.
   */
  onLeave(): void {
    if (!this.#isEnabled() || this.#hasLeft) return;
    this.#hasLeft = true;
    // After a failed write, a complete new file is needed instead of another line.
    if (this.#isRetryScheduled) this.#compact();
    else this.#append('leave\n');
    this.#context.emit({ type: 'sync-snapshot' });
  }

  /** After a failed write, writes the whole snapshot again later. */
  onFailure(): void {
    if (this.#isRetryScheduled) return;
    this.#isRetryScheduled = true;
    const delayMs = this.#hasLeft ? LEFT_RETRY_MS : RETRY_MS;
    this.#context.deadlines.schedule(this.#context.nowMs + delayMs, () => {
      this.#isRetryScheduled = false;
      this.#compact();
      if (this.#hasLeft) this.#context.emit({ type: 'sync-snapshot' });
    });
  }

  #isEnabled(): boolean {
    return this.#context.options.isSnapshotEnabled === true;
  }

  /**
   * Records a live member. Names that contain line breaks are skipped, because a peer could use
   * them to inject any line into our snapshot.
   */
  #addAlive(member: SerfMember): void {
    if (/[\r\n]/.test(member.name)) return;
    const address = formatEndpoint(member.endpoint);
    this.#alive.set(member.name, address);
    this.#failed.delete(member.name);
    if (this.#past === '' || !this.#hasCompany()) {
      this.#append(aliveLine(member.name, address));
      return;
    }
    // We have joined a pool, so forget the pool that we left earlier. If the snapshot listed
    // members of both, a restart could rejoin the wrong pool, or merge the two.
    this.#past = '';
    this.#compact();
  }

  #hasCompany(): boolean {
    return this.#alive.size > (this.#alive.has(this.#context.localName) ? 1 : 0);
  }

  #markFailed(name: string): void {
    if (!this.#alive.has(name)) return;
    this.#failed.add(name);
    this.#append(failedLine(name));
  }

  #removeAlive(name: string): void {
    this.#failed.delete(name);
    if (this.#alive.delete(name)) this.#append(`not-alive: ${name}\n`);
  }

  #hasClockGrown(): boolean {
    const { memberClock, eventClock, queryClock } = this.#context;
    return (
      memberClock.time - 1 > this.#times.memberTime ||
      eventClock.time - 1 > this.#times.eventTime ||
      queryClock.time - 1 > this.#times.queryTime
    );
  }

  /** Lines for the clocks that have advanced since they were last written. */
  #clockLines(): string {
    const { memberClock, eventClock, queryClock } = this.#context;
    const written = this.#times;
    this.#times = {
      memberTime: Math.max(written.memberTime, memberClock.time - 1),
      eventTime: Math.max(written.eventTime, eventClock.time - 1),
      queryTime: Math.max(written.queryTime, queryClock.time - 1),
    };
    return timeLines(this.#times, written);
  }

  #append(text: string): void {
    this.#sizeBytes += this.#context.codec.textBytes(text);
    if (this.#sizeBytes > this.#limitBytes() && !this.#hasLeft) this.#compact();
    else this.#context.emit({ type: 'append-snapshot', text });
  }

  #limitBytes(): number {
    return Math.max(COMPACTION_BYTES_MIN, this.#alive.size * MEMBER_LINE_BYTES * 2);
  }

  #compact(): void {
    let text = '';
    for (const [name, address] of this.#alive) text += aliveLine(name, address);
    for (const name of this.#failed) text += failedLine(name);
    this.#times = NO_TIMES;
    text += this.#clockLines();
    if (this.#hasLeft) text += 'leave\n';
    this.#sizeBytes = this.#context.codec.textBytes(text);
    this.#context.emit({ type: 'replace-snapshot', text: this.#past + text });
  }
}

function failedLine(name: string): string {
  return `${FAILED_START}${name}\n`;
}

function aliveLine(name: string, address: string): string {
  return `alive: ${name} ${address}\n`;
}

/** Returns a snapshot line for each clock whose time in `times` is later than in `others`. */
function timeLines(times: PoolTimes, others: PoolTimes): string {
  let lines = '';
  for (const key of ['memberTime', 'eventTime', 'queryTime'] as const) {
    if (times[key] > others[key]) lines += `${TIME_WORDS[key]}: ${times[key]}\n`;
  }
  return lines;
}

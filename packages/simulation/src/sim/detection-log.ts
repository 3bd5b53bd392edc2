import type { MemberChange } from '../simulated-protocol.js';

/** A member ends without notice (`crash`), or tells the others that it leaves. */
export type EndCause = 'crash' | 'leave';

/** How the other members noticed that one member crashed or left. */
export interface Detection {
  readonly member: string;
  readonly cause: EndCause;
  readonly atMs: number;
  /** Time until the first member noticed; NaN when none did. */
  readonly firstMs: number;
  /** Time that each member took to notice, in the order of noticing. */
  readonly latenciesMs: readonly number[];
  /**
   * Number of members that could have noticed: those present at the crash or leave, minus those
   * that crashed or left themselves before noticing.
   */
  readonly observerCount: number;
}

/** A member was declared failed although it was running and had not left. */
export interface FalsePositive {
  readonly atMs: number;
  readonly observer: string;
  readonly member: string;
}

interface End {
  readonly member: string;
  readonly cause: EndCause;
  readonly atMs: number;
  /** The position of this crash or leave in the sequence of all starts, crashes and leaves. */
  readonly order: number;
  observerCount: number;
  readonly noticedAtMs: Map<string, number>;
}

/**
 * Records when each member noticed that another one had crashed or left. Also records false
 * positives: running members that were declared failed.
 */
export class DetectionLog {
  readonly falsePositives: FalsePositive[] = [];
  /** The latest crash or leave of each member that has not started again. */
  readonly #ends = new Map<string, End>();
  readonly #past: End[] = [];
  /** The present members, with the sequence number of their start. */
  readonly #present = new Map<string, number>();
  #order = 0;

  /**
   * Records that a member has started or restarted. Later reports about it are not counted as
   * detections of its earlier crash or leave.
   */
  started(member: string): void {
    this.#order += 1;
    this.#present.set(member, this.#order);
    this.#ends.delete(member);
  }

  /** A member was killed or began to leave. If both happened, the first counts. */
  ended(member: string, atMs: number, cause: EndCause): void {
    const startOrder = this.#present.get(member);
    if (startOrder === undefined) return;
    this.#present.delete(member);
    for (const end of this.#ends.values()) {
      // This member is gone, so it can no longer notice earlier crashes and leaves. Stop counting
      // it as an observer of those that it has not noticed.
      if (startOrder < end.order && !end.noticedAtMs.has(member)) end.observerCount -= 1;
    }
    this.#order += 1;
    const end: End = {
      member,
      cause,
      atMs,
      order: this.#order,
      observerCount: this.#present.size,
      noticedAtMs: new Map(),
    };
    this.#ends.set(member, end);
    this.#past.push(end);
  }

  change(observer: string, { type, member }: MemberChange, atMs: number): void {
    const startOrder = this.#present.get(observer);
    if (startOrder === undefined || (type !== 'failed' && type !== 'left')) return;
    const end = this.#ends.get(member);
    if (end === undefined) {
      if (type === 'failed') this.falsePositives.push({ atMs, observer, member });
    } else if (startOrder < end.order && !end.noticedAtMs.has(observer)) {
      end.noticedAtMs.set(observer, atMs);
    }
  }

  detections(): Detection[] {
    return this.#past.map(({ member, cause, atMs, observerCount, noticedAtMs }) => {
      const latenciesMs = [...noticedAtMs.values()].map((noticedMs) => noticedMs - atMs);
      const firstMs = latenciesMs[0] ?? Number.NaN;
      return { member, cause, atMs, observerCount, latenciesMs, firstMs };
    });
  }
}

import type { Condition } from '../../../../telemetry/condition-kinds.js';
import type { ConditionReport } from '../endpoints.js';

const BYTES_MAX = 16 * 1024 * 1024;
const REPORT_BYTES_MAX = 128 * 1024;
/** The memory of a condition without its texts. */
const CONDITION_BYTES = 150;

interface Stored {
  readonly conditions: readonly Condition[];
  readonly bytes: number;
  readonly untilMs: number;
}

/** The latest report of each agent, in the leader's memory. */
export class ReportStore {
  readonly #byNode = new Map<string, Stored>();
  #bytes = 0;
  #cutUntilMs = 0;

  /** Keeps the beginning of a report that does not fit; agents send root causes first. */
  put({ node, conditions: all }: ConditionReport, untilMs: number): void {
    this.#delete(node);
    const roomBytes = Math.min(REPORT_BYTES_MAX, BYTES_MAX - this.#bytes);
    const conditions: Condition[] = [];
    let bytes = 0;
    for (const condition of all) {
      const { name, subject, service, evidence } = condition;
      const size =
        CONDITION_BYTES + name.length + subject.length + service.length + evidence.length;
      if (bytes + size > roomBytes) break;
      bytes += size;
      conditions.push(condition);
    }
    if (conditions.length < all.length) this.#cutUntilMs = untilMs;
    if (conditions.length === 0) return;
    this.#byNode.set(node, { conditions, bytes, untilMs });
    this.#bytes += bytes;
  }

  /** The agents that have conditions. */
  get nodes(): Iterable<string> {
    return this.#byNode.keys();
  }

  of(node: string): readonly Condition[] {
    return this.#byNode.get(node)?.conditions ?? [];
  }

  /** Whether a report that is still valid did not fit. */
  isCut(nowMs: number): boolean {
    return nowMs < this.#cutUntilMs;
  }

  expire(nowMs: number): void {
    for (const [node, { untilMs }] of this.#byNode) if (untilMs <= nowMs) this.#delete(node);
  }

  #delete(node: string): void {
    this.#bytes -= this.#byNode.get(node)?.bytes ?? 0;
    this.#byNode.delete(node);
  }
}

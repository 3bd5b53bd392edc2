import { findLateness, requireCheckerResult } from './checker-result.js';
import { historyText } from './explain/last-events.js';
import { printableLines } from './explain/printable.js';
import { type Timeline, timelineOf } from './explain/timeline.js';
import { SimulationError, type SimulationErrorCode } from './simulation-error.js';
import type { Trace } from './trace.js';

/** Decides whether a run has failed, and keeps its first failure. */
export class WorldVerdict<Subject> {
  readonly #checkers: { readonly name: string; readonly check: (subject: Subject) => void }[] = [];
  readonly #trace: Trace;
  readonly #where: () => string;
  readonly #timeline: Timeline;

  constructor(trace: Trace, where: () => string) {
    this.#trace = trace;
    this.#where = where;
    this.#timeline = timelineOf(trace);
  }

  addChecker(name: string, check: (subject: Subject) => void): void {
    this.#checkers.push({ name, check });
  }

  runCheckers(subject: Subject): void {
    for (const { name, check } of this.#checkers) {
      try {
        requireCheckerResult(check(subject));
      } catch (error) {
        this.fail('INVARIANT_VIOLATED', `checker ${name}`, error);
      }
    }
  }

  holds(predicate: () => unknown): boolean {
    const answer = predicate();
    const problem = findLateness(answer, 'a predicate must answer at once');
    if (problem !== undefined) throw this.error('INVARIANT_VIOLATED', 'runUntil', problem);
    return Boolean(answer);
  }

  fail(code: SimulationErrorCode, what: string, cause: unknown): void {
    this.#timeline.failure ??= this.error(code, what, cause);
  }

  throwFailure(): void {
    const { failure } = this.#timeline;
    if (failure === undefined) return;
    this.#timeline.isFailureThrown = true;
    throw failure;
  }

  error(code: SimulationErrorCode, what: string, cause: unknown): SimulationError {
    const text = String(cause instanceof Error ? cause.message : (cause ?? ''));
    const reason = printableLines(text, text.length);
    const message = `${this.#where()}: ${what}: ${reason}\n${historyText(this.#trace)}`;
    return new SimulationError(code, message, { cause });
  }
}

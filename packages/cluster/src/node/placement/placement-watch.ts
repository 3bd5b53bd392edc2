import { FaultLog } from '@konsul/runtime/internal';
import { allVoters, type GroupView, type Report } from '../../core/group-view.js';
import { type BrokenLink, cutLinksOf, followBrokenLinks } from '../../core/placement/cut-links.js';
import { type DatedMove, lastMoveOf, recentMove } from '../../core/placement/last-move.js';
import { steadyTimesOf } from '../../core/placement/steadiness.js';
import { placementWarnings } from '../../core/placement/warnings.js';
import type { Host } from '../host.js';

/** Voters exchange reports more than twice in this time. */
const HEARD_MS = 5_000;
/** The reports of a new voter take a moment. */
const SHOWN_AFTER_MS = 3_000;
/** A server that has returned has its vote back sooner. */
const LOGGED_AFTER_MS = 20_000;
const FOLLOW_MS = 200;

/** Keeps the facts about places and links that need a memory, and logs a leader's lasting warnings. */
export class PlacementWatch {
  readonly #host: Host;
  readonly #faults: FaultLog;
  #steadyTimes: ReadonlyMap<string, number> = new Map();
  #steady: ReadonlySet<string> = new Set();
  #heardVoters: readonly string[] = [];
  #brokenLinks: readonly BrokenLink[] = [];
  #lastMove: DatedMove | undefined;
  /** By the warning's text. */
  #warnedSinceMs: ReadonlyMap<string, number> = new Map();
  #warnings: readonly string[] | undefined;
  #dueAtMs = Number.NEGATIVE_INFINITY;

  constructor(host: Host) {
    this.#host = host;
    this.#faults = new FaultLog(host);
  }

  get steady(): ReadonlySet<string> {
    return this.#steady;
  }

  report(): Pick<Report, 'place' | 'heardVoters' | 'lastMove' | 'cutLinks' | 'placementWarnings'> {
    const cutLinks = cutLinksOf(this.#brokenLinks, this.#host.clock.nowMs());
    return {
      place: this.#host.place,
      heardVoters: this.#heardVoters,
      lastMove: recentMove(this.#lastMove, this.#host.clock.nowMs()),
      cutLinks: cutLinks.length > 0 ? cutLinks : undefined,
      placementWarnings: this.#warnings,
    };
  }

  noteMove(term: number, reason: DatedMove['reason']): void {
    const attempt = this.#lastMove?.term === term ? this.#lastMove.attempt + 1 : 1;
    this.#lastMove = { term, attempt, reason, atMs: this.#host.clock.nowMs() };
  }

  follow(view: GroupView): void {
    const { own, log, contacts } = view;
    const nowMs = this.#host.clock.nowMs();
    // A leader takes a view for each report that it answers.
    if (nowMs < this.#dueAtMs) return;
    this.#dueAtMs = nowMs + FOLLOW_MS;
    this.#lastMove = lastMoveOf(this.#lastMove, contacts.values(), nowMs);
    this.#heardVoters = allVoters(log).filter(
      (id) => id !== own.id && (contacts.get(id)?.ageMs ?? Infinity) < HEARD_MS,
    );
    this.#brokenLinks = followBrokenLinks(view, this.#brokenLinks, nowMs);
    this.#steadyTimes = steadyTimesOf(view, this.#steadyTimes, nowMs);
    this.#steady = new Set(keysUpTo(this.#steadyTimes, nowMs));
    this.#warn(log.leaderId === own.id ? placementWarnings(view) : undefined, nowMs);
  }

  /** @param warnings - undefined unless this server leads. */
  #warn(warnings: readonly string[] | undefined, nowMs: number): void {
    const former = this.#warnedSinceMs;
    this.#warnedSinceMs = new Map(warnings?.map((text) => [text, former.get(text) ?? nowMs]));
    this.#warnings = warnings && keysUpTo(this.#warnedSinceMs, nowMs - SHOWN_AFTER_MS);
    for (const warning of keysUpTo(this.#warnedSinceMs, nowMs - LOGGED_AFTER_MS))
      this.#faults.raise('placement', warning, 'the voters are not placed well', { warning });
    if (warnings?.length === 0)
      this.#faults.clear('placement', 'the warnings about the placement of the voters have ended');
  }
}

function keysUpTo(times: ReadonlyMap<string, number>, limitMs: number): string[] {
  return [...times].filter(([, atMs]) => atMs <= limitMs).map(([key]) => key);
}

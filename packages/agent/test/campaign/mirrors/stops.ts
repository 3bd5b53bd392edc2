// The causes that a story has given its copies to stop. A copy without one must follow its source.
import type * as api from '@konsul/client/api';
import { BrokenPromise } from '../story-run.js';
import { PROMISES } from './history.js';

type Link = readonly [reader: string, source: string];

/** The states in which a safeguard holds a copy. */
const HELD: readonly api.CopyState[] = ['replaced', 'differs', 'too-large', 'loop'];

export class Stops {
  /** The time until which a copy may show a state, by reader, source and state. */
  readonly #untilMs = new Map<string, number>();
  readonly #acceptable = new Set<string>();
  #causeless: string | undefined;

  /** The copy may stop, and must continue by itself. */
  allow(link: Link, state: api.CopyState): void {
    this.#untilMs.set([...link, state].join(' '), Infinity);
  }

  /** The copy may stop until an operator accepts its source. */
  allowUntilAccepted(link: Link, state: api.CopyState): void {
    this.allow(link, state);
    this.#acceptable.add(link.join(' '));
  }

  mayNeedAcceptance(link: Link): boolean {
    return this.#acceptable.has(link.join(' '));
  }

  /** All copies are current, so every cause has ended. */
  end(nowMs: number): void {
    for (const [id, untilMs] of this.#untilMs) this.#untilMs.set(id, Math.min(untilMs, nowMs));
    this.#acceptable.clear();
  }

  /** Takes note of a read that began at `atMs`. */
  see(link: Link, state: api.CopyState | undefined, atMs: number): void {
    if (state === undefined || !HELD.includes(state)) return;
    if (atMs <= (this.#untilMs.get([...link, state].join(' ')) ?? -Infinity)) return;
    const [reader, source] = link;
    this.#causeless ??= `${source} at ${reader} is ${state}, at ${Math.round(atMs)} ms`;
  }

  /** @throws BrokenPromise */
  check(): void {
    if (this.#causeless !== undefined) throw new BrokenPromise(PROMISES.healthy, this.#causeless);
  }
}

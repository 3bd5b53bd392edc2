import type { Host } from '../../node/host.js';
import { nameOf, TABLES } from '../core/keys.js';
import { boundedBytes, boundedBytesOf } from '../core/room.js';
import type { StoreState, Usage } from '../core/rows.js';
import type { Bound } from './memory-bound.js';

const NEARLY_FULL_SHARE = 0.8;
const NAMED_COUNT = 3;
/** Finding the largest maps looks at all of them, so the result serves until either of these is passed. */
const FRESH_MS = 1_000;
const FRESH_SHARE = 0.01;
const WARNING_PAUSE_MS = 600_000;
const UNITS = ['bytes', 'KiB', 'MiB', 'GiB'];

export interface FullnessParts {
  readonly state: () => StoreState;
  readonly bound: () => Bound;
  /** As the status shows it: a full container does not lower it. */
  readonly bytesMax: () => number;
  /** The size at which this member stops, if it is a copy. */
  readonly ownBytesMax: number;
  readonly host: Host;
}

/** Says how full the store is, and what takes the room. */
export class Fullness {
  readonly #parts: FullnessParts;
  #largest = { atMs: Number.NEGATIVE_INFINITY, bytes: 0, text: '' };
  #quietUntilMs = 0;
  readonly #warnedMaps = new Set<string>();

  constructor(parts: FullnessParts) {
    this.#parts = parts;
  }

  /** The size past which writes are refused at this moment. */
  get boundBytes(): number {
    return this.#parts.bound().bytes;
  }

  /** Undefined while the store has room. */
  get warning(): string | undefined {
    const { state, bound, ownBytesMax } = this.#parts;
    const { bytes, title } = bound();
    if (ownBytesMax < bytes && state().bytes >= NEARLY_FULL_SHARE * ownBytesMax)
      return `the store has ${sizeText(state().bytes)}, and this copy stops at ${sizeText(ownBytesMax)}, half of its heap. Raise that with Node's flag --max-old-space-size`;
    const share = boundedBytes(state()) / bytes;
    if (!(share >= NEARLY_FULL_SHARE)) return undefined;
    const amount = share > 1 ? 'more than' : `${Math.floor(100 * share)} % of`;
    return `the store takes ${amount} ${title}. ${this.#advice()}`;
  }

  /** The message for a write that the bound has refused. */
  get refusal(): string {
    return `the write would make the store larger than ${this.#parts.bound().title}. ${this.#advice()}`;
  }

  /** Sets the gauges, and logs the warning if one is due. It may run inside a change. */
  check(): void {
    const { state, bytesMax, host } = this.#parts;
    const { clock, logger, metrics } = host;
    const nowMs = clock.nowMs();
    metrics.gauge('cluster.group.bytes', boundedBytes(state()));
    metrics.gauge('cluster.group.bytesMax', bytesMax());
    if (nowMs < this.#quietUntilMs) return;
    const { warning } = this;
    if (warning === undefined) return;
    this.#quietUntilMs = nowMs + WARNING_PAUSE_MS;
    clock.defer(() => logger.warn(warning));
  }

  /** Warns of a map's bound that the map can never reach. */
  checkMap(name: string, bytesMax: number): void {
    if (bytesMax < this.#parts.bytesMax() || this.#warnedMaps.has(name)) return;
    const { title } = this.#parts.bound();
    this.#warnedMaps.add(name);
    const message = `the bytesMax of a map has no effect, since the store reaches ${title} first`;
    this.#parts.host.logger.warn(message, { map: name, bytesMax });
  }

  #advice(): string {
    const { state, bound, host } = this.#parts;
    const atMs = host.clock.nowMs();
    const { bytes } = state();
    const last = this.#largest;
    if (atMs - last.atMs >= FRESH_MS || Math.abs(bytes - last.bytes) > FRESH_SHARE * bytes)
      this.#largest = { atMs, bytes, text: largestOf(state()) };
    return `${this.#largest.text}Delete keys or jobs, give a cache's map a bytesMax, or ${bound().advice}`;
  }
}

function largestOf(state: StoreState): string {
  const largest: Usage[] = [];
  for (const { key, value } of state.usage.entries()) {
    const bytes = boundedBytesOf(state, value);
    if (bytes <= (largest[NAMED_COUNT - 1]?.bytes ?? 0)) continue;
    largest.push({ key, bytes });
    largest.sort((one, other) => other.bytes - one.bytes).splice(NAMED_COUNT);
  }
  const names = largest.map(({ key, bytes }) => {
    const kind = key.startsWith(TABLES.values) ? 'map' : 'queue';
    return `the ${kind} ${JSON.stringify(nameOf(key))} (${sizeText(bytes)})`;
  });
  return names.length === 0 ? '' : `Its largest parts: ${names.join(', ')}. `;
}

export function sizeText(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes / 10)) / 10));
  return `${Math.round(bytes / 1024 ** power)} ${UNITS[power]}`;
}

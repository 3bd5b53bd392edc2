import type { Instance } from './model.js';

/** For how long a program that has registered may take to answer its first probe. */
const STARTING_MS = 30_000;
/** For how long the new owner of an address and port may answer probes before it registers. */
const RETURNED_MS = 60_000;

/**
 * The state of the program at the address and port of an instance, as its probes show it.
 *
 * - `starting`: it has just registered, and has not answered yet. Its silence is no sign that it has left.
 * - `after-silence`, `after-hiding`: answers have just begun again, and may be those of a new owner.
 */
export type ProbePhase = 'starting' | 'after-silence' | 'after-hiding' | 'steady';

/** Finds the {@link ProbePhase} of one registration. */
export class ProbeHistory {
  /** Until an instance has answered, the end of a silence is only its start. */
  #hasAnswered: boolean;
  #phase: ProbePhase;
  #untilMs: number;

  constructor({ checks }: Instance, nowMs: number) {
    // Results that an earlier leader has written may have replaced answers.
    this.#hasAnswered = checks.some(({ output, isSilent }) => isSilent || output !== '');
    this.#phase = this.#hasAnswered ? 'steady' : 'starting';
    this.#untilMs = nowMs + STARTING_MS;
  }

  phaseAt(nowMs: number): ProbePhase {
    return nowMs < this.#untilMs ? this.#phase : 'steady';
  }

  /** Takes a heartbeat, which only the instance itself sends. */
  heard(): void {
    this.#hasAnswered = true;
    this.#phase = 'steady';
  }

  /** Takes an answer to a probe. @param wasSilent - whether all checks were silent until then. */
  answered({ hidden }: Instance, wasSilent: boolean, nowMs: number): void {
    if (wasSilent && (this.#hasAnswered || hidden !== undefined)) {
      this.#phase = hidden === undefined ? 'after-silence' : 'after-hiding';
      this.#untilMs = nowMs + RETURNED_MS;
    } else if (this.#phase === 'starting') this.#phase = 'steady';
    this.#hasAnswered = true;
  }
}

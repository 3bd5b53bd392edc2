import { type Clock, sleep } from '@konsul/runtime/internal';
import { found, seconds, type Verdict, type Watch } from './product.js';

const EXPIRY_MS = 60_000;
/** The configured timeout, for which any replaced leader may answer, and a heartbeat. */
const OUTDATED_MS_MAX = 550;
const LAST_WRITE_MS = 2_000;
const READS_MS = 10_000;
const READ_GAP_MS = 100;

/** Of each kind, such as sessions, one holder is dead and must expire, and one lives and must stay. */
export class Holders {
  readonly #expiredAtMs = new Map<string, number | undefined>();
  readonly #lost = new Set<string>();

  constructor(kinds: readonly string[]) {
    for (const kind of kinds) this.#expiredAtMs.set(kind, undefined);
  }

  note(kind: string, elapsedMs: number, holds: { dead: boolean; living: boolean }): void {
    if (!holds.dead) this.#expiredAtMs.set(kind, this.#expiredAtMs.get(kind) ?? elapsedMs);
    if (!holds.living) this.#lost.add(kind);
  }

  verdict(): Verdict {
    const expiries = [...this.#expiredAtMs];
    const isLate = expiries.some(([, atMs]) => atMs === undefined || atMs > EXPIRY_MS);
    const times = expiries.map(([kind, atMs]) => `${kind} ${seconds(atMs)}`);
    const losses = [...this.#lost].map((kind) => `living ${kind} lost`);
    return {
      findings: found({ 'dead-stay': isLate, 'living-lose': losses.length > 0 }),
      figures: `expiry: ${[...times, ...losses].join(', ')}`,
    };
  }
}

export interface Register {
  /** Writes at a server that stays healthy. It gives up soon, so that a successor gets a write at once. */
  write(value: number): Promise<unknown>;
  /** The ways to read at the first leader without asking for a quorum. Each may reject. */
  readonly reads: readonly (() => Promise<number>)[];
}

/** Measures, around the start of a fault, for how long the first leader's reads lack a write. */
export async function watchReads(clock: Clock, { write, reads }: Register): Promise<Watch> {
  const endMs = clock.nowMs() + READS_MS;
  /** By the written value. */
  const acknowledgedAtMs: number[] = [];
  let outdatedMs = 0;
  let answerCount = 0;
  const keepOn = async (step: () => unknown): Promise<void> => {
    for (; clock.nowMs() < endMs; await sleep(clock, READ_GAP_MS)) await step();
  };
  const check = async (read: () => Promise<number>): Promise<void> => {
    const startMs = clock.nowMs();
    const value = await read();
    answerCount += 1;
    outdatedMs = Math.max(outdatedMs, startMs - (acknowledgedAtMs[value + 1] ?? startMs));
  };
  void keepOn(() =>
    write(acknowledgedAtMs.length).then(
      () => acknowledgedAtMs.push(clock.nowMs()),
      () => undefined,
    ),
  );
  for (const read of reads) void keepOn(() => void check(read).catch(() => undefined));
  await sleep(clock, 1_000);
  if (answerCount === 0) throw new Error('the healthy leader answers no read');
  return {
    look() {},
    end: () => ({
      findings: found({
        'outdated-reads': outdatedMs > OUTDATED_MS_MAX,
        // Without writes of a successor, no read could be outdated.
        'calls-fail': (acknowledgedAtMs.at(-1) ?? 0) < endMs - LAST_WRITE_MS,
      }),
      figures: `${answerCount} reads, outdated for ${Math.round(outdatedMs)} ms`,
    }),
  };
}

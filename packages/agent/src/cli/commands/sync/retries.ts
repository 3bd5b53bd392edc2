import { type Rng, randomBetween } from '@konsul/runtime';
import { AgentError } from '../../../errors.js';
import type { CliHost } from '../../command.js';

const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 5000;

export interface RetriesOptions {
  readonly pause: CliHost['pause'];
  readonly rng: Rng;
  /** Ends all repetitions. */
  readonly signal: AbortSignal;
  /** Reports a failure. It is not called again while a step keeps failing with the same text. */
  readonly onFailure: (text: string) => void;
}

/** Repeats steps that call other programs. The pause doubles with each failure in a row. */
export class Retries {
  readonly #options: RetriesOptions;

  constructor(options: RetriesOptions) {
    this.#options = options;
  }

  /**
   * Repeats a step until the signal. A long step calls `onProgress` when it works.
   * Rejects only for a defect or for wrong options.
   */
  async repeat(step: (onProgress: () => void) => Promise<void>): Promise<void> {
    const { pause, rng, signal, onFailure } = this.#options;
    let pauseMs = PAUSE_MS_MIN;
    let reported: string | undefined;
    const onProgress = (): void => {
      pauseMs = PAUSE_MS_MIN;
      reported = undefined;
    };
    while (!signal.aborted) {
      try {
        await step(onProgress);
        onProgress();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof AgentError) || error.code === 'INVALID_USAGE') throw error;
        if (error.detail !== reported) onFailure(error.detail);
        reported = error.detail;
        pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs);
      }
      await pause(randomBetween(rng, pauseMs / 2, pauseMs), signal);
    }
  }
}

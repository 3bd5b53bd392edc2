import { backoffMs, type Rng } from '@konsul/runtime/internal';
import { KubernetesError } from '../../../clouds/kubernetes-api.js';
import { AgentError } from '../../../errors.js';
import type { CliHost } from '../../command.js';

const BACKOFF = { minMs: 100, maxMs: 5000 };
/** Single refusals are normal on a busy API server, so only this one in a row is reported. */
const REPORTED_REFUSAL = 3;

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

  /** Waits as long as a busy API server asks. Rejects after the signal. */
  async waitWhileBusy(refusal: KubernetesError, count: number): Promise<void> {
    const { pause, signal, onFailure } = this.#options;
    if (count === REPORTED_REFUSAL) onFailure(refusal.detail);
    await pause(refusal.retryAfterMs, signal);
    if (signal.aborted) throw refusal;
  }

  /**
   * Repeats a step until the signal. A long step calls `onProgress` when it works.
   * Rejects only for a defect or for wrong options.
   */
  async repeat(step: (onProgress: () => void) => Promise<void>): Promise<void> {
    const { pause, rng, signal, onFailure } = this.#options;
    let failureCount = 0;
    let reported: string | undefined;
    const onProgress = (): void => {
      failureCount = 0;
      reported = undefined;
    };
    while (!signal.aborted) {
      let askedMs = 0;
      try {
        await step(onProgress);
        onProgress();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof AgentError) || error.code === 'INVALID_USAGE') throw error;
        if (error.detail !== reported) onFailure(error.detail);
        reported = error.detail;
        failureCount += 1;
        if (error instanceof KubernetesError) askedMs = error.retryAfterMs;
      }
      await pause(askedMs + backoffMs(failureCount + 1, { rng, ...BACKOFF }), signal);
    }
  }
}

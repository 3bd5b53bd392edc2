import type { Cancel } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { datacenterSize } from '../../../../cluster/datacenter-size.js';
import { answerWithin } from '../../../../cluster/promises.js';
import { agentTokenOf } from '../../../../config/own-tokens.js';
import type { Requester } from '../../../../request/requester.js';
import { reportIntervalMs, reportSpreadMs } from '../../conditions/reporting-rules.js';
import { sidecarsReport } from '../endpoints.js';
import type { OwnSidecars } from './own-sidecars.js';

const REPORT_TIMEOUT_MS = 9000;
/** The least time between two reports. */
const PAUSE_MS = 500;
/** Changes are reported this many times as fast as repetitions. */
const CHANGE_SPEED = 10;

export interface SidecarReporterParts
  extends Pick<AgentContext, 'config' | 'clock' | 'rng' | 'logger'> {
  readonly requester: Pick<Requester, 'serve'>;
  readonly sidecars: Pick<OwnSidecars, 'list' | 'onChanged'>;
  readonly datacenterSize: () => number;
}

/**
 * Tells the leader the states of this agent's sidecars. It repeats them while there are any, so that
 * the leader never takes silence for good news. An agent without sidecars sends nothing.
 */
export class SidecarReporter {
  readonly #parts: SidecarReporterParts;
  readonly #stopListening: Cancel;
  #timer: { readonly atMs: number; readonly cancel: Cancel } | undefined;
  #isSending = false;
  #isChanged = false;
  #isStopped = false;
  /** The size by which the leader keeps the report. An agent in a segment may know a smaller one. */
  #leaderCount = 0;

  constructor(parts: SidecarReporterParts) {
    this.#parts = parts;
    this.#stopListening = parts.sidecars.onChanged(() => this.#changed());
    if (parts.sidecars.list().length > 0) this.#changed();
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopListening();
    this.#timer?.cancel();
  }

  get #size(): number {
    return datacenterSize(this.#parts.datacenterSize(), this.#leaderCount);
  }

  #changed(): void {
    this.#isChanged = true;
    const spreadMs = reportSpreadMs(this.#size) / CHANGE_SPEED;
    this.#plan(PAUSE_MS + randomBetween(this.#parts.rng, 0, spreadMs));
  }

  #plan(delayMs: number): void {
    const { clock } = this.#parts;
    const atMs = clock.nowMs() + delayMs;
    if (this.#isSending || (this.#timer?.atMs ?? Infinity) <= atMs) return;
    this.#timer?.cancel();
    this.#timer = { atMs, cancel: clock.schedule(atMs, () => void this.#report()) };
  }

  async #report(): Promise<void> {
    const { config, clock, rng, requester, sidecars, logger } = this.#parts;
    const report = { node: config.nodeName, sidecars: sidecars.list() };
    this.#timer = undefined;
    this.#isChanged = false;
    this.#isSending = true;
    try {
      const answer = await answerWithin(REPORT_TIMEOUT_MS, clock, (signal) =>
        requester.serve(sidecarsReport, report, { token: agentTokenOf(config), signal }),
      );
      this.#leaderCount = answer.memberCount;
    } catch (error) {
      logger.debug('the states of the sidecars are not reported', { error });
    }
    this.#isSending = false;
    if (this.#isStopped) return;
    if (this.#isChanged) this.#changed();
    // The random part spreads the agents that have reported one change together.
    else if (report.sidecars.length > 0)
      this.#plan(reportIntervalMs(this.#size) * randomBetween(rng, 0.5, 1.5));
  }
}

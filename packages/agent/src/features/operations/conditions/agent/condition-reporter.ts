import type { Cancel } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { datacenterSize } from '../../../../cluster/datacenter-size.js';
import { agentTokenOf } from '../../../../config/own-tokens.js';
import { RequestError, type RequestErrorCode } from '../../../../request/request-error.js';
import type { Requester } from '../../../../request/requester.js';
import { isFault } from '../../../../telemetry/condition-kinds.js';
import { type ConditionReport, conditionsReport } from '../endpoints.js';
import {
  encodeFailingTag,
  FAILING_TAG,
  hasRoomFor,
  reportIntervalMs,
  reportLifetimeMs,
  reportSpreadMs,
} from '../reporting-rules.js';

/** Longer than the request path's own retries, so that its error can give the reason. */
const REPORT_TIMEOUT_MS = 9000;
/** The least time between two reports, and from the agent's start to the first one. */
const PAUSE_MS = 500;

const REASONS: Partial<Record<RequestErrorCode, string>> = {
  DENIED: 'denied',
  CANCELLED: 'no-answer',
  NO_LEADER: 'no-leader',
  RATE_LIMITED: 'rate-limited',
};

export interface ReporterParts
  extends Pick<AgentContext, 'config' | 'conditions' | 'clock' | 'rng' | 'logger'> {
  readonly requester: Pick<Requester, 'serve'>;
  readonly lan: Pick<Serf, 'members' | 'memberCount' | 'localMember' | 'setTags'>;
  readonly datacenterSize: () => number;
  /** Whether another machine has this node, which would be charged with a report of this one. */
  readonly isCopy?: (() => boolean) | undefined;
  /** Names the cause of a failed connection in one word. */
  readonly linkCauseOf: (error: unknown) => string;
}

/**
 * Tells the leader this agent's conditions, or announces their names by gossip if that fails. An
 * agent without conditions sends one empty report, and then nothing.
 */
export class ConditionReporter {
  readonly #parts: ReporterParts;
  readonly #stopListening: Cancel;
  #timer: { readonly atMs: number; readonly cancel: Cancel } | undefined;
  #sending: AbortController | undefined;
  #isChanged = false;
  #isStopped = false;
  /** The leader may hold conditions from this time; at first, those from before a restart. */
  #reportedAtMs: number;
  /** The size in the answer to the latest report; undefined if that has failed. */
  #leaderCount: number | undefined;

  constructor(parts: ReporterParts) {
    this.#parts = parts;
    this.#reportedAtMs = parts.clock.nowMs();
    this.#stopListening = parts.conditions.onChanged(() => this.#changed());
    this.#changed();
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopListening();
    this.#timer?.cancel();
    this.#sending?.abort();
  }

  /** A change is spread by the own pool, since it may set or remove the tag. */
  #changed(): void {
    const { rng, lan } = this.#parts;
    this.#isChanged = true;
    this.#plan(PAUSE_MS + randomBetween(rng, 0, reportSpreadMs(lan.memberCount)));
  }

  #plan(delayMs: number): void {
    const { clock } = this.#parts;
    const atMs = clock.nowMs() + delayMs;
    if (this.#sending !== undefined || (this.#timer?.atMs ?? Infinity) <= atMs) return;
    this.#timer?.cancel();
    this.#timer = { atMs, cancel: clock.schedule(atMs, () => void this.#report()) };
  }

  async #report(): Promise<void> {
    const { config, conditions, clock, lan, logger } = this.#parts;
    this.#timer = undefined;
    this.#isChanged = false;
    if (this.#parts.isCopy?.()) return this.#plan(reportIntervalMs(lan.memberCount));
    const report = { node: config.nodeName, conditions: conditions.list() };
    const isEmpty = report.conditions.length === 0;
    if (!isEmpty) this.#reportedAtMs = clock.nowMs();
    const failure = await this.#send(report);
    if (this.#isStopped) return;
    this.#announce(failure).catch((error: unknown) => {
      logger.debug('the conditions are not announced by gossip', { error });
    });
    const size = datacenterSize(lan.memberCount, this.#leaderCount ?? this.#parts.datacenterSize());
    const isForgotten = clock.nowMs() - this.#reportedAtMs > reportLifetimeMs(size);
    const isDone = isEmpty && (failure === undefined || isForgotten);
    // Only a report that arrives removes the tag, so a failed one is repeated at the pool's pace,
    // unless the leader is overloaded.
    const isHurried = failure !== undefined && failure !== REASONS.RATE_LIMITED;
    const paceCount = isHurried ? lan.memberCount : size;
    if (this.#isChanged) this.#changed();
    else if (!isDone) this.#plan(reportIntervalMs(paceCount));
  }

  /** @returns a word for the reason if the leader did not get the report. */
  async #send(report: ConditionReport): Promise<string | undefined> {
    const { config, clock, requester, linkCauseOf } = this.#parts;
    const sending = new AbortController();
    this.#sending = sending;
    const cancel = clock.schedule(clock.nowMs() + REPORT_TIMEOUT_MS, () => sending.abort());
    try {
      const options = { token: agentTokenOf(config), signal: sending.signal };
      this.#leaderCount = (await requester.serve(conditionsReport, report, options)).memberCount;
      return undefined;
    } catch (error) {
      this.#leaderCount = undefined;
      return (error instanceof RequestError && REASONS[error.code]) || linkCauseOf(error);
    } finally {
      cancel();
      this.#sending = undefined;
    }
  }

  async #announce(failure: string | undefined): Promise<void> {
    const { conditions, lan } = this.#parts;
    const current = conditions.list().filter(isFault);
    const { [FAILING_TAG]: announced, ...tags } = lan.localMember().tags;
    if (failure === undefined || current.length === 0) {
      if (announced !== undefined) await lan.setTags(tags);
      return;
    }
    const wanted = encodeFailingTag(failure, current);
    if (wanted === announced) return;
    if (announced !== undefined || hasRoomFor(wanted, lan.members()))
      await lan.setTags({ ...tags, [FAILING_TAG]: wanted });
  }
}

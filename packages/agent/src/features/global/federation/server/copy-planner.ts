import type { WriteOperation } from '@konsul/replicator';
import type { Clock } from '@konsul/runtime';
import { RequestError } from '../../../../request/request-error.js';
import { type CommandFailure, commandFailure } from '../../../../store/command-failure.js';
import type { State } from '../../../../store/state.js';
import type { GlobalRule } from '../../../global-rule.js';
import { guardedWrites } from '../requests/guarded-writes.js';
import { indexesOf, NO_VERSION, OUTDATED, versionAt } from '../requests/indexes.js';
import { DRY_RUN_INDEX, planInputOf, planOf } from '../requests/plan.js';
import { rolloutHook } from '../requests/rollout-hook.js';
import type { Committed, GlobalCaller } from './global-requests.js';
import type { Delivery } from './global-writer.js';

/** A request that other writers keep overtaking is planned at most this often. */
const ATTEMPT_COUNT_MAX = 16;
/** No attempt begins later than this after the request has arrived. */
const TIMEOUT_MS = 5000;
const OVERTAKEN = 'it was changed in another datacenter at the same time; try again';

/** A request, and the function that sends its item writes to the primary. */
export interface CopyRequest<Request, Response> {
  readonly rule: GlobalRule<Request, Response>;
  readonly request: Request;
  readonly caller: GlobalCaller;
  readonly write: (operations: readonly WriteOperation[]) => Promise<Delivery>;
}

/**
 * The fallback for a primary that does not execute requests. The planner runs on this datacenter's
 * copy, and the primary writes the items if the request's subjects still have the same versions. If
 * they do not, the request is planned again on a newer copy.
 */
export class CopyPlanner {
  readonly #holder: { readonly state: State };
  readonly #clock: Clock;
  /** For each queue name, the end of its last request. */
  readonly #queues = new Map<string, Promise<void>>();

  constructor(holder: { readonly state: State }, clock: Clock) {
    this.#holder = holder;
    this.#clock = clock;
  }

  run<Request, Response>(asked: CopyRequest<Request, Response>): Promise<Committed<Response>> {
    const untilMs = this.#clock.nowMs() + TIMEOUT_MS;
    const name = asked.rule.queueName?.(asked.request);
    if (name === undefined) return this.#retry(asked, untilMs);
    const running =
      this.#queues.get(name)?.then(() => {
        if (this.#clock.nowMs() >= untilMs) {
          throw new RequestError(
            'RATE_LIMITED',
            'earlier writes of this name have not ended; try again',
          );
        }
        asked.caller.checkAgain?.();
        return this.#retry(asked, untilMs);
      }) ?? this.#retry(asked, untilMs);
    const forget = (): void => {
      if (this.#queues.get(name) === ended) this.#queues.delete(name);
    };
    const ended = running.then(forget, forget);
    this.#queues.set(name, ended);
    return running;
  }

  async #retry<Request, Response>(
    asked: CopyRequest<Request, Response>,
    untilMs: number,
  ): Promise<Committed<Response>> {
    const { caller, write } = asked;
    for (let count = 1; ; count += 1) {
      const committed = await this.#attempt(asked);
      if (committed !== undefined) return committed;
      const isSpent = count >= ATTEMPT_COUNT_MAX || this.#clock.nowMs() >= untilMs;
      if (isSpent || caller.signal?.aborted === true) {
        // The primary has confirmed the durability of each attempt, or else it would have thrown.
        return { answer: this.#overtaken(asked), isHeld: true, isDurable: caller.isDurable };
      }
      // An empty write resolves once this datacenter holds the write that caused the conflict. It
      // changes nothing, so its failure must not leave the caller in doubt.
      await write([]).catch(() => undefined);
      caller.checkAgain?.();
    }
  }

  /** A request that compares indexes answers that they are outdated. Any other fails. */
  #overtaken<Request, Response>({
    rule,
    request,
  }: CopyRequest<Request, Response>): Response | CommandFailure {
    const outdated = rule.mapIndexes?.(request, () => OUTDATED.modifyIndex) ?? request;
    const input = planInputOf(rule, outdated, this.#holder.state);
    const { response, after } = planOf(rule, outdated, { ...input, nowMs: this.#clock.wallMs() });
    return after === undefined ? response : commandFailure('INVALID', OVERTAKEN);
  }

  /** Resolves to undefined if the request has had no effect, and must be planned again. */
  async #attempt<Request, Response>({
    rule,
    request,
    caller: { may, isDurable: mustBeDurable },
    write,
  }: CopyRequest<Request, Response>): Promise<Committed<Response> | undefined> {
    const before = this.#holder.state;
    const nowMs = Math.round(this.#clock.wallMs());
    const input = planInputOf(rule, request, before);
    const rollouts = before.hooks.only(rolloutHook);
    const deny = rule.denialOf?.(request);
    const conflict = deny === undefined ? rollouts?.conflict(input) : undefined;
    if (conflict !== undefined) throw new RequestError('INVALID', conflict);
    const plan = { ...input, ...planOf(rule, request, { ...input, nowMs }) };
    const { response, after } = plan;
    if (after === undefined) {
      // The request has only read this copy. An empty write shows that a majority holds it.
      const confirmed = mustBeDurable === true ? await write([]) : undefined;
      return {
        answer: response,
        isHeld: true,
        ...(confirmed?.isDurable ? { isDurable: true } : {}),
      };
    }
    // Such a primary writes no item of an active rollout, so the rollout must give way to a denial.
    const abort = deny && rollouts?.abortForDenial(plan, deny, { shown: before, may, nowMs });
    if (typeof abort === 'string') throw new RequestError('INVALID', abort);
    if (abort !== undefined) {
      await write([abort]);
      return undefined;
    }
    const { isDone, isHeld, isDurable, rolloutId, version } = await write(
      guardedWrites({ ...plan, after }),
    );
    if (!isDone) return undefined;
    const answer = rule.mapRows?.(
      response as Response,
      (key, { modifyIndex }) => {
        const seen =
          modifyIndex === DRY_RUN_INDEX ? version : versionAt(plan.state, key, modifyIndex);
        return indexesOf([this.#holder.state, before], key, seen ?? NO_VERSION);
      },
      request,
    );
    return { answer: answer ?? response, isHeld, isDurable, rolloutId };
  }
}

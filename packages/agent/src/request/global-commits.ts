import type { Clock } from '@konsul/runtime';
import { isFailure } from '../store/apply-entry.js';
import type { State } from '../store/state.js';
import { isSame } from '../store/structural-equality.js';
import type { Call } from './call.js';
import type { WriteEndpoint } from './endpoint.js';
import { RequestError } from './request-error.js';
import type { GlobalWriteReceipt, ServerRole } from './server-role.js';

/** A write that other writers keep overtaking is sent at most this often. */
const ATTEMPT_COUNT_MAX = 16;
/** No attempt begins later than this after the request has arrived. */
const PATIENCE_MS = 5000;

type AnyWrite = WriteEndpoint<unknown, unknown>;

/** The answer to a write, with what the caller is told about its replication. */
export interface Committed extends Omit<GlobalWriteReceipt, 'isDone'> {
  readonly answer: unknown;
}

/** The writes for a request, as they follow from one state of this datacenter. */
interface Plan {
  readonly before: State;
  readonly writes: ReturnType<NonNullable<AnyWrite['global']>>;
}

/**
 * Carries out writes of global data, so that they end as they would outside a federation.
 *
 * A request is translated on this datacenter's copy, and the primary applies it only if the items
 * still have the same versions. If they do not, the request is translated again on a newer copy,
 * which also checks the request's own conditions again.
 */
export class GlobalCommits {
  readonly #role: ServerRole;
  readonly #clock: Clock;
  /** For each unique name, the end of the last write that wants it. */
  readonly #lastWrites = new Map<string, Promise<void>>();

  constructor(role: ServerRole, clock: Clock) {
    this.#role = role;
    this.#clock = clock;
  }

  /**
   * Returns undefined, or resolves to it, if the datacenter's own log must take the request.
   *
   * @param checkAgain throws if the newer state forbids the request.
   */
  commit(
    endpoint: AnyWrite,
    call: Call,
    checkAgain: () => void,
  ): Promise<Committed | undefined> | undefined {
    const first = this.#plan(endpoint, call);
    if (first.writes === undefined) return undefined;
    const untilMs = this.#clock.nowMs() + PATIENCE_MS;
    const planAgain = (): Plan => {
      checkAgain();
      return this.#plan(endpoint, call);
    };
    const run = (plan: Plan): Promise<Committed | undefined> =>
      this.#run(endpoint, call, plan, { planAgain, untilMs });
    const name = endpoint.uniqueName?.(call.request);
    if (name === undefined) return run(first);
    // The primary compares only the keys of items. So a write must see the result of the earlier
    // writes that want the same name.
    const write =
      this.#lastWrites.get(name)?.then(() => {
        if (this.#clock.nowMs() < untilMs) return run(planAgain());
        throw new RequestError('RATE_LIMITED', 'earlier writes of this name have not ended');
      }) ?? run(first);
    const forget = (): void => {
      if (this.#lastWrites.get(name) === ended) this.#lastWrites.delete(name);
    };
    const ended = write.then(forget, forget);
    this.#lastWrites.set(name, ended);
    return write;
  }

  #plan(endpoint: AnyWrite, { request }: Call): Plan {
    const before = this.#role.state;
    return { before, writes: endpoint.global?.(request, before) };
  }

  async #run(
    endpoint: AnyWrite,
    { request, options: { token }, signal }: Call,
    first: Plan,
    { planAgain, untilMs }: { readonly planAgain: () => Plan; readonly untilMs: number },
  ): Promise<Committed | undefined> {
    for (let plan = first, count = 1; ; count += 1) {
      const { before, writes } = plan;
      if (writes === undefined) return undefined;
      if (isFailure(writes)) return { answer: writes, isHeld: true };
      const answered = ({ isDone, ...receipt }: GlobalWriteReceipt): Committed => ({
        ...receipt,
        answer:
          endpoint.answerGlobal === undefined
            ? endpoint.answer({ type: 'value', value: isDone })
            : endpoint.answerGlobal(request, { before, after: this.#role.state, isDone }),
      });
      if (writes === 'conflict') return answered({ isDone: false, isHeld: true });
      const receipt = await this.#role.writeGlobally?.(writes, token);
      if (receipt === undefined) return undefined;
      if (receipt.isDone && writes.length > 0) return answered(receipt);
      // An empty write changes nothing, perhaps only because the copy was outdated. It resolves once
      // this datacenter holds all earlier writes of the primary, and counts as done only if the
      // request still changes nothing then.
      const undone = { ...receipt, isDone: false };
      if (!receipt.isHeld) return answered(undone);
      const isSpent =
        count >= ATTEMPT_COUNT_MAX || this.#clock.nowMs() >= untilMs || signal?.aborted === true;
      plan = planAgain();
      if (!receipt.isDone && !isSpent && isSame(plan.writes, writes)) {
        // The copy lacks the write that caused the conflict, so wait for it with an empty write.
        await this.#role.writeGlobally?.([], token).catch(() => undefined);
        plan = planAgain();
      }
      if (isSame(plan.writes, writes)) return answered(receipt);
      if (isSpent) return answered(undone);
    }
  }
}

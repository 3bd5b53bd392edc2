import {
  Cancellation,
  type CancelSignal,
  type Clock,
  type Endpoint as NetworkEndpoint,
} from '@konsul/runtime/internal';
import type { Answer } from './answer.js';
import { leaderOf, mayAnswerHere, standsInForLeader } from './answering-server.js';
import type { Authorizer } from './authorizer.js';
import { type Call, isRepeatable } from './call.js';
import { type DefaultReads, isDefaultRead } from './default-reads.js';
import type { Forwarder } from './forwarder.js';
import type { LocalService } from './local-service.js';
import { NOT_SERVING } from './not-serving.js';
import type { ServerRole } from './server-role.js';

export interface OwnDatacenterCallsOptions {
  readonly role: ServerRole;
  readonly local: LocalService;
  readonly forwarder: Forwarder;
  readonly defaultReads: DefaultReads | undefined;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
}

/**
 * Answers the calls for a server's own datacenter, here or at the leader. While the server cannot
 * serve and another one can, its own callers are treated like those of a client agent. Calls of other
 * agents are never passed on in this way, so that none can go round in a circle.
 */
export class OwnDatacenterCalls {
  readonly #options: OwnDatacenterCallsOptions;
  /** Cancels the repeatable calls of this process that wait here. */
  readonly #waiting = new Set<Cancellation>();

  constructor(options: OwnDatacenterCallsOptions) {
    this.#options = options;
    const { role } = options;
    role.onServingChanged?.(() => {
      if (role.isPeerServing === true) for (const one of [...this.#waiting]) one.abort();
    });
  }

  answer(call: Call): Promise<Answer> {
    const { token, tenant } = call.options;
    // The wait asks another datacenter, which no call of a tenant may cause.
    const mayWait = call.endpoint.rule.isOpen !== true && tenant === undefined;
    const arrival = mayWait ? this.#options.authorizer.awaitToken?.(token) : undefined;
    return arrival === undefined ? this.#route(call) : arrival.then(() => this.#route(call));
  }

  #route(call: Call): Promise<Answer> {
    const { role, forwarder } = this.#options;
    if (call.origin !== 'here' || isAboutThisServer(call)) return this.#answer(call);
    if (role.isPeerServing === true) return forwarder.toAnyServer(call);
    if (!isRepeatable(call.endpoint)) {
      return this.#answer(call).catch((error: unknown) =>
        error === NOT_SERVING ? forwarder.toAnyServer(call) : Promise.reject(error),
      );
    }
    const isImmediate = call.options.minIndex === 0 && mayAnswerHere(call, role);
    return isImmediate ? this.#answer(call) : this.#answerOrMove(call);
  }

  async #answerOrMove(call: Call): Promise<Answer> {
    const { forwarder, clock } = this.#options;
    const { signal } = call;
    const startedAtMs = clock.nowMs();
    const attempt = new Cancellation();
    this.#waiting.add(attempt);
    try {
      const either = signal ? new EitherSignal(signal, attempt) : attempt;
      return await this.#answer(call.withSignal(either));
    } catch (error) {
      if (!attempt.aborted || signal?.aborted === true) throw error;
    } finally {
      this.#waiting.delete(attempt);
    }
    return await forwarder.toAnyServer(call.withTimeLeft(clock.nowMs() - startedAtMs));
  }

  #answer(call: Call): Promise<Answer> {
    const { role, local, forwarder, defaultReads } = this.#options;
    if (mayAnswerHere(call, role)) return this.#answerHere(call);
    if (standsInForLeader(call)) return this.#byLeaderOr(call, role.leaderEndpoint);
    if (defaultReads !== undefined && isDefaultRead(call)) return defaultReads.answer(call);
    // Remove the subscriber from a stale read before forwarding it. The subscriber asks this server
    // whether its cached answer has changed, so the leader must not track that answer.
    const isStale = call.options.consistency === 'stale' && call.options.subscriber !== undefined;
    const isFollowed = call.options.follower !== undefined && !isDefaultRead(call);
    const passed =
      isStale || isFollowed ? call.with({ subscriber: '', follower: undefined }) : call;
    return forwarder.toLeader(
      passed,
      leaderOf(role, call, () => local.answer(call)),
    );
  }

  /**
   * Answers from this server's state. That state may grow older than `max_stale` while a blocking
   * query waits. The query then reads once more, without waiting, at the leader.
   */
  #answerHere(call: Call): Promise<Answer> {
    const { minIndex, maxStaleMs } = call.options;
    const answering = this.#answerWithTokens(call);
    if (minIndex === 0 || maxStaleMs === 0) return answering;
    return answering.then((answer) =>
      answer.metadata.lastContactMs > maxStaleMs ? this.answer(call.with({ minIndex: 0 })) : answer,
    );
  }

  /**
   * Asks the leader once, and falls back to a local answer if that fails: this server may not have
   * noticed yet that its leader is gone.
   */
  async #byLeaderOr(call: Call, leader: NetworkEndpoint | undefined): Promise<Answer> {
    const answer = leader && (await this.#options.forwarder.toLeaderOnce(call, leader));
    return answer ?? (await this.#answerWithTokens(call));
  }

  /** Waits for the datacenter's first tokens. Calls for the leader are repeated by the forwarder. */
  #answerWithTokens(call: Call): Promise<Answer> {
    const { local, authorizer } = this.#options;
    return local.answer(call).catch(async (error: unknown) => {
      await (authorizer.awaitSetup?.(error) ?? Promise.reject(error));
      return await local.answer(call);
    });
  }
}

/**
 * Follows two signals without a listener of its own, so it stays valid while a long answer is read.
 * It is a class because V8 puts the getters of an object literal into the old generation, from where
 * they would keep each finished request in memory until the next full collection.
 */
class EitherSignal implements CancelSignal {
  readonly #first: CancelSignal;
  readonly #second: CancelSignal;

  constructor(first: CancelSignal, second: CancelSignal) {
    this.#first = first;
    this.#second = second;
  }

  get aborted(): boolean {
    return this.#first.aborted || this.#second.aborted;
  }

  get reason(): unknown {
    return this.#first.aborted ? this.#first.reason : this.#second.reason;
  }

  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void {
    this.#first.addEventListener(type, listener, options);
    this.#second.addEventListener(type, listener, options);
  }

  removeEventListener(type: 'abort', listener: () => void): void {
    this.#first.removeEventListener(type, listener);
    this.#second.removeEventListener(type, listener);
  }
}

/** Whether a call asks for the view of this very server, as an operator does who looks for a fault. */
function isAboutThisServer({ endpoint, options }: Call): boolean {
  if (endpoint.kind !== 'server' || endpoint.freshness !== undefined) return false;
  if (endpoint.standsIn === 'stale') return options.consistency === 'stale';
  return !endpoint.isLeaderOnly || endpoint.standsIn === 'no-leader';
}

import { routeProblem } from '@konsul/federation-router/core';
import { residencyOf } from '../features/residency.js';
import { isMalformed } from '../store/codec.js';
import { type Asked, isTrackedElsewhere, mayAnswerHere } from './answering-server.js';
import { type Authorizer, openAuthorizer } from './authorizer.js';
import type { Freshness } from './cache/cache-validator.js';
import { answerChanges, type Changes, type ChangesRequest } from './cache/changes-endpoint.js';
import { LocalValidator } from './cache/local-validator.js';
import { RemoteReads } from './cache/remote-reads.js';
import type { ReadWatch } from './cache/watched-read.js';
import { type Answer, Call, isKeepable, isRepeatable, type LongAnswerUse } from './call.js';
import { Crowd } from './crowd.js';
import { DefaultReads } from './default-reads.js';
import type { Endpoint, ReadEndpoint, ServerEndpoint, WriteEndpoint } from './endpoint.js';
import type { AnswerEnvelope, RequestEnvelope } from './envelope.js';
import { requestEnvelopeCodec } from './envelope-codec.js';
import { ExitRule, type Send } from './exit-rule.js';
import { Forwarder, type ForwarderOptions } from './forwarder.js';
import { listBoundsOf } from './lists/bounds.js';
import { ListCalls } from './lists/list-calls.js';
import { Job, timed } from './load/job.js';
import { Scheduler, type SchedulerOptions } from './load/scheduler.js';
import { LocalService } from './local-service.js';
import { firstPart, forgoRest } from './long-answer.js';
import { isForOtherServer, NOT_SERVING } from './not-serving.js';
import { OwnDatacenterCalls } from './own-datacenter-calls.js';
import { readIndex } from './read-index.js';
import { type Caller, type RelayRefusal, refuseRelay } from './relay-rule.js';
import {
  notDurable,
  RequestError,
  type RequestErrorCode,
  unknownEndpoint,
} from './request-error.js';
import type {
  ReadAnswer,
  ReadOptions,
  Requester,
  RequestOptions,
  ServeOptions,
} from './requester.js';
import type { ServerRole } from './server-role.js';
import { believedEnvelope, errorForTenant } from './tenant-calls/arriving-call.js';
import { TenantRoom } from './tenant-calls/tenant-room.js';
import { tenantCountOf } from './tenants.js';
import { Turns } from './turns.js';
import { WAITING_COUNT_MAX, WaitingRoom } from './waiting-room.js';
import { PART_WEIGHT_MAX } from './weight.js';

export interface RequestPathOptions
  extends Omit<ForwarderOptions, 'turns' | 'exitRefusal' | 'lists'> {
  /** Every endpoint that this release knows, by name. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  /** Only servers have a role. */
  readonly role?: ServerRole;
  readonly authorizer?: Authorizer;
  /** Answers for a datacenter that still runs Consul; undefined for any other. */
  readonly byLink?: (call: Call, datacenter: string) => Promise<Answer> | undefined;
  /** The scheduler that shares the event loop among all long-running work of the agent. */
  readonly turns?: Turns;
  /** Raised while the agent refuses work, or lets it wait long. */
  readonly overloaded?: SchedulerOptions['overloaded'];
  /**
   * Maximum weight (approximate size in bytes) of one part when a long list is sent in parts.
   * Default 64 KiB.
   */
  readonly partWeightMax?: number;
  /** Counts one request against this server's rate limit. Throws a RequestError to refuse it. */
  readonly limit?: (endpoint: Endpoint, tenant?: string) => void;
  /** Counts one request against the rate limit of a client agent. Returns false to refuse it. */
  readonly admit?: (endpoint: Endpoint) => boolean;
  /** Largest number of requests that may wait for a change at the same time. Default 131072. */
  readonly waitingCountMax?: number;
  /** The factor for the bounds of the caches. Default 1. */
  readonly cacheShare?: number | undefined;
  /** The caches of long lists grow with it. */
  readonly heapLimitBytes?: number | undefined;
}

/** The most bytes in the open requests of all tenants together. */
const TENANT_BYTES_MAX = 33_554_432;

/** The endpoints of the request path itself. */
const OWN_ENDPOINTS = new Map([answerChanges, readIndex].map((one) => [one.name, one as Endpoint]));

/**
 * The one path that every request takes.
 *
 * 1. On a client agent: to a server of its own datacenter, whichever datacenter the request is for.
 * 2. On a server, for another datacenter: to a server there, if necessary through other datacenters.
 *    Rights are not checked here, since the state of this datacenter does not matter. Only a
 *    request for the data of a region is kept from leaving it, and `exit-rule.ts` guards the token.
 * 3. A stale read, on a server whose state is within the read's limit of age: answered here.
 *    So are the requests that any server can answer, such as a ping.
 * 4. A default read: answered here once the state is as new as the leader's (`default-reads.ts`).
 * 5. Everything else: answered by the leader, which may be this server.
 * 6. A few questions about the servers themselves: answered here if there is no leader.
 *
 * A server that cannot serve leaves steps 3 to 5 to one that can, see `own-datacenter-calls.ts`.
 *
 * A caller that caches the answer to a read also gets its validator, an object that tells whether the
 * answer is still valid; see `cache/cache-validator.ts`.
 */
export class RequestPath implements Requester {
  /** Queues and counts the work of all calls. */
  readonly scheduler: Scheduler;
  readonly #options: RequestPathOptions;
  readonly #forwarder: Forwarder;
  readonly #local: LocalService | undefined;
  readonly #ownCalls: OwnDatacenterCalls | undefined;
  readonly #exit: ExitRule | undefined;
  readonly #waiting: WaitingRoom;
  readonly #tenants: TenantRoom;
  readonly #remoteReads: RemoteReads;

  constructor(options: RequestPathOptions) {
    this.#options = options;
    const { role, clock, rng, authorizer = openAuthorizer, tracer } = options;
    const { turns = new Turns(), partWeightMax = PART_WEIGHT_MAX } = options;
    const parts = { turns, partWeightMax };
    const exitRefusal = (call: Call, to: string): string | undefined =>
      (role && residencyOf(role.state, options.datacenter)?.exitRefusal(call, to)) ??
      this.#exit?.relayRefusal(call, to);
    const isOutside = (other: string): boolean =>
      (role && residencyOf(role.state, options.datacenter)?.isOutside(other)) === true;
    const { sharedBytes, heldBytes } = listBoundsOf(options);
    const lists = new ListCalls({ isOutside, metrics: options.metrics, ...parts }, heldBytes);
    this.#forwarder = new Forwarder({ ...options, turns, exitRefusal, lists });
    const answerHere = (call: Call): Promise<Answer> => (this.#local as LocalService).answer(call);
    const forwarder = this.#forwarder;
    const defaultReads =
      role?.log && new DefaultReads({ ...options, role, log: role.log, forwarder, answerHere });
    const isCurrent = async (): Promise<boolean> => (await defaultReads?.isCurrent()) ?? true;
    this.#exit =
      role && new ExitRule({ ...options, authorizer, state: () => role.state, isCurrent });
    this.scheduler = new Scheduler({ ...options, turns });
    this.#local =
      role === undefined
        ? undefined
        : new LocalService(
            role,
            { clock, rng, crowd: new Crowd(clock) },
            {
              authorizer,
              parts,
              tracer,
              cacheShare: options.cacheShare,
              listsBytesMax: sharedBytes,
              metrics: options.metrics,
              defaultWait: defaultReads?.wait,
              validatorOf: (call, watch) => this.#localValidator(role, call, watch),
            },
          );
    const local = this.#local;
    this.#ownCalls =
      role &&
      local &&
      new OwnDatacenterCalls({ role, local, forwarder, defaultReads, authorizer, clock });
    this.#waiting = new WaitingRoom(options.waitingCountMax);
    this.#tenants = new TenantRoom({
      // A quarter of the waiting room, which is half of the scheduler's queue.
      countMax: (options.waitingCountMax ?? WAITING_COUNT_MAX) / 4,
      bytesMax: TENANT_BYTES_MAX,
      tenantCount: () => (role === undefined ? 0 : tenantCountOf(role.state)),
    });
    const ask = this.#askForChanges.bind(this);
    this.#remoteReads = new RemoteReads({ ask, role, clock, rng });
  }

  async read<Request, Response>(
    endpoint: ReadEndpoint<Request, Response, unknown>,
    request: Request,
    options: ReadOptions = {},
  ): Promise<ReadAnswer<Response>> {
    const call = Call.ofRequest(endpoint as Endpoint, request, options);
    const answer = await (options.isAdmitted === true
      ? this.#sendAdmitted(call)
      : this.#route(call));
    const { index, lastContactMs, isLeaderKnown, consistency, isTrimmed, isByRegion } =
      answer.metadata;
    report(answer, options);
    const { inParts = false } = options;
    const { value, rest, sharedWeight } =
      inParts && answer.long !== undefined
        ? await firstPart(answer.long)
        : { value: await answer.value(), rest: undefined, sharedWeight: undefined };
    if (rest !== undefined) {
      await call.job?.admit()?.catch(async (error: unknown) => {
        await forgoRest({ rest });
        throw error;
      });
    }
    return {
      value: value as Response,
      ...(rest === undefined ? {} : { rest: rest as AsyncIterable<Response> }),
      ...(sharedWeight === undefined ? {} : { sharedWeight }),
      index,
      lastContactMs,
      isLeaderKnown,
      consistency: consistency === 'default' ? 'leader' : consistency,
      ...(isTrimmed === true ? { isTrimmed } : {}),
      ...(isByRegion === true ? { isByRegion } : {}),
    };
  }

  async write<Request, Response>(
    endpoint: WriteEndpoint<Request, Response>,
    request: Request,
    options: RequestOptions = {},
  ): Promise<Response> {
    // Some registrations name their datacenter in the body; it then overrides the datacenter in the
    // options.
    const datacenter = endpoint.datacenter?.(request) ?? options.datacenter ?? '';
    const call = Call.ofRequest(endpoint as Endpoint, request, { ...options, datacenter });
    const answer = await this.#route(call);
    report(answer, options);
    if (answer.metadata.isPending === true) options.onPending?.();
    if (answer.metadata.isDurable === true) options.onDurable?.();
    else if (options.isDurable === true)
      throw notDurable('a server of an older release ignored "durable"');
    if (answer.metadata.rolloutId !== undefined) options.onRollout?.(answer.metadata.rolloutId);
    return (await answer.value()) as Response;
  }

  async serve<Request, Response>(
    endpoint: ServerEndpoint<Request, Response>,
    request: Request,
    options: ServeOptions = {},
  ): Promise<Response> {
    const call = Call.ofRequest(endpoint as Endpoint, request, options);
    const answer = await this.#route(call);
    report(answer, options);
    if (answer.metadata.isPending === true) options.onPending?.();
    if (answer.metadata.isDurable === true) options.onDurable?.();
    if (endpoint.standsIn !== undefined) options.onFreshness?.(answer.metadata);
    return (await answer.value()) as Response;
  }

  /** Answers the request of another agent in one message. Rejects with a RequestError. */
  async answerEnvelope(bytes: Uint8Array, caller: Caller): Promise<AnswerEnvelope> {
    const { answer, call } = await this.#answerBytes(bytes, caller);
    const envelope = await timed(call, () => answer.envelope(call.longAnswerUse, caller.signal));
    call.job?.countBytes(bytes.length + envelope.body.length);
    return envelope;
  }

  /** Like {@link answerEnvelope}, for an answer of any length. */
  async answerLong(bytes: Uint8Array, caller: Caller): Promise<Answer> {
    const { answer, call } = await this.#answerBytes(bytes, caller, 'known-long');
    // An answer that another server is sending has been admitted there.
    if (call.job?.isJudged !== true) return answer;
    await call.job.admit();
    return answer.counted((count) => call.job?.countBytes(count));
  }

  async #answerBytes(
    bytes: Uint8Array,
    caller: Caller,
    wanted?: LongAnswerUse,
  ): Promise<{ readonly answer: Answer; readonly call: Call }> {
    const sent = requestEnvelopeCodec.decode(bytes);
    if (isMalformed(sent)) throw new RequestError('INVALID', `malformed request: ${sent.reason}`);
    const { datacenter, role } = this.#options;
    const envelope = believedEnvelope(sent, caller, { datacenter, state: role?.state });
    const problem = routeProblem(envelope.route ?? []);
    if (problem !== undefined) this.#refuse('invalid', 'INVALID', `the call came by ${problem}`);
    const endpoint = OWN_ENDPOINTS.get(sent.endpoint) ?? this.#options.endpoints.get(sent.endpoint);
    if (endpoint === undefined) throw unknownEndpoint(envelope.endpoint);
    this.#judgeRelay(envelope);
    const { signal } = caller;
    const longAnswerUse = wanted ?? (envelope.takesLong === true ? 'notice' : 'whole');
    const call = Call.ofEnvelope(endpoint, envelope, { signal, longAnswerUse });
    if (role !== undefined && isForOtherServer(call, role)) throw NOT_SERVING;
    if (envelope.tenant !== undefined)
      return { answer: await this.#routeForTenant(call, envelope.tenant, bytes.length), call };
    const traced = this.#options.tracer?.resume(envelope.traceparent, () => this.#route(call));
    return { answer: await (traced ?? this.#route(call)), call };
  }

  async #routeForTenant(call: Call, tenant: string, bytes: number): Promise<Answer> {
    const leave = this.#tenants.enter(tenant, bytes);
    try {
      return await this.#route(call);
    } catch (error) {
      throw errorForTenant(error, this.#options.datacenter);
    } finally {
      leave();
    }
  }

  /**
   * @throws RequestError if the call is for another datacenter and this datacenter must not relay
   * it.
   */
  #judgeRelay(envelope: RequestEnvelope): void {
    const { datacenter: own, relays } = this.#options;
    const mayRelay = (from: string, to: string): boolean => relays?.mayRelay(from, to) === true;
    const refusal = refuseRelay(own, envelope, mayRelay);
    if (refusal !== undefined) {
      this.#refuse(refusal.refusal, 'NO_PATH_TO_DATACENTER', refusal.reason);
    }
    const { datacenter, route = [] } = envelope;
    if (route.length > 0 && datacenter !== '' && datacenter !== own) relays?.noteCall('passed');
  }

  #refuse(refusal: RelayRefusal, code: RequestErrorCode, reason: string): never {
    this.#options.relays?.noteCall(refusal);
    throw new RequestError(code, reason);
  }

  #route(call: Call): Promise<Answer> {
    // Do not count the long poll for changes of cached answers against the rate limit. It waits on
    // behalf of requests that were already counted.
    const isSharedWatch = call.endpoint.name === answerChanges.name && call.options.minIndex > 0;
    if (!isSharedWatch) this.#admit(call);
    const answer = this.#sendAdmitted(call);
    // After a write, later stale reads must ask a server again. This includes a write that failed,
    // because it may still have been applied.
    return isRepeatable(call.endpoint) ? answer : answer.finally(this.#remoteReads.noteWrite);
  }

  /** Counts a request against this agent's rate limit. @throws RequestError RATE_LIMITED */
  #admit({ endpoint, options }: Asked): void {
    const { limit, admit, role } = this.#options;
    limit?.(endpoint, options.tenant);
    if (role === undefined && admit?.(endpoint) === false) {
      this.#options.metrics?.increment('client.rpc.exceeded');
      throw new RequestError('RATE_LIMITED', 'RPC rate limit exceeded');
    }
  }

  #sendAdmitted(call: Call): Promise<Answer> {
    call.job = new Job(this.scheduler, call.endpoint, call.options, call.signal);
    const { minIndex } = call.options;
    return minIndex === 0 ? this.#send(call) : this.#waiting.during(() => this.#send(call));
  }

  #send(call: Call): Promise<Answer> {
    const { datacenter } = call.options;
    const isElsewhere = datacenter !== '' && datacenter !== this.#options.datacenter;
    const { role, byLink } = this.#options;
    if (
      call.onValidator !== undefined &&
      !isElsewhere &&
      isKeepable(call) &&
      isTrackedElsewhere(call, role)
    ) {
      return this.#remoteReads.read(call, (tracked) => this.#send(tracked), this.#admitter(call));
    }
    if (this.#ownCalls === undefined || this.#exit === undefined)
      return this.#forwarder.toAnyServer(call);
    if (isElsewhere) {
      const send: Send = (sent, recheck) => this.#forwarder.toDatacenter(sent, datacenter, recheck);
      return byLink?.(call, datacenter) ?? this.#exit.send(call, send);
    }
    return this.#ownCalls.answer(call);
  }

  #localValidator(role: ServerRole, { endpoint, options }: Call, watch: ReadWatch): LocalValidator {
    const asked = { endpoint, options, request: undefined };
    const mayAnswer = (): boolean =>
      role.isPeerServing !== true && (role.isReadyLeader || mayAnswerHere(asked, role));
    const parts = { role, clock: this.#options.clock, isStale: options.consistency === 'stale' };
    return new LocalValidator(watch, { mayAnswer, admit: this.#admitter(asked), ...parts });
  }

  /**
   * Returns a function that counts the call against the rate limit. It captures only two fields of
   * the call, so that a cached answer does not keep the original request in memory.
   */
  #admitter({ endpoint, options }: Asked): () => void {
    const asked = { endpoint, options };
    return () => this.#admit(asked);
  }

  async #askForChanges(
    request: ChangesRequest,
    options: ReadOptions,
  ): Promise<Changes & Freshness> {
    const answer = await this.#sendAdmitted(
      Call.ofRequest(answerChanges as Endpoint, request, options),
    );
    const { lastContactMs, isLeaderKnown } = answer.metadata;
    return { ...((await answer.value()) as Changes), lastContactMs, isLeaderKnown };
  }
}

function report({ metadata }: Answer, { onRoute, onTrimmed }: RequestOptions): void {
  if (metadata.route !== undefined) onRoute?.(metadata.route);
  if (metadata.isTrimmed === true) onTrimmed?.(metadata.isByRegion === true);
}

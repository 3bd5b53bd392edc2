import type { Claim } from '@konsul/replicator/core';
import { drawId, type Version, type WriteOperation } from '@konsul/replicator/internal';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { hasReason, RequestError } from '../../../../request/request-error.js';
import { type CommandFailureCode, commandFailure } from '../../../../store/command-failure.js';
import { demand } from '../../../../store/message.js';
import type { GlobalEndpoint } from '../../../global-rule.js';
import { otherHome } from '../home.js';
import type { Durability, FederationWriteCall, GlobalWriteResult } from '../messages.js';
import { federationExecute } from '../requests/endpoint.js';
import { isMarked } from '../requests/execution-mark.js';
import { indexesOf, NO_VERSION, versionAt } from '../requests/indexes.js';
import { globalRequestCodec, outcomeCodec } from '../requests/messages.js';
import { targetsOf } from '../requests/plan.js';
import { isFederated, otherPrimary } from '../table.js';
import { CopyPlanner } from './copy-planner.js';
import type { Committed, GlobalCaller, GlobalRequests } from './global-requests.js';
import type { GlobalWriteOptions, GlobalWriter } from './global-writer.js';
import { ownWriteBlocker } from './own-write.js';
import type { PrimaryChecks } from './primary-checks.js';
import { ReadConfirmer } from './read-confirmer.js';
import { executeRequest, type RequestExecutorOptions } from './request-executor.js';
import type { Accept, WriteExchange } from './write-exchange.js';
import type { Writer } from './write-gate.js';

export interface RequestSenderOptions
  extends Pick<RequestExecutorOptions, 'holder' | 'gates' | 'propose'> {
  readonly context: Pick<AgentContext, 'config' | 'clock' | 'metrics' | 'rng'>;
  readonly writer: GlobalWriter;
  readonly exchange: WriteExchange;
  readonly checks: PrimaryChecks;
  readonly isLeading: () => boolean;
}

type Caller = GlobalCaller & Pick<GlobalWriteOptions, 'blockerOf'>;

/**
 * Has the primary execute requests about global data, and waits until this datacenter holds their
 * results. Runs on the leader of the caller's datacenter, which may be the primary.
 */
export class RequestSender implements GlobalRequests {
  readonly #options: RequestSenderOptions;
  readonly #fallback: CopyPlanner;
  readonly #execute: Accept;
  readonly #reads: ReadConfirmer;

  constructor(options: RequestSenderOptions) {
    const { config, clock } = options.context;
    const executor = { ...options, clock, datacenter: config.datacenter };
    this.#options = options;
    this.#fallback = new CopyPlanner(options.holder, clock);
    this.#reads = new ReadConfirmer(options.holder, options.writer, config.datacenter);
    this.#execute = (bytes, writer) => executeRequest(executor, bytes, writer);
  }

  takes({ global: rule }: GlobalEndpoint, request: unknown): boolean {
    const { state } = this.#options.holder;
    return isFederated(state) && (rule.isGlobal?.(request, state) ?? true);
  }

  async write<Request, Response>(
    endpoint: GlobalEndpoint<Request, Response>,
    asked: Request,
    caller: Caller,
  ): Promise<Committed<Response>> {
    const { holder, gates, writer, context } = this.#options;
    const { global: rule } = endpoint;
    const { token } = caller;
    const request = rule.withoutStagedCondition?.(asked, holder.state) ?? asked;
    const problem = rule.localProblem?.(request, holder.state);
    if (problem !== undefined) return { answer: problem, isHeld: true };
    if (rule.denialOf?.(request) === undefined) {
      const operations = targetsOf(rule.subjects(request, holder.state));
      for (const gate of gates) gate.beforeSend?.({ operations, token });
    }
    const durability = this.#options.checks.durabilityOf(caller, rule.mayRevoke?.(request));
    const sending = { ...caller, durability };
    const isForPrimary = rule.isPlannedOnCopy !== true;
    if (isForPrimary && isMarked(holder.state)) {
      try {
        return await this.#send(endpoint, request, sending);
      } catch (error) {
        // The primary lacks the mark, or has yet to decode it. A request whose answer was lost has
        // the reason `UNKNOWN_OUTCOME`, so the fallback never runs it again.
        if (!hasReason(error, 'UNSUPPORTED')) throw error;
        caller.checkAgain?.();
      }
    }
    if (isForPrimary) context.metrics.increment('global.requests.fallback');
    return await this.#fallback.run({
      rule,
      request,
      caller,
      write: (operations) => writer.write(operations, token, sending),
    });
  }

  confirmRead(isOfKeys?: boolean): Promise<void> {
    return this.#reads.confirm(isOfKeys);
  }

  writeLocked(
    commit: () => Promise<Committed>,
    caller: Pick<GlobalCaller, 'isDurable'>,
  ): Promise<Committed> {
    return this.#options.checks.aroundLock(commit, caller);
  }

  /** Executes a request on this server's own behalf; see {@link ownWriteBlocker}. */
  writeOwn<Request, Response>(
    endpoint: GlobalEndpoint<Request, Response>,
    request: Request,
  ): Promise<Committed<Response>> {
    const { context, isLeading } = this.#options;
    const { datacenter } = context.config;
    const blockerOf = ({ primary }: Claim): RequestError | undefined =>
      ownWriteBlocker({ datacenter, primary, isLeading: isLeading() });
    return this.write(endpoint, request, { token: '', blockerOf });
  }

  /**
   * Writes items for a caller, as this leader of the primary has decided. The write is tried once,
   * and never goes to another primary. With elections it is durable.
   */
  writeHere(operations: readonly WriteOperation[], writer: Writer): Promise<GlobalWriteResult> {
    const { checks, exchange, context } = this.#options;
    const write = { type: 'write', claim: undefined, id: undefined, operations } as const;
    const admit = () => exchange.admit(write, { id: drawId(context.rng), ...writer });
    return checks.around(admit, 'with-elections');
  }

  /** Runs the checks of {@link writeHere} on the present data, and writes nothing. */
  confirmHere(): Promise<GlobalWriteResult> {
    const read = async (): Promise<GlobalWriteResult> => ({ refusal: '', ...NO_VERSION });
    return this.#options.checks.around(read, 'with-elections');
  }

  /**
   * Like {@link writeOwn}, for the home, wherever the primary is. While that is elsewhere, the request
   * is planned here, since it may read data that only the home has.
   */
  async writeAsHome<Request, Response>(
    endpoint: GlobalEndpoint<Request, Response>,
    request: Request,
  ): Promise<Committed<Response>> {
    const { context, holder, writer, checks } = this.#options;
    const { datacenter } = context.config;
    const isAway = (): boolean => otherPrimary(holder.state, datacenter) !== undefined;
    try {
      if (!isAway()) return await this.writeOwn(endpoint, request);
    } catch (error) {
      // An election has ended the wait of a write that was certainly not executed.
      if (!isAway() || !hasReason(error, 'NOT_READY')) throw error;
    }
    const blockerOf = (): RequestError | undefined => {
      const home = otherHome(holder.state, datacenter);
      if (home === undefined) return undefined;
      return new RequestError(
        'NOT_READY',
        `"${home}" has become the home of the federation; try again`,
      );
    };
    const options = { blockerOf, isOwn: true, durability: checks.durabilityOf({}) };
    return await this.#fallback.run({
      rule: endpoint.global,
      request,
      caller: { token: '' },
      write: (operations) => writer.write(operations, '', options),
    });
  }

  /** Executes a request that another datacenter sent to this one, the primary. */
  take(call: FederationWriteCall, token: string): Promise<GlobalWriteResult> {
    return this.#options.exchange.take(call, token, this.#execute);
  }

  async #send<Request, Response>(
    endpoint: GlobalEndpoint<Request, Response>,
    request: Request,
    { token, blockerOf, durability }: Caller & { readonly durability: Durability },
  ): Promise<Committed<Response>> {
    const { holder, writer, exchange, context } = this.#options;
    const { global: rule, name } = endpoint;
    const before = holder.state;
    const versions: Version[] = [];
    rule.mapIndexes?.(request, (key, index) => {
      versions.push(versionAt(before, key, index));
      return index;
    });
    const sent = { endpoint: name, request: endpoint.request.encode(request), versions };
    const options = { token, durability, endpoint: federationExecute, accept: this.#execute };
    const { isHeld, isDurable, rolloutId, outcome } = await writer.deliver(
      (claim, id) =>
        exchange.carry(globalRequestCodec.encode({ ...sent, claim, id }), { ...options, claim }),
      { blockerOf, durability },
    );
    context.metrics.increment('global.requests.executed');
    if (outcome === undefined) {
      const text = 'the primary datacenter has executed the request, but its answer was lost';
      throw new RequestError('UNKNOWN_OUTCOME', text);
    }
    const { refusal, code, message, ...found } = demand(outcomeCodec.decode(outcome));
    if (refusal !== '') throw new RequestError('INVALID', refusal);
    if (code !== '') return { answer: commandFailure(code as CommandFailureCode, message), isHeld };
    const response = demand(endpoint.response.decode(found.response));
    const unused = found.versions.values();
    const answer = rule.mapRows?.(
      response,
      (key) => indexesOf([holder.state, before], key, unused.next().value ?? NO_VERSION),
      request,
    );
    return { answer: answer ?? response, isHeld, isDurable, rolloutId };
  }
}

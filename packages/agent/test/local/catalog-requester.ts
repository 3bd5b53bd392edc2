import type { HealthCheck, NodeService } from '../../src/features/data/catalog/model.js';
import { dumpNodes, type NodeDump } from '../../src/features/data/catalog/nodes.js';
import { servicesOfNode } from '../../src/features/data/catalog/services.js';
import {
  type CheckOutputs,
  healthCheckOutputs,
} from '../../src/features/data/health/check-outputs.js';
import { healthNodeReport, type NodeReport } from '../../src/features/data/health/node-report.js';
import { applyReport } from '../../src/features/data/health/server/health-server.js';
import { writeOutputs } from '../../src/features/data/health/server/write-outputs.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { ReadEndpoint, ServerEndpoint, WriteEndpoint } from '../../src/request/endpoint.js';
import { isList } from '../../src/request/long-answer.js';
import { RequestError } from '../../src/request/request-error.js';
import type {
  ReadAnswer,
  ReadOptions,
  Requester,
  RequestOptions,
} from '../../src/request/requester.js';
import type { CommandResult } from '../../src/store/command-failure.js';
import { allOf } from '../../src/store/filtered.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { ignoredWatches } from '../../src/store/watch-set.js';

/** A requester with its own catalogue. It records all requests, and tests can make it fail. */
export class CatalogRequester implements Requester {
  readonly holder: StateHolder = new StateHolder(stateSchema);
  readonly writes: { readonly request: unknown; readonly token: string }[] = [];
  readonly reads: { readonly name: string; readonly options: ReadOptions }[] = [];
  /** Returns the error that a call fails with, or undefined if the call succeeds. */
  failure: (name: string, request: unknown, token: string) => RequestError | undefined = () =>
    undefined;
  /** Writes wait for this promise before they are applied. */
  gate: Promise<void> = Promise.resolve();
  #index = 0;

  async read<Request, Response>(
    endpoint: ReadEndpoint<Request, Response, unknown>,
    request: Request,
    options: ReadOptions = {},
  ): Promise<ReadAnswer<Response>> {
    this.reads.push({ name: endpoint.name, options });
    await Promise.resolve();
    this.#failIfPlanned(endpoint.name, request, options.token);
    const { state } = this.holder;
    const { index, value } = endpoint.read(state, request, ignoredWatches);
    const freshness = { lastContactMs: 0, isLeaderKnown: true, consistency: 'stale' } as const;
    const whole = isList(value) ? allOf(value) : value;
    return { index, value: whole as Response, ...freshness };
  }

  async write<Request, Response>(
    endpoint: WriteEndpoint<Request, Response>,
    request: Request,
    options: RequestOptions = {},
  ): Promise<Response> {
    this.writes.push({ request, token: options.token ?? '' });
    await this.gate;
    this.#failIfPlanned(endpoint.name, request, options.token);
    return this.apply(endpoint, request);
  }

  async serve<Request, Response>(
    { name }: ServerEndpoint<Request, Response>,
    request: Request,
    options: RequestOptions = {},
  ): Promise<Response> {
    this.#failIfPlanned(name, request, options.token);
    if (name === 'Status.Leader') return '10.0.0.9:8300' as Response;
    if (name === healthCheckOutputs.name)
      return (await this.writeOutputs(request as CheckOutputs)) as Response;
    if (name !== healthNodeReport.name) throw new Error(`${name} is not served here`);
    return (await applyReport(
      { holder: this.holder, consensus: this },
      request as NodeReport,
    )) as Response;
  }

  /** Every token has all rights. */
  writeOutputs(request: CheckOutputs): Promise<readonly string[]> {
    const caller = { neighbour: undefined, permissionsOf: () => () => true };
    return writeOutputs({ holder: this.holder, consensus: this }, request, caller);
  }

  async propose(command: Uint8Array): Promise<CommandResult> {
    await this.gate;
    this.#index += 1;
    return this.holder.apply(command, this.#index);
  }

  /** Writes to the catalogue directly, as another client would. */
  apply<Request, Response>(endpoint: WriteEndpoint<Request, Response>, request: Request): Response {
    const command = endpoint.command(request, undefined, this.holder.state);
    if (!(command instanceof Uint8Array)) throw new RequestError('INTERNAL', command.message);
    this.#index += 1;
    const answer = endpoint.answer(this.holder.apply(command, this.#index));
    if (typeof answer === 'object' && answer !== null && 'code' in answer) {
      throw new RequestError('INTERNAL', answer.message);
    }
    return answer as Response;
  }

  /** The node with its services and checks, as the catalogue has them. */
  node(name: string): NodeDump | undefined {
    const dumps = allOf(dumpNodes(this.holder.state, ignoredWatches).value);
    return dumps.find(({ node }) => node.node === name);
  }

  services(node: string): readonly NodeService[] {
    return allOf(servicesOfNode(this.holder.state, node, ignoredWatches).value);
  }

  checks(node: string): readonly HealthCheck[] {
    return this.node(node)?.checks ?? [];
  }

  #failIfPlanned(name: string, request: unknown, token = ''): void {
    const failure = this.failure(name, request, token);
    if (failure !== undefined) throw failure;
  }
}

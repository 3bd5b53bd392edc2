import type { ResponseOf, RouteName } from '../api/routes.js';
import { ApiError } from '../errors.js';
import { Answer } from './answer.js';
import { buildRequest, isDurableWrite } from './build-request.js';
import type {
  AnswerOptions,
  CallOptions,
  OptionsArgument,
  UntypedOptions,
} from './call-options.js';
import { readCallOptions } from './option-names.js';
import type { Transport } from './transport.js';

/** The calls that are answered with JSON or with no body. */
export type JsonRouteName = {
  [Name in RouteName]: ResponseOf<Name> extends Uint8Array ? never : Name;
}[RouteName];

/** Typed calls of the HTTP API. No call is repeated, because a failed write may have happened. */
export class ApiClient {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /**
   * Sends a call, and resolves with its JSON.
   *
   * @example `await konsul.call('GET /v1/health/service/*name', { params: { name: 'web' } })`
   * @throws ApiError if there is no answer, or its status is not 200.
   */
  async call<Name extends JsonRouteName>(
    name: Name,
    ...[options]: OptionsArgument<CallOptions<Name>>
  ): Promise<ResponseOf<Name>> {
    return (await this.send<ResponseOf<Name>>(name, readCallOptions(name, options))).json();
  }

  /** Like {@link call}, but resolves with undefined if the agent answers 404. */
  async find<Name extends JsonRouteName>(
    name: Name,
    ...[options]: OptionsArgument<CallOptions<Name>>
  ): Promise<ResponseOf<Name> | undefined> {
    const call = { ...readCallOptions(name, options), accepts: [404] };
    const answer = await this.send<ResponseOf<Name>>(name, call);
    return answer.status === 404 ? undefined : answer.json();
  }

  /**
   * Sends a call, and resolves with the whole answer: status, headers, index and bytes.
   *
   * @throws ApiError if there is no answer, or its status is neither 200 nor in `accepts`.
   */
  async request<Name extends RouteName>(
    name: Name,
    ...[options]: OptionsArgument<CallOptions<Name> & AnswerOptions>
  ): Promise<Answer<ResponseOf<Name>>> {
    return await this.send(name, readCallOptions(name, options));
  }

  /** Every call goes through this method, so a subclass can watch all of them here. */
  protected async send<Body>(name: string, options: UntypedOptions): Promise<Answer<Body>> {
    options.signal?.throwIfAborted();
    const answer = new Answer<Body>(await this.#transport(buildRequest(name, options)));
    // Only a transaction that has written nothing tells how fresh its data is.
    const hasOnlyRead = name === 'PUT /v1/txn' && Boolean(answer.header('X-Consul-Knownleader'));
    // Consul ignores the parameter.
    if (
      answer.status === 200 &&
      isDurableWrite(name, options) &&
      !hasOnlyRead &&
      answer.header('X-Konsul-Durable') !== 'true'
    ) {
      throw new ApiError(
        'NOT_DURABLE',
        'the write has taken effect, but the agent does not confirm that it is durable',
      );
    }
    if (answer.status === 200 || options.accepts?.includes(answer.status) === true) return answer;
    throw answer.toError();
  }
}

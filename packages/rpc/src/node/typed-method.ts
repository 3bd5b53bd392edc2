import {
  checkOptions,
  describeIssues,
  type OptionRules,
  option,
  type StandardSchema,
} from '@konsul/runtime/internal';
import { isRpcError, RpcError, refuseOption } from '../errors.js';
import { type BodyCodec, bytesOf } from './body.js';
import type { CallContext, RpcHandler } from './call-context.js';
import { methodError } from './call-failure.js';
import { checkedJson, PLAIN_JSON } from './json-codecs.js';

/** The format of a request or an answer: a codec, or a schema for a value that travels as JSON. */
export type BodyFormat = StandardSchema<unknown> | BodyCodec<unknown>;

/** The type that the sender of a body passes: for a schema, that of its input. */
export type SentBody<Format> = Format extends {
  readonly '~standard': { readonly types?: infer Types };
}
  ? NonNullable<Types> extends { readonly input: infer Input }
    ? Input
    : ReceivedBody<Format>
  : ReceivedBody<Format>;

/** The type that the receiver of a body gets: for a schema, that of its output. */
export type ReceivedBody<Format> =
  Format extends StandardSchema<infer Value>
    ? Value
    : Format extends { decode(bytes: Uint8Array): infer Value }
      ? Value
      : unknown;

/** The options of {@link defineMethod}. */
export interface MethodOptions<RequestFormat, ResponseFormat> {
  /** The name on the wire. */
  readonly name: string;
  /** The server checks each request against it. Default: any JSON, or `undefined`. */
  readonly request?: RequestFormat;
  /** The caller checks each answer against it. Default: any JSON, or `undefined`. */
  readonly response?: ResponseFormat;
  /** Whether a call may run twice without harm. The router then repeats it elsewhere. Default false. */
  readonly isRepeatable?: boolean;
  /**
   * JSON empties a `Map`, a `Set` and a promise. By default a request with one fails, and such a part of an
   * answer throws when the caller uses it. With `'json'`, they arrive as `{}`. In `@konsul/cluster`, the
   * cluster's own option counts instead.
   */
  readonly codec?: 'json';
}

/** The caller's side of a typed method. Pass it to `pool.call` or `router.call` in place of a name. */
export interface TypedMethod<Request, Answer> {
  readonly name: string;
  readonly isRepeatable: boolean;
  /** @throws RpcError `INVALID_BODY`. */
  readonly encodeRequest: (request: Request) => Uint8Array;
  /** Rejects with RpcError `INVALID_BODY`; the call has run. */
  readonly decodeAnswer: (bytes: Uint8Array) => Promise<Answer>;
  /**
   * The same method with another codec in place of JSON. Its schemas, and codecs of its own, stay. The
   * server gives that codec to the handler as `codec` of the call's context.
   */
  withCodec?(codec: BodyCodec<unknown>): TypedMethod<Request, Answer>;
}

/** Both sides of a typed method. */
export interface DefinedMethod<RequestFormat, ResponseFormat>
  extends TypedMethod<SentBody<RequestFormat>, ReceivedBody<ResponseFormat>> {
  /**
   * Makes an entry for the `methods` of a server. A request that does not fit never reaches the
   * handler; its caller gets the remote code `INVALID_BODY`.
   */
  handle(
    handler: (
      request: ReceivedBody<RequestFormat>,
      call: CallContext,
    ) => SentBody<ResponseFormat> | PromiseLike<SentBody<ResponseFormat>>,
  ): readonly [name: string, handler: RpcHandler];
}

const ISSUE_COUNT_MAX = 10;
const CODEC_RULE = option.methods<BodyCodec<unknown>>('encode', 'decode');
const FORMAT_RULE = option.rule(
  'a Standard Schema, or a codec with encode and decode',
  (value) => isSchema(value) || CODEC_RULE(value, '') === undefined,
);
const RULES: OptionRules<MethodOptions<unknown, unknown>> = {
  required: { name: option.text },
  optional: {
    request: FORMAT_RULE,
    response: FORMAT_RULE,
    isRepeatable: option.flag,
    codec: option.oneOf('json'),
  },
};

/**
 * Describes a method once, for its servers and its callers.
 *
 * @example
 * ```ts
 * const deploy = defineMethod({ name: 'deploy', request: z.string(), response: z.boolean() });
 * const server = createRpcServer({ methods: [deploy.handle((version) => version !== '')] });
 * const isDone = await pool.call(peer, deploy, 'v1.2');
 * ```
 * @throws RpcError `INVALID_CONFIG`.
 */
export function defineMethod<
  RequestFormat extends BodyFormat | undefined = undefined,
  ResponseFormat extends BodyFormat | undefined = undefined,
>(
  options: MethodOptions<RequestFormat, ResponseFormat>,
): DefinedMethod<RequestFormat, ResponseFormat> {
  checkOptions<MethodOptions<unknown, unknown>>(options, RULES, refuseOption);
  const { name, request, response, isRepeatable = false } = options;
  const [ofRequest, ofAnswer] = [`the request of ${name}`, `the answer of ${name}`];
  const json = options.codec === 'json' ? PLAIN_JSON : checkedJson(ofAnswer);
  const callerOf = (
    codec: BodyCodec<unknown>,
  ): TypedMethod<SentBody<RequestFormat>, ReceivedBody<ResponseFormat>> => ({
    name,
    isRepeatable,
    encodeRequest: (value) => encode(request, codec, value, ofRequest),
    decodeAnswer: (bytes) =>
      decode<ReceivedBody<ResponseFormat>>(response, codec, bytes).catch((cause: unknown) => {
        const problem = `${ofAnswer} is invalid: ${reasonOf(cause)}`;
        throw new RpcError('INVALID_BODY', problem, { mayHaveRun: true, cause });
      }),
  });
  const caller = callerOf(json.caller);
  return {
    ...caller,
    withCodec(codec) {
      // A program may have copied the method, and replaced one of these functions.
      const pick = <Key extends 'encodeRequest' | 'decodeAnswer'>(
        key: Key,
      ): (typeof caller)[Key] => (this[key] === caller[key] ? callerOf(codec)[key] : this[key]);
      return { ...this, encodeRequest: pick('encodeRequest'), decodeAnswer: pick('decodeAnswer') };
    },
    handle(handler) {
      const problem = option.callback(handler, `the handler of ${name}`);
      if (problem !== undefined) refuseOption(problem);
      const refuse = (cause: unknown): never => {
        const message = `${ofRequest} is invalid: ${reasonOf(cause)}`;
        throw methodError('INVALID_BODY', message, { isNotRun: true });
      };
      const serve: RpcHandler = async (call, body) => {
        // A program's test may call the handler without a context.
        const codec = call?.codec ?? json.handler;
        const value = await decode<ReceivedBody<RequestFormat>>(request, codec, body).catch(refuse);
        return encode(response, codec, await handler(value, call), ofAnswer);
      };
      return [name, serve];
    },
  };
}

/**
 * The name and the bytes of a call, for packages that call through a pool.
 *
 * @throws RpcError `INVALID_CONFIG` for a wrong method, and `INVALID_BODY`.
 */
export function toRequest(
  method: string | TypedMethod<never, unknown>,
  value: unknown,
): { readonly name: string; readonly body: Uint8Array } {
  if (typeof method === 'string') return { name: method, body: bytesOf(value, 'the body') };
  if (typeof method?.encodeRequest !== 'function') {
    refuseOption(
      `the method must be a name or come from defineMethod, not of type ${typeof method}`,
    );
  }
  return { name: method.name, body: method.encodeRequest(value as never) };
}

/** Checked before a codec, because the schemas of zod have `encode` and `decode` too. */
function isSchema(format: unknown): format is StandardSchema<unknown> {
  return '~standard' in Object(format);
}

function encode(
  format: BodyFormat | undefined,
  json: BodyCodec<unknown>,
  value: unknown,
  subject: string,
): Uint8Array {
  try {
    const codec = format === undefined || isSchema(format) ? json : format;
    return bytesOf(codec.encode(value), 'the result of encode');
  } catch (cause) {
    throw new RpcError('INVALID_BODY', `${subject} cannot be encoded: ${reasonOf(cause)}`, {
      cause,
    });
  }
}

async function decode<Value>(
  format: BodyFormat | undefined,
  json: BodyCodec<unknown>,
  bytes: Uint8Array,
): Promise<Value> {
  if (format !== undefined && !isSchema(format)) return format.decode(bytes) as Value;
  const value = json.decode(bytes);
  if (format === undefined) return value as Value;
  const result = await format['~standard'].validate(value);
  if (result.issues === undefined) return result.value as Value;
  // A long list can have an issue for each item, and the message must fit into a frame.
  throw new Error(describeIssues(result.issues.slice(0, ISSUE_COUNT_MAX)));
}

function reasonOf(error: unknown): string {
  if (isRpcError(error)) return error.detail;
  return error instanceof Error ? error.message : String(error);
}

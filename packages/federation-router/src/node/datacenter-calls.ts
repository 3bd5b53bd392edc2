import {
  type Body,
  callMetadata,
  callTimeoutMs,
  type TypedMethod,
  toRequest,
} from '@konsul/rpc/internal';
import {
  Cancellation,
  type Logger,
  normalizeOptions,
  type OptionNames,
  type OptionReport,
  type OptionRule,
  option,
  warnOnce,
} from '@konsul/runtime/internal';
import { refuseOption } from '../errors.js';
import {
  type CallLimits,
  type CallParts,
  callOverPool,
  type DatacenterCallOptions,
  type PooledCall,
} from './pooled-calls.js';

/** The outcome of a call in one datacenter, in the shape of `Promise.allSettled`. */
export type DatacenterResult<Answer> = PromiseSettledResult<Answer> & {
  readonly datacenter: string;
};

/** The options of `router.callAll`. */
export interface CallAllOptions<Answer> extends DatacenterCallOptions {
  /** The time limit in each datacenter, in milliseconds; 0 for none. Default 10 s. */
  readonly timeoutMs?: number;
  /**
   * The datacenters to call. Default: our own and all that the router knows, nearest first; a
   * federated server also asks its hubs for theirs. Name them to get a result for one whose servers have all left, too.
   */
  readonly datacenters?: readonly string[];
  /** Gets each result as soon as it is there, so that a hanging datacenter delays no other. */
  readonly onResult?: (result: DatacenterResult<Answer>) => unknown;
}

/** Calls to datacenters. They need the router's option `pool`. */
export interface DatacenterCalls {
  /** Calls a method of `defineMethod` in a datacenter, like a method that is given by its name. */
  call<Request, Answer>(
    datacenter: string,
    method: TypedMethod<Request, Answer>,
    request: NoInfer<Request>,
    options?: DatacenterCallOptions,
  ): Promise<Answer>;
  /**
   * Calls a method of a server in the datacenter, and waits for the answer. If the server does not
   * receive the call, or reports that it has not started it, another server is tried, up to three
   * in total. If a server may have started the call, another one is only tried if the call is
   * repeatable.
   *
   * Rejects with RouterError if no server can be called, and with RpcError if the call fails.
   */
  call(
    datacenter: string,
    method: string,
    body: Body,
    options?: DatacenterCallOptions,
  ): Promise<Uint8Array>;
  /**
   * Calls a method in all datacenters at once. Resolves with a result for each, when the last one has
   * answered, failed or run out of time. Rejects only for wrong arguments, before anything is sent.
   */
  callAll<Request, Answer>(
    method: TypedMethod<Request, Answer>,
    request: NoInfer<Request>,
    options?: CallAllOptions<Answer>,
  ): Promise<DatacenterResult<Answer>[]>;
  callAll(
    method: string,
    body: Body,
    options?: CallAllOptions<Uint8Array>,
  ): Promise<DatacenterResult<Uint8Array>[]>;
}

type AnyMethod = string | TypedMethod<never, unknown>;

const ALL_TIMEOUT_MS = 10_000;
const REPORT: OptionReport = { fail: refuseOption, warn: warnOnce };
const KNOWN = [
  'timeoutMs',
  'signal',
  'cancellation',
  'isRepeatable',
  'metadata',
  'isExtendedByProgress',
  'onProgress',
  'isUnordered',
];
const ALIASES = {
  timeout: 'timeoutMs',
  abortSignal: 'signal',
  repeatable: 'isRepeatable',
  idempotent: 'isRepeatable',
};
const AS_TIMEOUT = 'give a duration as timeoutMs';
const REFUSED = { deadline: AS_TIMEOUT, deadlineMs: AS_TIMEOUT };
const CALL: OptionNames = {
  call: 'router.call',
  known: [...KNOWN, 'datacenter'],
  aliases: { ...ALIASES, dc: 'datacenter' },
  refused: { ...REFUSED, datacenters: 'use callAll' },
};
const AS_LIST = 'give a list as datacenters';
const CALL_ALL: OptionNames = {
  call: 'router.callAll',
  known: [...KNOWN, 'datacenters', 'onResult'],
  aliases: { ...ALIASES, dcs: 'datacenters' },
  refused: { ...REFUSED, datacenter: AS_LIST, dc: AS_LIST },
  // A misspelled list would send the call to every datacenter.
  unknown: 'refuse-similar',
};

interface DatacenterCallParts extends CallParts {
  /** The datacenters that `callAll` calls by default. */
  readonly datacenters: () => readonly string[];
  /** Each promise gives further datacenters for `callAll`, and never rejects. */
  readonly askHubs?: (limits: CallLimits) => readonly Promise<readonly string[]>[];
  /** Default: straight to a server of the datacenter. */
  readonly send?: (call: PooledCall) => Promise<Uint8Array>;
  readonly logger: Logger;
}

export function datacenterCalls(parts: DatacenterCallParts): DatacenterCalls {
  async function call(
    datacenter: string,
    method: AnyMethod,
    value: unknown,
    given?: DatacenterCallOptions & { readonly datacenter?: string },
  ): Promise<unknown> {
    const options = normalizeOptions(given, CALL, REPORT);
    check('the datacenter', datacenter, (name, key) =>
      typeof name === 'string' ? undefined : option.text(name, key),
    );
    if ((options.datacenter ?? datacenter) !== datacenter) {
      refuseOption(`the option datacenter contradicts the first argument, "${datacenter}"`);
    }
    return await prepare(parts, method, value, options)(datacenter);
  }

  async function callAll(
    method: AnyMethod,
    value: unknown,
    given?: CallAllOptions<unknown>,
  ): Promise<DatacenterResult<unknown>[]> {
    const options = normalizeOptions(given, CALL_ALL, REPORT);
    const { datacenters = parts.datacenters(), onResult = () => undefined } = options;
    const { signal = options.cancellation } = options;
    check('datacenters', datacenters, option.texts);
    check('onResult', onResult, option.callback);
    const { timeoutMs = ALL_TIMEOUT_MS } = options;
    const send = prepare(parts, method, value, { ...options, timeoutMs });
    // One listener serves all calls, since Node warns of a signal with more than ten.
    const cancellation = new Cancellation();
    const cancel = (): void => cancellation.abort();
    if (signal?.aborted === true) cancel();
    signal?.addEventListener('abort', cancel, { once: true });
    const report = async (result: DatacenterResult<unknown>): Promise<unknown> => onResult(result);
    const endMs = parts.clock.nowMs() + timeoutMs;
    const settle = async (datacenter: string): Promise<DatacenterResult<unknown>> => {
      const deadlineMs = timeoutMs && Math.max(1, Math.round(endMs - parts.clock.nowMs()));
      const [settled] = await Promise.allSettled([
        send(datacenter, { deadlineMs, signal: cancellation }),
      ]);
      const result = { datacenter, ...settled };
      report(result).catch((error: unknown) => parts.logger.error('onResult threw', { error }));
      return result;
    };
    const results = new Map<string, Promise<DatacenterResult<unknown>>>();
    const callEach = (names: readonly string[]): void => {
      for (const name of names) if (!results.has(name)) results.set(name, settle(name));
    };
    callEach(datacenters);
    if (options.datacenters === undefined) {
      const answers = parts.askHubs?.({ deadlineMs: timeoutMs, signal: cancellation }) ?? [];
      // Adverts may have come meanwhile, also from a hub that cannot answer.
      await Promise.all(
        answers.map(async (names) => callEach([...(await names), ...parts.datacenters()])),
      );
    }
    return await Promise.all(results.values()).finally(() =>
      signal?.removeEventListener('abort', cancel),
    );
  }

  return { call, callAll } as DatacenterCalls;
}

/** Checks and encodes a call once. @returns a function that sends it to a datacenter. */
function prepare(
  parts: DatacenterCallParts,
  method: AnyMethod,
  value: unknown,
  options: DatacenterCallOptions,
) {
  const { pool } = parts;
  if (pool === undefined) refuseOption('pool must be given to make calls; it is undefined');
  const { name, body } = toRequest(method, value);
  const isTyped = typeof method !== 'string';
  const { isRepeatable = isTyped && method.isRepeatable } = options;
  const metadata = callMetadata(options, refuseOption);
  const usual = {
    deadlineMs: callTimeoutMs(options, refuseOption),
    signal: options.signal ?? options.cancellation,
  };
  return async (
    datacenter: string,
    { deadlineMs, signal }: CallLimits = usual,
  ): Promise<unknown> => {
    const sent = {
      datacenter,
      method: name,
      body,
      metadata,
      isRepeatable,
      deadlineMs,
      signal,
      transfer: options,
    };
    const answer = await (parts.send?.(sent) ??
      callOverPool({ router: parts.router, pool, peerOf: parts.peerOf, clock: parts.clock }, sent));
    return isTyped ? await method.decodeAnswer(answer) : answer;
  };
}

function check(name: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, name);
  if (problem !== undefined) refuseOption(problem);
}

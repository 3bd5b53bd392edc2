import type { ApiRoutes, ResponseOf, RouteName } from '../api/routes.js';
import type { Answer } from '../calls/answer.js';
import type { JsonRouteName } from '../calls/api-client.js';
import { type Attempt, blockingQuery } from '../calls/blocking-query.js';
import type { UntypedOptions } from '../calls/call-options.js';
import { readWatchOptions } from '../calls/option-names.js';
import { linkedController } from '../calls/timers.js';
import type { Context } from './context.js';
import { RetryPolicy } from './retry.js';

/** The reads that support blocking queries. */
export type WatchableRouteName = {
  [Name in JsonRouteName]: ApiRoutes[Name] extends { readonly query: infer Query }
    ? 'wait' extends keyof Query
      ? Name
      : never
    : never;
}[JsonRouteName];

/** Options that watches have besides those of their call. */
export interface WatchOptions {
  /** Ends the iteration, without an error. */
  readonly signal?: AbortSignal | undefined;
  /** The shortest time between two reads, for data that changes all the time. Default 0. */
  readonly intervalMs?: number | undefined;
  /** Called for each failed read that is repeated. The last value may be outdated meanwhile. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

type UntypedRequest<Body> = (name: string, options: UntypedOptions) => Promise<Answer<Body>>;

/** The outcomes of the reads of a route, until the signal is aborted. A 404 counts as an answer. */
export function readAttempts<Name extends RouteName>(
  { api, clock, rng }: Context,
  name: Name,
  {
    intervalMs = 0,
    onError: _,
    timeoutMs,
    ...options
  }: UntypedOptions & WatchOptions & { readonly signal: AbortSignal },
): AsyncGenerator<Attempt<Answer<ResponseOf<Name>>>, void> {
  // The public functions have checked the options against the route's type.
  const request = api.request.bind(api) as UntypedRequest<ResponseOf<Name>>;
  const answerLimit = timeoutMs && Number.isFinite(timeoutMs) ? { answerMsMax: timeoutMs } : {};
  return blockingQuery(
    (blocking, signal) => {
      const query = { ...options.query, ...blocking };
      // The loop has its own time limit, which allows for the wait.
      const limits = { signal, timeoutMs: 0, isBackground: true, isWatch: true };
      return request(name, { ...options, query, accepts: [404], ...limits });
    },
    { signal: options.signal, clock, rng, intervalMs, ...answerLimit },
  );
}

/** Yields the body of a route, and again whenever it has changed; undefined while the agent answers 404. */
export async function* watchRoute<Name extends WatchableRouteName>(
  context: Context,
  name: Name,
  given: UntypedOptions & WatchOptions,
): AsyncGenerator<ResponseOf<Name> | undefined, void> {
  const options = readWatchOptions(name, given);
  const ending = linkedController(options.signal, context.closing);
  const attempts = readAttempts(context, name, { ...options, signal: ending.signal });
  const policy = new RetryPolicy(context);
  let last: Answer<ResponseOf<Name>> | undefined;
  try {
    for (;;) {
      const { value: attempt } = await context.keepAlive(attempts.next());
      if (attempt === undefined) return;
      if (attempt.type === 'error') {
        const { error, failureCount } = attempt;
        policy.onFailure(error);
        const level = failureCount === 1 ? 'warn' : 'debug';
        context.logger[level]('a watch may be outdated', { route: name, error });
        options.onError?.(error);
        continue;
      }
      policy.onSuccess();
      const { answer } = attempt;
      // An index also moves for changes of other data.
      if (last?.status === answer.status && Buffer.compare(last.body, answer.body) === 0) continue;
      last = answer;
      yield answer.status === 404 ? undefined : answer.json();
    }
  } finally {
    ending.abort();
  }
}

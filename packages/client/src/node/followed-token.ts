import { sleep, systemClock } from '@konsul/runtime/internal';
import { Answer } from '../calls/answer.js';
import { linkedController, sleepUntil, type Timers } from '../calls/timers.js';
import type { HttpRequest, HttpResponse, Transport } from '../calls/transport.js';
import { ApiError } from '../errors.js';
import type { ConnectionOptions } from './connection-settings.js';
import { keepProcessAlive } from './keep-alive.js';

/** Tells about the token of a connection, without its secret. */
export interface TokenState {
  /** Whether the token comes from a function or a file. */
  readonly canChange: boolean;
  /** Rises whenever a call finds another token than the call before. */
  readonly version: number;
}

/** Calls wait this long for the successor of a token that the agent does not know. */
const SUCCESSOR_MS_MAX = 3000;
const LOOK_MS = 200;

type Limits = Pick<HttpRequest, 'signal' | 'timeoutMs'>;

/**
 * Adds the current token to requests. A request that is refused has had no effect, so it is sent once
 * more if there is another token by then. That carries blocking queries over a change of the token.
 */
export class FollowedToken implements TokenState {
  readonly canChange: boolean;
  version = 0;
  readonly #source: ConnectionOptions['token'];
  readonly #transport: Transport;
  readonly #clock: Timers;
  #last: string | undefined;
  /** Calls share one search, so that a token which stays unknown delays them only once. */
  #search: { readonly unknown: string; readonly ended: Promise<void> } | undefined;

  constructor(source: ConnectionOptions['token'], transport: Transport, clock: Timers) {
    this.canChange = typeof source === 'function';
    this.#source = source;
    this.#transport = transport;
    this.#clock = clock;
  }

  readonly send: Transport = async (request) => {
    const source = request.token ?? this.#source;
    if (source === undefined) return await this.#transport(request);
    if (request.token !== undefined || typeof source !== 'function')
      return await this.#transport({ ...request, token: textOf(source) });

    const token = await this.#ask(source, request);
    const response = await this.#transport({ ...request, token });
    if (response.status !== 403) return response;
    const askAgain = (): Promise<string> => this.#ask(source, request).catch(() => token);
    let next = await askAgain();
    if (next === token && isUnknownToken(response)) {
      const waiting = this.#within(request, this.#searchSuccessor(source, token));
      const needsTimer = !request.isBackground && this.#clock === systemClock;
      await (needsTimer ? keepProcessAlive(waiting) : waiting);
      next = await askAgain();
    }
    request.signal?.throwIfAborted();
    return next === token ? response : await this.#transport({ ...request, token: next });
  };

  /** Resolves when the source gives another token, or the time for that is up. */
  #searchSuccessor(source: () => unknown, unknown: string): Promise<void> {
    const clock = this.#clock;
    const search = async (endsAtMs: number): Promise<void> => {
      while (clock.nowMs() < endsAtMs) {
        await sleep(clock, LOOK_MS);
        const limits = { signal: undefined, timeoutMs: SUCCESSOR_MS_MAX };
        if ((await this.#ask(source, limits).catch(() => unknown)) !== unknown) return;
      }
    };
    if (this.#search?.unknown !== unknown)
      this.#search = { unknown, ended: search(clock.nowMs() + SUCCESSOR_MS_MAX) };
    return this.#search.ended;
  }

  /** The caller's function may ask a remote store, so it may fail or hang like the agent. */
  async #ask(source: () => unknown, limits: Limits): Promise<string> {
    const ask = async (): Promise<{ readonly given: unknown }> => ({ given: await source() });
    const failure = (words: string, cause?: unknown): never => {
      limits.signal?.throwIfAborted();
      throw new ApiError('UNREACHABLE', `the token function has failed: ${words}`, {
        cause: cause ?? new Error(words),
      });
    };
    const answer = await this.#within(limits, ask()).catch((cause: unknown) =>
      failure(cause instanceof Error ? cause.message : String(cause), cause),
    );
    const token = textOf((answer ?? failure(`no token within ${limits.timeoutMs} ms`)).given);
    if (this.#last !== undefined && token !== this.#last) this.version += 1;
    this.#last = token;
    return token;
  }

  /** @returns undefined if the signal or the time limit comes first. */
  async #within<Result>(limits: Limits, work: Promise<Result>): Promise<Result | undefined> {
    const waiting = linkedController(limits.signal);
    const { signal } = waiting;
    const limit =
      limits.timeoutMs === undefined && !signal.aborted
        ? new Promise((resolve) => signal.addEventListener('abort', resolve))
        : sleepUntil(this.#clock, this.#clock.nowMs() + (limits.timeoutMs ?? 0), signal);
    try {
      return await Promise.race([work, limit.then(() => undefined)]);
    } finally {
      waiting.abort(null);
    }
  }
}

function textOf(token: unknown): string {
  if (typeof token === 'string') return token.trim();
  throw new ApiError('INVALID_ARGUMENT', `the token must be a string; it is ${typeof token}`);
}

function isUnknownToken(response: HttpResponse): boolean {
  return new Answer(response).toError().code === 'UNKNOWN_TOKEN';
}

import { option } from '@konsul/runtime/internal';
import type { KvPair } from '../api/kv.js';
import type { Answer } from '../calls/answer.js';
import type { Attempt } from '../calls/blocking-query.js';
import type { UntypedOptions } from '../calls/call-options.js';
import { linkedController } from '../calls/timers.js';
import { type Context, checkArgument } from './context.js';
import { RetryPolicy } from './retry.js';
import { type StandardSchema, validateValue } from './standard-schema.js';
import { readAttempts, type WatchOptions } from './watch.js';

type KeyRead = UntypedOptions & WatchOptions & { readonly params: { readonly key: string } };
type KeyAttempt = Attempt<Answer<readonly KvPair[]>>;

const schemaRule = option.rule(
  'a Standard Schema, such as one of zod or valibot',
  (value) => typeof Reflect.get(Object(value), '~standard')?.validate === 'function',
);

/** The value of a key, checked by a schema and kept current. It does not keep the process running. */
export class LiveValue<Value> implements AsyncIterable<Value>, AsyncDisposable {
  readonly #context: Context;
  readonly #schema: StandardSchema<Value>;
  readonly #read: KeyRead;
  readonly #ending: AbortController;
  /** A new object for each change. Undefined only before `start` has resolved. */
  #current: { readonly value: Value; readonly source: string | undefined } | undefined;
  #error: Error | undefined;
  readonly #waiting = new Set<() => void>();

  private constructor(context: Context, schema: StandardSchema<Value>, read: KeyRead) {
    this.#context = context;
    this.#schema = schema;
    this.#read = read;
    this.#ending = linkedController(read.signal, context.closing);
    this.#ending.signal.addEventListener('abort', () => this.#wake());
  }

  /** Call `kv.live` instead. */
  static async start<Value>(
    context: Context,
    schema: StandardSchema<Value>,
    read: KeyRead,
  ): Promise<LiveValue<Value>> {
    checkArgument('schema', schema, schemaRule);
    const live = new LiveValue(context, schema, read);
    const { signal } = live.#ending;
    const attempts = readAttempts(context, 'GET /v1/kv/*key', { ...read, signal });
    const policy = new RetryPolicy(context);
    try {
      while (live.#current === undefined) {
        const { value: attempt } = await attempts.next();
        if (attempt === undefined) throw signal.reason;
        await live.#take(attempt).catch((error: unknown) => policy.onFailure(error));
      }
    } catch (error) {
      live.close();
      throw error;
    }
    void live.#follow(attempts);
    return live;
  }

  /** The last value that fitted the schema. */
  get value(): Value {
    return this.#current?.value as Value;
  }

  /** Why `value` may be outdated: the last read has failed, or the key does not fit the schema. */
  get error(): Error | undefined {
    return this.#error;
  }

  /** Yields the current value and then each new one, until `close`. A slow loop skips to the newest. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Value, void> {
    let seen: unknown;
    while (!this.#ending.signal.aborted) {
      if (seen === this.#current) {
        await this.#context.keepAlive(new Promise<void>((wake) => this.#waiting.add(wake)));
      } else {
        seen = this.#current;
        yield this.value;
      }
    }
  }

  /** Stops following the key. The last value stays. */
  close(): void {
    this.#ending.abort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  async #follow(attempts: AsyncIterable<KeyAttempt>): Promise<void> {
    const { logger } = this.#context;
    const { params, onError } = this.#read;
    for await (const attempt of attempts) {
      try {
        if (attempt.type === 'error' || attempt.isNew) await this.#take(attempt);
      } catch (error) {
        const level = this.#error?.message === (error as Error).message ? 'debug' : 'warn';
        logger[level]('a live value is outdated', { key: params.key, error });
        this.#error = error as Error;
        try {
          onError?.(error);
        } catch (thrown) {
          logger.error('onError has thrown', { key: params.key, error: thrown });
        }
      }
    }
  }

  /** @throws the error of a failed read, or `INVALID_VALUE`. */
  async #take(attempt: KeyAttempt): Promise<void> {
    if (attempt.type === 'error') throw attempt.error;
    const { answer } = attempt;
    const source = answer.status === 404 ? undefined : (answer.json()[0]?.Value ?? '');
    if (this.#current === undefined || source !== this.#current.source) {
      const bytes = source === undefined ? undefined : Buffer.from(source, 'base64');
      const value = await validateValue(this.#read.params.key, bytes, this.#schema);
      this.#current = { value, source };
      this.#wake();
    }
    this.#error = undefined;
  }

  #wake(): void {
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }
}

import { option } from '@konsul/runtime/internal';
import type { KvPair } from '../api/kv.js';
import type { CommonQuery, ConsistencyQuery, Uint64 } from '../api/shared.js';
import type { RequestOptions } from '../calls/call-options.js';
import { type Context, checkArgument, refuse } from './context.js';
import { type KvCall, kvCall } from './kv-options.js';
import { LiveValue } from './live-value.js';
import type { StandardSchema } from './standard-schema.js';
import { type WatchOptions, watchRoute } from './watch.js';

/** A key with its decoded value. */
export interface KvEntry {
  readonly key: string;
  readonly bytes: Uint8Array;
  /** The value as UTF-8. */
  readonly text: string;
  readonly flags: Uint64;
  /** The session that holds the lock on the key. */
  readonly session: string | undefined;
  readonly createIndex: number;
  /** Pass it as `cas` to write only if nobody else has. */
  readonly modifyIndex: number;
}

export interface KvReadOptions extends RequestOptions, CommonQuery, ConsistencyQuery {}

export interface KvWatchOptions
  extends WatchOptions,
    Pick<RequestOptions, 'datacenter' | 'token' | 'timeoutMs' | 'headers'>,
    CommonQuery,
    ConsistencyQuery {}

export interface KvDeleteOptions extends RequestOptions, CommonQuery {
  /** Change the key only if its `modifyIndex` is this; 0: only if it does not exist. */
  readonly cas?: number | undefined;
}

export interface KvWriteOptions extends KvDeleteOptions {
  /** A number that is stored with the key. */
  readonly flags?: Uint64 | undefined;
  /** Write only if this session holds the key's lock, or gets it by this call. */
  readonly acquire?: string | undefined;
  /** Write only if this session holds the key's lock, and release the lock. */
  readonly release?: string | undefined;
}

/** The key-value store. A slash at the beginning of a key or a prefix is ignored. */
export class KeyValue {
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Reads a key; undefined if it does not exist. */
  async get(key: string, options: KvReadOptions = {}): Promise<KvEntry | undefined> {
    const pairs = await this.#context.api.find(
      'GET /v1/kv/*key',
      kvCall('get', keyOf(key), options),
    );
    return pairs?.map(entryOf)[0];
  }

  /** Reads all keys that begin with a prefix, in order. */
  async list(prefix: string, options: KvReadOptions = {}): Promise<KvEntry[]> {
    const call = kvCall('list', prefixOf(prefix), options);
    return (await this.#context.api.find('GET /v1/kv/*key', call))?.map(entryOf) ?? [];
  }

  /** Lists the names that begin with a prefix. A `separator` cuts each name, as for a folder. */
  async keys(
    prefix: string,
    options: KvReadOptions & { readonly separator?: string | undefined } = {},
  ): Promise<readonly string[]> {
    const call = kvCall('keys', prefixOf(prefix), options);
    return (await this.#context.api.find('GET /v1/kv/*key?keys', call)) ?? [];
  }

  /** Writes a key. @returns false if the condition `cas`, `acquire` or `release` does not hold. */
  async put(
    key: string,
    value: string | Uint8Array,
    options: KvWriteOptions = {},
  ): Promise<boolean> {
    if (typeof value !== 'string') checkArgument('value', value, valueRule);
    const call = { ...kvCall('put', keyOf(key), options), body: value };
    return await this.#context.api.call('PUT /v1/kv/*key', call);
  }

  /** Deletes a key. @returns false if the condition `cas` does not hold. */
  async delete(key: string, options: KvDeleteOptions = {}): Promise<boolean> {
    const call = kvCall('delete', keyOf(key), options);
    return await this.#context.api.call('DELETE /v1/kv/*key', call);
  }

  /** Deletes all keys that begin with a prefix. An empty prefix, which would delete every key, is refused. */
  async deleteTree(prefix: string, options: RequestOptions & CommonQuery = {}): Promise<void> {
    const call = kvCall('deleteTree', keyOf(prefix, 'prefix'), options);
    await this.#context.api.call('DELETE /v1/kv/*key', call);
  }

  /** Yields a key, and again whenever it has changed; undefined while it does not exist. */
  watch(key: string, options: KvWatchOptions = {}): AsyncGenerator<KvEntry | undefined, void> {
    const call = (): KvCall => kvCall('watch', keyOf(key), options);
    return this.#watch(call, (entries) => entries[0]);
  }

  /** Yields all keys that begin with a prefix, and again whenever one has changed. */
  watchTree(prefix: string, options: KvWatchOptions = {}): AsyncGenerator<KvEntry[], void> {
    const call = (): KvCall => kvCall('watchTree', prefixOf(prefix), options);
    return this.#watch(call, (entries) => entries);
  }

  /** `call` is a function, so that a wrong argument rejects the first step like any other error. */
  async *#watch<Value>(
    call: () => KvCall,
    select: (entries: KvEntry[]) => Value,
  ): AsyncGenerator<Value, void> {
    for await (const pairs of watchRoute(this.#context, 'GET /v1/kv/*key', call())) {
      yield select(pairs?.map(entryOf) ?? []);
    }
  }

  /**
   * Reads a key, checks it with a schema, and keeps the result current. The schema gets the key's
   * JSON, or its text if that fits instead, or undefined if the key does not exist.
   *
   * @throws ApiError `INVALID_VALUE` if the first value does not fit the schema.
   */
  async live<Value>(
    key: string,
    schema: StandardSchema<Value>,
    options: KvWatchOptions = {},
  ): Promise<LiveValue<Value>> {
    const call = kvCall('live', keyOf(key), options);
    return await this.#context.keepAlive(LiveValue.start(this.#context, schema, call));
  }
}

const valueRule = option.rule('a string or a Uint8Array', (value) => value instanceof Uint8Array);
const prefixRule = option.rule('a string', (value) => typeof value === 'string');

/** @throws ApiError `INVALID_ARGUMENT` unless the key has a name. */
export function keyOf(key: string, name: string = 'key'): string {
  checkArgument(name, key, option.text);
  return prefixOf(key) || refuse(`${name} must have more than slashes; it is "${key}"`);
}

function prefixOf(prefix: string): string {
  checkArgument('prefix', prefix, prefixRule);
  return prefix.replace(/^\/+/, '');
}

function entryOf(pair: KvPair): KvEntry {
  const bytes = Buffer.from(pair.Value ?? '', 'base64');
  return {
    key: pair.Key,
    bytes,
    text: bytes.toString(),
    flags: pair.Flags,
    session: pair.Session || undefined,
    createIndex: pair.CreateIndex,
    modifyIndex: pair.ModifyIndex,
  };
}

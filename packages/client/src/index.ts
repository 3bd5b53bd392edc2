// For applications that call an agent.
export type * from './api/index.js';
export { Client, type ClientOptions, createClient } from './client.js';
export * from './fetch/index.js';
export type { Connection } from './node/connection.js';
export type { ConnectionOptions, TlsOptions } from './node/connection-settings.js';
export type { TokenState } from './node/followed-token.js';
export type { HttpTransport } from './node/http-transport.js';
export type { DurationOption } from './recipes/context.js';
export type {
  KeyValue,
  KvDeleteOptions,
  KvEntry,
  KvReadOptions,
  KvWatchOptions,
  KvWriteOptions,
} from './recipes/key-value.js';
export type { LeaderWork, LeadOptions } from './recipes/lead.js';
export type { LiveValue } from './recipes/live-value.js';
export type { Lock, LockOptions, Term } from './recipes/lock.js';
export type { RegisterOptions, Registration } from './recipes/registration.js';
export type { StandardSchema } from './recipes/standard-schema.js';
export type { WatchableRouteName, WatchOptions } from './recipes/watch.js';

// The parts that the adapters for sessions, Keyv and rate limits have in common.

import {
  createOccasionalLog,
  type Logger,
  type OccasionalLog,
  type OptionRule,
  systemClock,
} from '@konsul/runtime/internal';
import { standardErrorLogger } from '../node/host.js';
import { WAIT_RULES } from '../options.js';
import type { WaitOptions } from '../wait-options.js';
import type { StoreCalls } from './api/store.js';

/** A registered symbol, since a program may load the store as an ES module and an adapter as CommonJS. */
const LOGGER = Symbol.for('@konsul/cluster logger');

/** The option that limits an adapter's wait for the store. */
export interface AdapterTimeout {
  /** The longest wait for the store, as while it has no majority. Default 15 s. */
  readonly timeoutMs?: number | string | undefined;
}

export const timeoutRule: OptionRule = WAIT_RULES.optional.timeoutMs;

export function limitsOf({ timeoutMs }: AdapterTimeout): WaitOptions {
  return timeoutMs === undefined ? {} : { timeoutMs: Number(timeoutMs) };
}

/** Lets adapters write to the cluster's logger. */
export function withLogger<Store extends StoreCalls>(store: Store, logger: Logger): Store {
  return Object.assign(store, { [LOGGER]: () => logger });
}

/** A log for the errors that an adapter's framework would hide. */
export function logOf(store: StoreCalls): OccasionalLog {
  const logger: Logger = Reflect.get(store, LOGGER)?.() ?? standardErrorLogger;
  return createOccasionalLog({ logger, clock: systemClock });
}

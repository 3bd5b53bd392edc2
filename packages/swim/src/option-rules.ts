import { nestedOptions, type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import type { SwimCodec } from './core/codec.js';
import { lanConfig } from './core/config.js';
import { delegateRule } from './node/host-delegate.js';
import type { RetryJoinOptions } from './node/retry-join.js';
import { SEED_OPTION_RULES } from './node/seeds.js';
import type { SwimOptions } from './swim.js';
import type { SwimTransport } from './transport.js';
import { wireRule } from './wire/memberlist-codec.js';

const TRANSPORT_RULES: OptionRules<SwimTransport> = {
  required: { datagrams: option.datagrams, streams: option.streams },
  optional: { isAuthenticated: option.flag },
};

/**
 * The validation rule for a transport (its datagram and stream parts), for packages that take one
 * as an option.
 */
export const transportRule: OptionRule = nestedOptions(TRANSPORT_RULES);

/** The rule for tuning options. The name of a member is a separate option. */
export const tuningRule: OptionRule = option.groupOf(
  Object.keys(lanConfig('')).filter((key) => key !== 'name'),
);

const DAY_MS = 86_400_000;

/** The rules for the options of `retryJoin`; packages above use them too. */
export const RETRY_JOIN_OPTION_RULES: OptionRules<RetryJoinOptions> = {
  required: {},
  optional: {
    signal: option.methods<AbortSignal>('addEventListener', 'throwIfAborted'),
    intervalMs: option.number(1, DAY_MS),
  },
};

/** The rules for arguments of a member's methods. */
export const SWIM_ARGUMENT_RULES: Readonly<
  Record<'payload' | 'meta' | 'name' | 'timeoutMs', OptionRule>
> = {
  payload: option.bytes,
  meta: option.bytes,
  name: option.rule('a string', (value) => value === undefined || typeof value === 'string'),
  timeoutMs: option.number(0, DAY_MS),
};

/**
 * The rules for the options of `createSwim`. The configuration and the announced
 * address are checked elsewhere.
 */
export const SWIM_OPTION_RULES: OptionRules<SwimOptions> = {
  required: { name: option.anything },
  optional: {
    profile: option.oneOf('lan', 'wan', 'local'),
    tuning: tuningRule,
    bind: option.endpoint,
    advertise: option.group,
    meta: option.bytes,
    wire: wireRule,
    codec: option.methods<SwimCodec>(
      'encodeMessage',
      'encodePacket',
      'packetOverheadBytes',
      'decodePacket',
      'encodeStream',
      'createStreamDecoder',
    ),
    delegate: delegateRule,
    transport: transportRule,
    clock: option.clock,
    rng: option.rng,
    ...SEED_OPTION_RULES,
    lookup: option.callback,
    logger: option.logger,
    metrics: option.metrics,
  },
};

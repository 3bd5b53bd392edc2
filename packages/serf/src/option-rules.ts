import {
  checkOptions,
  normalizeOptions,
  type OptionRule,
  type OptionRules,
  option,
  warnOnce,
} from '@konsul/runtime/internal';
import {
  keyringRule,
  lanConfig,
  RETRY_JOIN_OPTION_RULES,
  type RetryJoinOptions,
  SEED_OPTION_RULES,
  transportRule,
  tuningRule,
  wireRule,
} from '@konsul/swim/internal';
import { defaultSerfConfig } from './core/config.js';
import { QUERY_TIMEOUT_MS_MAX } from './core/query-timeout.js';
import { refuseOption } from './errors.js';
import type { HashRingOptions } from './hash-ring.js';
import type {
  ForceLeaveOptions,
  JoinOptions,
  KeyOptions,
  QueryOptions,
  SerfOptions,
  UserEventOptions,
} from './serf.js';

/** Longest name of a member. */
const NAME_BYTES_MAX = 255;
/** The relay factor is a single byte on the wire. */
const RELAY_FACTOR_MAX = 255;

/** A lookup keeps its owners sorted, so its time grows with the square of their number. */
const OWNER_COUNT_MAX = 1_024;

const anyText: OptionRule = option.rule('a string', (value) => typeof value === 'string');

/** An object with texts as values. The message names the value that is not a text. */
const tags: OptionRule = (value, key) => {
  const problem = option.dictionary(value, key);
  if (problem !== undefined) return problem;
  for (const [tag, text] of Object.entries(value as object)) {
    const wrong = anyText(text, `${key}.${tag}`);
    if (wrong !== undefined) return wrong;
  }
  return undefined;
};

/** The options of the wire format without `keyring`, which is an option of the member itself. */
const wire: OptionRule = Object.assign(
  (value: unknown, key: string): string | undefined => {
    const hasKeyring =
      option.group(value, key) === undefined && Reflect.get(Object(value), 'keyring') !== undefined;
    return hasKeyring
      ? `there is no option ${key}.keyring; did you mean keyring?`
      : wireRule(value, key);
  },
  { keys: wireRule.keys ?? [] },
);

/** The rules for arguments of a member's methods. */
export const SERF_ARGUMENT_RULES: Readonly<
  Record<
    'name' | 'member' | 'payload' | 'tags' | 'peers' | 'ringKey' | 'ringKeys' | 'ownerCount',
    OptionRule
  >
> = {
  name: anyText,
  member: option.rule(
    `a name of at most ${NAME_BYTES_MAX} bytes`,
    (value) => typeof value === 'string' && Buffer.byteLength(value) <= NAME_BYTES_MAX,
  ),
  payload: option.bytes,
  tags,
  peers: option.texts,
  ringKey: option.rule(
    'a string or a Uint8Array',
    (value) => option.bytes(value, '') === undefined,
  ),
  ringKeys: option.rule(
    'a list of keys, or another iterable such as map.keys()',
    (value) => typeof value === 'object' && value !== null && Symbol.iterator in value,
  ),
  ownerCount: option.integer(1, OWNER_COUNT_MAX),
};

export const QUERY_OPTION_RULES: OptionRules<QueryOptions> = {
  required: {},
  optional: {
    payload: option.bytes,
    filterNodes: option.texts,
    filterTags: tags,
    wantsAck: option.flag,
    relayFactor: option.integer(0, RELAY_FACTOR_MAX),
    timeoutMs: option.number(1, QUERY_TIMEOUT_MS_MAX),
    signal: RETRY_JOIN_OPTION_RULES.optional.signal,
  },
};

export const HASH_RING_OPTION_RULES: OptionRules<HashRingOptions> = {
  required: {},
  optional: {
    tags,
    weightTag: option.text,
    replicas: SERF_ARGUMENT_RULES.ownerCount,
    logger: option.logger,
  },
};

export const JOIN_OPTION_RULES: OptionRules<JoinOptions> = {
  required: {},
  optional: {
    ignoreOldEvents: option.flag,
    isNameChecked: option.flag,
    isDryRun: option.flag,
    onPeerFailed: option.callback,
    onNameHeld: option.callback,
    onTurnedAway: option.callback,
  },
};

export const RETRY_OPTION_RULES: OptionRules<JoinOptions & RetryJoinOptions> = {
  required: {},
  optional: { ...JOIN_OPTION_RULES.optional, ...RETRY_JOIN_OPTION_RULES.optional },
};

export const USER_EVENT_OPTION_RULES: OptionRules<UserEventOptions> = {
  required: {},
  optional: { coalesce: option.flag },
};

export const FORCE_LEAVE_OPTION_RULES: OptionRules<ForceLeaveOptions> = {
  required: {},
  optional: { prune: option.flag, expel: option.flag },
};

export const KEY_OPTION_RULES: OptionRules<KeyOptions> = {
  required: {},
  optional: { relayFactor: option.integer(0, RELAY_FACTOR_MAX) },
};

/**
 * The rules for the options of `createSerf`. The configuration and the announced
 * address are checked elsewhere.
 */
export const SERF_OPTION_RULES: OptionRules<SerfOptions> = {
  required: { name: option.anything },
  optional: {
    tags,
    profile: option.oneOf('lan', 'wan', 'local'),
    tuning: option.groupOf(Object.keys(defaultSerfConfig(lanConfig('')))),
    swim: tuningRule,
    bind: option.endpoint,
    advertise: option.group,
    defaultPort: option.integer(0, 65_535),
    transport: transportRule,
    wire,
    keyring: keyringRule,
    onKeyringChange: option.callback,
    snapshotPath: option.text,
    isRejoinAfterLeave: option.flag,
    isSnapshotPathOwn: option.flag,
    startsOnFullDisk: option.flag,
    disk: option.disk,
    validateMember: option.callback,
    onNameLost: option.oneOf('stop', 'report'),
    validateMerge: option.callback,
    onMergeRefused: option.callback,
    validateRequest: option.callback,
    reapTimeoutMs: option.callback,
    clock: option.clock,
    rng: option.rng,
    ...SEED_OPTION_RULES,
    replaysOldEvents: option.flag,
    seedsIgnoreOldEvents: option.flag,
    lookup: option.callback,
    logger: option.logger,
    metrics: option.metrics,
  },
};

const ALIASES = { timeout: 'timeoutMs', abortSignal: 'signal', interval: 'intervalMs' };

/** Honours other spellings of a call's options, and checks them. @throws SerfError INVALID_CONFIG. */
export function readCallOptions<Options extends object>(
  call: string,
  given: Options,
  rules: OptionRules<Options>,
): Options {
  const known = Object.keys(rules.optional);
  const aliases = Object.fromEntries(
    Object.entries(ALIASES).filter(([, name]) => known.includes(name)),
  );
  const names = { call, known, aliases, unknown: 'keep' } as const;
  const options = given && normalizeOptions(given, names, { fail: refuseOption, warn: warnOnce });
  checkOptions(options, rules, refuseOption);
  return options;
}

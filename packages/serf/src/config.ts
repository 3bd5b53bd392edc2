import { type OptionRule, option, unknownOption, withoutUndefined } from '@konsul/runtime/internal';
import {
  isSwimError,
  resolveConfig as resolveSwimConfig,
  type SwimConfig,
  type SwimProfile,
} from '@konsul/swim';
import {
  defaultSerfConfig,
  SERF_PROTOCOL_VERSION_MAX,
  SERF_PROTOCOL_VERSION_MIN,
  type SerfConfig,
} from './core/config.js';
import { USER_EVENT_BYTES_MAX } from './core/handlers/user-events.js';
import { isStrictName, STRICT_NAME_WORDS } from './core/strict-name.js';
import { refuseOption, SerfError } from './errors.js';

/** Values that differ from the defaults. Only the name has no default. */
export interface SerfConfigInput {
  readonly name: string;
  /** The profile for the defaults of `swim`. Default `lan`. */
  readonly profile?: SwimProfile;
  /** Gossip options that differ from the profile. `isReconnectEnabled` is false by default. */
  readonly swim?: Partial<Omit<SwimConfig, 'name' | 'delegateVersions'>>;
  /** Serf options that differ from the defaults. */
  readonly tuning?: Partial<Omit<SerfConfig, 'swim'>>;
}

type NumberField = {
  [Key in keyof SerfConfig]-?: SerfConfig[Key] extends number ? Key : never;
}[keyof SerfConfig];

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;

/** The minimum and maximum of each numeric option. All values except durations must be integers. */
const BOUNDS: Readonly<Record<NumberField, readonly [number, number]>> = {
  protocolVersion: [SERF_PROTOCOL_VERSION_MIN, SERF_PROTOCOL_VERSION_MAX],
  broadcastTimeoutMs: [1, HOUR_MS],
  leavePropagateDelayMs: [0, HOUR_MS],
  reapIntervalMs: [0, 24 * HOUR_MS],
  reconnectIntervalMs: [0, 24 * HOUR_MS],
  reconnectTimeoutMs: [0, YEAR_MS],
  tombstoneTimeoutMs: [0, YEAR_MS],
  flapTimeoutMs: [0, YEAR_MS],
  recentIntentTimeoutMs: [0, YEAR_MS],
  eventBufferCount: [1, 65_536],
  queryBufferCount: [1, 65_536],
  userEventBytesMax: [1, USER_EVENT_BYTES_MAX],
  queryBytesMax: [1, 65_536],
  queryResponseBytesMax: [1, 65_536],
  queryTimeoutMultiplier: [1, 1_000],
  openQueryCountMax: [1, 1_048_576],
  pendingQueryCountMax: [1, 1_048_576],
  queueCheckIntervalMs: [0, 24 * HOUR_MS],
  queueDepthWarning: [1, 1_048_576],
  queueDepthMax: [1, 1_048_576],
  queueDepthMin: [0, 1_048_576],
  memberCoalesceMs: [0, HOUR_MS],
  memberQuiescentMs: [0, HOUR_MS],
  userCoalesceMs: [0, HOUR_MS],
  userQuiescentMs: [0, HOUR_MS],
  conflictIntervalMs: [0, YEAR_MS],
};

/**
 * The rule for our own name when `isNameValidated` is set. A name that breaks it is refused here,
 * because other members that validate names would reject this member.
 */
const STRICT_NAME = option.rule(`${STRICT_NAME_WORDS}, as isNameValidated asks for`, isStrictName);

/**
 * Makes a complete configuration from a profile and the values that differ from it. The input is not changed.
 *
 * @throws SerfError INVALID_CONFIG with the field, its value and its bound.
 */
export function resolveConfig(input: SerfConfigInput): SerfConfig {
  const tuning = withoutUndefined(input.tuning ?? {});
  const protocolVersion = input.tuning?.protocolVersion ?? SERF_PROTOCOL_VERSION_MAX;
  checkNumber('protocolVersion', protocolVersion);
  const defaults = defaultSerfConfig(resolveBelow(input, protocolVersion));
  for (const [field, value] of Object.entries(tuning)) {
    if (!Object.hasOwn(defaults, field) || field === 'swim') {
      refuseOption(unknownOption(`tuning.${field}`, Object.keys(defaults)));
    }
    if (!Object.hasOwn(BOUNDS, field)) check(field, value, option.flag);
  }
  const config: SerfConfig = { ...defaults, ...tuning };
  for (const field of Object.keys(BOUNDS) as NumberField[]) checkNumber(field, config[field]);
  if (config.isNameValidated) check('name', input.name, STRICT_NAME);
  return config;
}

function resolveBelow(input: SerfConfigInput, protocolVersion: number): SwimConfig {
  return asSerf(() =>
    resolveSwimConfig({
      // Turn SWIM's reconnects off: Serf retries failed members itself, at a rate that does not
      // grow with the pool.
      isReconnectEnabled: false,
      ...input.swim,
      name: input.name,
      profile: input.profile ?? 'lan',
      delegateVersions: {
        min: SERF_PROTOCOL_VERSION_MIN,
        max: SERF_PROTOCOL_VERSION_MAX,
        current: protocolVersion,
      },
    }),
  );
}

/**
 * Runs `make`, and rethrows an INVALID_CONFIG or INVALID_ADDRESS of `@konsul/swim` as a SerfError.
 * Other errors pass unchanged.
 */
export function asSerf<Made>(make: () => Made): Made {
  try {
    return make();
  } catch (error) {
    if (!isSwimError(error)) throw error;
    const { code, detail } = error;
    if (code !== 'INVALID_CONFIG' && code !== 'INVALID_ADDRESS') throw error;
    throw new SerfError(code, detail, { cause: error });
  }
}

function checkNumber(field: NumberField, value: number): void {
  const [min, max] = BOUNDS[field];
  const ruleOf = field.endsWith('Ms') ? option.number : option.integer;
  check(field, value, ruleOf(min, max));
}

function check(field: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, field);
  if (problem !== undefined) refuseOption(problem);
}

import type { Clock } from '@konsul/runtime';
import type { Keyring } from '@konsul/swim';
import type { Tags } from '../../core/messages.js';
import { SerfError } from '../../errors.js';
import type { LogBook } from '../../ipc/log-book.js';
import type { SerfOptions } from '../../serf.js';
import type { AgentHost } from './agent-host.js';
import type { AgentSettings } from './agent-settings.js';
import { saveKeyring } from './keyring-file.js';
import type { AgentAddresses } from './resolve-addresses.js';

/** How long agents collect events before they deliver them. Source: Serf's agent. */
const COALESCE_MS = 3_000;
const QUIESCENT_MS = 1_000;

export interface SerfOptionsParts {
  readonly settings: AgentSettings;
  readonly host: AgentHost;
  readonly clock: Clock;
  readonly logBook: LogBook;
  readonly addresses: AgentAddresses;
  readonly tags: Tags;
  readonly keyring: Keyring | undefined;
}

/** Turns the settings of an agent into the options of a member. */
export function serfOptionsOf(parts: SerfOptionsParts): SerfOptions {
  const { settings, host, clock, logBook, addresses, tags, keyring } = parts;
  const { keyringFile } = settings;
  if (settings.seeds.length > 0 && !settings.label && keyring === undefined) {
    const reason = "a member of another cluster may get a seed's address";
    throw new SerfError(
      'INVALID_CONFIG',
      `-seed needs -label, -encrypt or -keyring-file: ${reason}`,
    );
  }
  return {
    name: settings.nodeName ?? host.hostname(),
    tags,
    profile: settings.profile,
    bind: addresses.bind,
    defaultPort: addresses.bind.port === 0 ? 7_946 : addresses.bind.port,
    clock,
    logger: logBook.logger('serf'),
    wire: { compression: settings.isCompressionEnabled, label: settings.label ?? '' },
    seeds: settings.seeds,
    // As in Serf, only a join ignores old events.
    replaysOldEvents: true,
    seedsIgnoreOldEvents: !settings.isReplayingOnJoin,
    ...given('seedIntervalMs', settings.seedIntervalMs),
    isRejoinAfterLeave: settings.isRejoinAfterLeave,
    ...given('advertise', addresses.advertise),
    ...given('keyring', keyring),
    ...given('snapshotPath', settings.snapshotPath),
    // As in Serf, an agent without a keyring file changes its keys in memory only.
    onKeyringChange: async (changed) => {
      if (keyringFile !== undefined) await saveKeyring(keyringFile, changed, host);
    },
    tuning: tuningOf(settings),
  };
}

function tuningOf(settings: AgentSettings): NonNullable<SerfOptions['tuning']> {
  return {
    protocolVersion: settings.protocolVersion,
    memberCoalesceMs: COALESCE_MS,
    memberQuiescentMs: QUIESCENT_MS,
    userCoalesceMs: COALESCE_MS,
    userQuiescentMs: QUIESCENT_MS,
    broadcastTimeoutMs: settings.broadcastTimeoutMs,
    isConflictResolutionEnabled: !settings.isConflictResolutionDisabled,
    isCoordinatesEnabled: !settings.isCoordinatesDisabled,
    isNameValidated: settings.isNameValidated,
    ...given('reconnectIntervalMs', settings.reconnectIntervalMs),
    ...given('reconnectTimeoutMs', settings.reconnectTimeoutMs),
    ...given('tombstoneTimeoutMs', settings.tombstoneTimeoutMs),
    ...given('userEventBytesMax', settings.userEventBytesMax),
    ...given('queryBytesMax', settings.queryBytesMax),
    ...given('queryResponseBytesMax', settings.queryResponseBytesMax),
  };
}

/** An object with this property, or an empty one if the value is undefined. */
function given<Name extends string, Value>(
  name: Name,
  value: Value | undefined,
): { readonly [Key in Name]?: Value } {
  return value === undefined ? {} : ({ [name]: value } as { readonly [Key in Name]: Value });
}

import type { AutopilotSettings } from '../../../config/server-settings.js';
import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, type Fields, flag, messageCodec, text } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { defineTable, type Table } from '../../../store/table.js';

/** Settings that an operator changed through the API. They win over those of configuration files. */
export interface StoredSettings extends AutopilotSettings, Indexed {}

/** The input of {@link configureAutopilot}. */
export interface SettingsChange extends AutopilotSettings {
  /**
   * Whether to change the settings only if their last change was at `expectedIndex`. An
   * `expectedIndex` of 0 matches settings that were never changed.
   */
  readonly isConditional: boolean;
  readonly expectedIndex: number;
}

const THE_ONLY_KEY = tableKey('settings');
/**
 * The log format of the release that added the settings command. Do not raise it when newer formats
 * are added.
 */
const SETTINGS_COMMAND_FORMAT = 2;
/** The log format of the release that added the settings of zones and upgrades. */
const PLACEMENT_FORMAT = 4;

const settingsFields: Fields<AutopilotSettings> = {
  cleanupDeadServers: flag(1),
  lastContactThresholdMs: count(2),
  trailingLogCountMax: count(3),
  minQuorum: count(4),
  serverStabilizationTimeMs: count(5),
  redundancyZoneTag: text(8),
  upgradeVersionTag: text(9),
  disableUpgradeMigration: flag(10),
};

/** Codec of the settings, for the state and for answers. */
export const storedSettingsCodec: Codec<StoredSettings> = messageCodec({
  ...settingsFields,
  createIndex: count(14),
  modifyIndex: count(15),
});

/** Autopilot's settings. The table is empty until an operator changes them. */
export const autopilotTable: Table<StoredSettings> = defineTable({
  name: 'autopilot',
  number: 21,
  record: storedSettingsCodec,
  key: () => THE_ONLY_KEY,
  keys: {},
});

/**
 * Replaces all settings at once. A conditional change answers false unless the last change was at
 * `expectedIndex`.
 */
export const configureAutopilot: Command<'autopilot-configure', SettingsChange, boolean> =
  defineCommand({
    type: 'autopilot-configure',
    number: 21,
    growth: 'none',
    format: ({ redundancyZoneTag, upgradeVersionTag, disableUpgradeMigration }) =>
      redundancyZoneTag !== '' || upgradeVersionTag !== '' || disableUpgradeMigration
        ? PLACEMENT_FORMAT
        : SETTINGS_COMMAND_FORMAT,
    body: messageCodec({ ...settingsFields, isConditional: flag(6), expectedIndex: count(7) }),
    reduce(transaction, { isConditional, expectedIndex, ...settings }) {
      const stored = transaction.table(autopilotTable);
      const former = stored.get(THE_ONLY_KEY);
      if (isConditional && (former?.modifyIndex ?? 0) !== expectedIndex) return false;
      const { index } = transaction;
      stored.put({ ...settings, createIndex: former?.createIndex ?? index, modifyIndex: index });
      return true;
    },
  });

/** The new settings with the name of their command, as an endpoint receives them. */
export type AutopilotCommand = Tagged<typeof configureAutopilot>;

/** The settings in force: the stored ones, or else those of the server's configuration. */
export function settingsInForce(state: State, configured: AutopilotSettings): StoredSettings {
  const stored = treeOf(state, autopilotTable).get(THE_ONLY_KEY);
  return stored ?? { ...configured, createIndex: 0, modifyIndex: 0 };
}

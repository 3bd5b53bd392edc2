import { type ByteString, isByteString } from '../../store/byte-string.js';
import type { TableReader } from '../federation/global-items.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import type { Target } from './claims.js';
import { quoteKey } from './item-types.js';
import type { PrefixSetting, RolloutPrefix } from './model.js';
import { prefixTable } from './table.js';
import { scheduleProblem } from './waves.js';

const PREFIX_LENGTH_MAX = 512;

/** Maximum number of rollout prefixes: each global write is compared with all of them. */
export const PREFIXES_MAX = 256;

/** All rollout prefixes in byte order, so a prefix comes before the longer ones below it. */
export function allPrefixes(reader: TableReader): readonly RolloutPrefix[] {
  return Array.from(reader.entries(prefixTable, ''), ({ value }) => value);
}

/** The longest rollout prefix that a key begins with. */
export function prefixOver(
  prefixes: readonly RolloutPrefix[],
  key: ByteString,
): RolloutPrefix | undefined {
  return prefixes.filter(({ prefix }) => key.startsWith(prefix)).at(-1);
}

/**
 * The rollout prefixes that govern the keys of a write. `undefined` in the list stands for keys
 * that are written at once. A deletion of a whole tree can concern several prefixes.
 */
export function prefixesOf(
  prefixes: readonly RolloutPrefix[],
  target: Target,
): readonly (RolloutPrefix | undefined)[] {
  if ('key' in target) return [prefixOver(prefixes, target.key)];
  const below = prefixes.filter(({ prefix }) => prefix.startsWith(target.prefix));
  return [prefixOver(prefixes, target.prefix), ...below];
}

/** The beginning of every refusal that a rollout prefix causes. */
export function inWavesText({ prefix }: PrefixSetting): string {
  return `keys below ${quoteKey(prefix)} change in waves`;
}

/** Why a rollout prefix is invalid in any federation; undefined: it is valid. */
export function settingProblem(setting: PrefixSetting): string | undefined {
  const { prefix } = setting;
  if (!prefix.startsWith(GLOBAL_PREFIX) || !isByteString(prefix)) {
    return `a rollout prefix must begin with "${GLOBAL_PREFIX}"`;
  }
  if (prefix.length > PREFIX_LENGTH_MAX) {
    return `a rollout prefix must have at most ${PREFIX_LENGTH_MAX} bytes`;
  }
  return scheduleProblem(setting);
}

import { type ByteString, isByteString } from '../../../store/byte-string.js';
import { GLOBAL_PREFIX } from '../../data/kv/global-keys.js';
import type { TableReader } from '../../global/federation/global-items.js';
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
 * Returns the rollout prefixes that cover the keys of a write. An `undefined` in the list stands
 * for keys outside every rollout prefix, which are written immediately. Deleting a whole tree can
 * involve several prefixes.
 */
export function prefixesOf(
  prefixes: readonly RolloutPrefix[],
  target: Target,
): readonly (RolloutPrefix | undefined)[] {
  if ('key' in target) return [prefixOver(prefixes, target.key)];
  const below = prefixes.filter(({ prefix }) => prefix.startsWith(target.prefix));
  return [prefixOver(prefixes, target.prefix), ...below];
}

/** The opening words of every error about a write that a rollout prefix forbids. */
export function inWavesText({ prefix }: PrefixSetting): string {
  return `keys below ${quoteKey(prefix)} change in waves`;
}

/**
 * Validates a rollout prefix, regardless of the federation's members. Returns the problem, or
 * undefined if the prefix is valid.
 */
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

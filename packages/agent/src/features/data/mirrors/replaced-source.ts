import type { ByteString } from '../../../store/byte-string.js';
import type { PrefixSummary } from './changes.js';
import type { Difference } from './comparison.js';
import { quoted } from './definition.js';
import type { Position } from './table.js';

/**
 * Says what a copy would lose by following a cluster that has replaced its source (ADR 80).
 *
 * @param followed - the former cluster's last answer that the copy has followed. A backup from between
 * the copy's newest change and that answer equals the copy, so it reverts no key.
 * @returns undefined if the copy may follow.
 */
export function lossOf(
  { backupIndex }: PrefixSummary,
  { heldCount, lostCount, firstLost, revertedCount, firstReverted }: Difference,
  followed: Position | undefined,
): string | undefined {
  const keys = (count: number, first: ByteString): string =>
    `${count} of the ${heldCount} keys in the copy, such as ${quoted(first)}`;
  const lacks = lostCount > 0 ? `lacks ${keys(lostCount, firstLost)}` : undefined;
  const isOlder = backupIndex > 0 && backupIndex < (followed?.index ?? 0);
  if (!isOlder || revertedCount === 0) {
    return lacks && `the source was rebuilt, and ${lacks}`;
  }
  const reverts = `has the backup's values for ${keys(revertedCount, firstReverted)}`;
  return `the source was restored from an older backup, and ${reverts}${lacks ? `; it ${lacks}` : ''}`;
}

/** Like {@link lossOf}, for keys that were adopted. Nothing tells their age, so every change is a loss. */
export function adoptedLossOf(difference: Difference): string | undefined {
  const { heldCount, lostCount, firstLost, changedCount, firstChanged } = difference;
  const losses = [
    ...(lostCount > 0 ? [`lacks ${lostCount}, such as ${quoted(firstLost)}`] : []),
    ...(changedCount > 0
      ? [`has other values for ${changedCount}, such as ${quoted(firstChanged)}`]
      : []),
  ];
  if (losses.length === 0) return undefined;
  return `of the ${heldCount} adopted keys, the source ${losses.join(', and ')}`;
}

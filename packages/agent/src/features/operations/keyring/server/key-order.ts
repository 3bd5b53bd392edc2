import type { KeyResult } from '@konsul/serf';
import { listNames } from '../../../agent-findings.js';

/**
 * Returns why using or removing a key would split the members, with the step that must come first. If no
 * member is ready, the operation changes nothing, and each member refuses it by itself.
 *
 * @param listings - the keys of the members of all pools that the operation changes together.
 */
export function orderProblem(
  operation: 'use' | 'remove',
  key: string,
  listings: readonly Pick<KeyResult, 'keyrings' | 'messages'>[],
): string | undefined {
  const behind = new Set<string>();
  let isAnyReady = false;
  for (const { keyrings, messages } of listings) {
    for (const [name, { keys, primaryKey }] of keyrings) {
      // A member with a remark has listed only the keys that fit into its answer.
      const mayHold = keys.includes(key) || messages.has(name);
      if (operation === 'use' ? mayHold : primaryKey !== key) isAnyReady = true;
      else behind.add(name);
    }
  }
  if (behind.size === 0 || !isAnyReady) return undefined;
  const problem =
    operation === 'use'
      ? 'they lack the key. First run "konsul keyring -install" with it'
      : 'they still encrypt with the key. First run "konsul keyring -use" with the new one';
  return `this would cut off ${listNames([...behind].sort())}: ${problem}. No key of this pool was changed; -force (?force) changes it anyway`;
}

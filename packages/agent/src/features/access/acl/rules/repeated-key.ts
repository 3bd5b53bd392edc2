import { parseHcl } from '../../../../config/hcl.js';
import { findRepeatedKey, isJsonObjectText } from '../../../../config/json-document.js';

const STRING_AHEAD = /\s*"/y;

/**
 * The first key that a policy sets twice in one block, where one value would silently hide the other.
 * Two blocks for the same name are no repetition, since their rules are merged.
 *
 * @param text - rules that `readRules` accepts.
 */
export function repeatedKeyOf(text: string): string | undefined {
  if (!isJsonObjectText(text)) {
    let first: string | undefined;
    parseHcl(text, (key) => {
      first ??= key;
    });
    return first;
  }
  const repeated = findRepeatedKey(text, (quoted, valueOffset) => {
    STRING_AHEAD.lastIndex = valueOffset;
    const key: string = JSON.parse(quoted);
    // The names of keys and services keep their letter case, and only they have blocks as values.
    return STRING_AHEAD.test(text) ? key.toLowerCase() : key;
  });
  return repeated && JSON.parse(repeated.key);
}

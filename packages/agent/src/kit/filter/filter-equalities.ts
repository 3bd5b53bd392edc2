import { type FilterNode, parseFilter } from './filter-parser.js';

/**
 * The values that top-level fields must have to match a valid expression, so that an index can find the
 * candidates. The filter must still be applied to them.
 */
export function equalitiesOf(expression: string): ReadonlyMap<string, string> {
  return new Map(expression === '' ? [] : requiredBy(parseFilter(expression)));
}

function requiredBy(node: FilterNode): readonly (readonly [field: string, value: string])[] {
  if (node.type === 'and') return [...requiredBy(node.left), ...requiredBy(node.right)];
  if (node.type !== 'match' || node.operator !== 'equal' || node.isNegated) return [];
  return [[node.selector.join('.'), node.value]];
}

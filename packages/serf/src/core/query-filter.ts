import { compilePattern } from '@konsul/runtime/core/internal';
import type { QueryFilter, Tags } from './messages.js';

/** Largest number of filters in a query; a query with more matches no member. */
const FILTER_COUNT_MAX = 32;
/**
 * Longest tag value that a filter is tested against. A longer value would not fit into a member's
 * metadata.
 */
const TAG_VALUE_LENGTH_MAX = 512;

/** Tests a member. Expressions are compiled only once. */
export type FilterTest = (name: string, tags: Tags) => boolean;

/**
 * Compiles the filters of a query. Expressions have RE2's syntax and may match anywhere in the tag's value; a
 * missing tag counts as empty. Unreadable filters and invalid expressions match no member.
 *
 * Source: Serf's query filters. As in RE2, every expression runs in linear time.
 */
export function compileFilters(filters: readonly QueryFilter[]): FilterTest {
  if (filters.length > FILTER_COUNT_MAX) return () => false;
  const tests = filters.map(compileFilter);
  return (name, tags) => tests.every((test) => test(name, tags));
}

function compileFilter(filter: QueryFilter): FilterTest {
  if (filter.type === 'unreadable') return () => false;
  if (filter.type === 'nodes') return (name) => filter.names.includes(name);
  const pattern = compilePattern(filter.expression);
  if (pattern.type === 'failure') return () => false;
  return (_, tags) => {
    const value = Object.hasOwn(tags, filter.tag) ? (tags[filter.tag] ?? '') : '';
    return value.length <= TAG_VALUE_LENGTH_MAX && pattern.test(value);
  };
}

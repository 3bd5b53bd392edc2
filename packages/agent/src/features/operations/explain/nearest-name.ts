import { nearestWord } from '@konsul/runtime/core';
import type { AclPermissions } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { nodeTable, serviceIndexTable, serviceTable } from '../../data/catalog/table.js';

/** These limits keep the search within a few milliseconds, whatever the size of the catalogue. */
const NAME_LENGTH_MAX = 64;
/** Applies to services and to nodes, so that many of one kind do not hide the other. */
const VISITED_COUNT_MAX = 2000;
/** Names whose lengths differ by more are too far apart to be compared. */
const LENGTH_DIFFERENCE_MAX = 4;

/**
 * The datacenter, service or node whose name is most similar to an unknown one. Only names that the
 * caller may read are considered, and of a large catalogue only the first ones. Returns an empty
 * text if none is similar.
 */
export function nearestName(
  state: State,
  asked: string,
  datacenters: readonly string[],
  may: AclPermissions,
): string {
  if (asked.length > NAME_LENGTH_MAX) return '';
  const wanted = asked.toLowerCase();
  const candidates = [...datacenters];
  for (const [resource, name] of namesIn(state)) {
    const isClose =
      Math.abs(name.length - asked.length) <= LENGTH_DIFFERENCE_MAX ||
      (name.length <= NAME_LENGTH_MAX && name.toLowerCase().startsWith(wanted));
    if (isClose && may({ resource, name, access: 'read' })) candidates.push(name);
  }
  return nearestWord(asked, candidates) ?? '';
}

function* namesIn(state: State): Generator<readonly ['service' | 'node', string]> {
  const byService = treeOf(state, serviceTable, 'service');
  for (const { value } of firstOf(treeOf(state, serviceIndexTable).entries())) {
    // The index has the name in lower case, and outlives the last instance.
    const [first] = byService.entries(tableKey(value.service));
    if (first !== undefined) yield ['service', first.value.service];
  }
  for (const { value } of firstOf(treeOf(state, nodeTable).entries())) yield ['node', value.node];
}

function* firstOf<T>(entries: Iterable<T>): Generator<T> {
  let count = 0;
  for (const entry of entries) {
    yield entry;
    count += 1;
    if (count === VISITED_COUNT_MAX) return;
  }
}

import { nearestWord } from '@konsul/runtime/core/internal';
import type { AclPermissions } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { nodeTable, serviceIndexTable, serviceTable } from '../../data/catalog/table.js';
import { queryTable } from '../../data/queries/table.js';

/** These limits keep the search within a few milliseconds, whatever the size of the catalogue. */
const NAME_LENGTH_MAX = 64;
/** Applies to each kind of name, so that many of one kind do not hide the other. */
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
  const names = (['service', 'node'] as const).flatMap((kind) =>
    similarNames(state, kind, asked, may),
  );
  return nearestWord(asked, [...datacenters, ...names]) ?? '';
}

type Resource = 'service' | 'node' | 'query';

/**
 * The readable names of one kind that are worth a comparison with an unknown one.
 *
 * @param names by default those of this datacenter.
 */
export function similarNames(
  state: State,
  resource: Resource,
  asked: string,
  may: AclPermissions,
  names: readonly string[] = namesIn(state, resource),
): readonly string[] {
  if (asked.length > NAME_LENGTH_MAX) return [];
  const wanted = asked.toLowerCase();
  const isClose = (name: string): boolean =>
    Math.abs(name.length - asked.length) <= LENGTH_DIFFERENCE_MAX ||
    (name.length <= NAME_LENGTH_MAX && name.toLowerCase().startsWith(wanted));
  return [...firstOf(names)].filter(
    (name) => name !== '' && isClose(name) && may({ resource, name, access: 'read' }),
  );
}

function namesIn(state: State, resource: Resource): readonly string[] {
  if (resource === 'node')
    return Array.from(firstOf(treeOf(state, nodeTable).entries()), ({ value }) => value.node);
  if (resource === 'query')
    return Array.from(firstOf(treeOf(state, queryTable).entries()), ({ value }) => value.name);
  const byService = treeOf(state, serviceTable, 'service');
  return Array.from(firstOf(treeOf(state, serviceIndexTable).entries()), ({ value }) => {
    // The index has the name in lower case, and outlives the last instance.
    const [first] = byService.entries(tableKey(value.service));
    return first?.value.service ?? '';
  });
}

function* firstOf<T>(entries: Iterable<T>): Generator<T> {
  let count = 0;
  for (const entry of entries) {
    yield entry;
    count += 1;
    if (count === VISITED_COUNT_MAX) return;
  }
}

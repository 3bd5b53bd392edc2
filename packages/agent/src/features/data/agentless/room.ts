import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { sizeOf } from './limits.js';
import { probesPerHourOf } from './listing.js';
import type { Instance } from './model.js';
import { instanceTable } from './table.js';

/** The room that a write lacks. A figure that is not above zero lacks nothing. */
export interface Shortage {
  readonly count: number;
  readonly probesPerHour: number;
  /** In the unit of `sizeOf`. */
  readonly size: number;
}

/**
 * Chooses the hidden instances whose removal ends a shortage.
 *
 * @returns undefined if all that may go would not suffice.
 */
export function chooseEvictions(
  state: State,
  shortage: Shortage,
  mayGo: (instance: Instance) => boolean,
): Instance[] | undefined {
  const chosen = new Set<Instance>();
  let { count, probesPerHour, size } = shortage;
  const evictWhile = (isShort: () => boolean, helps: (one: Instance) => boolean): boolean => {
    if (!isShort()) return true;
    for (const one of inOrderOfEviction(state)) {
      if (chosen.has(one) || !helps(one) || !mayGo(one)) continue;
      chosen.add(one);
      count -= 1;
      probesPerHour -= probesPerHourOf(one);
      size -= sizeOf(one);
      if (!isShort()) return true;
    }
    return false;
  };
  // Probes come first, since the instances that go for them also free places and memory.
  const hasProbes = evictWhile(
    () => probesPerHour > 0,
    (one) => probesPerHourOf(one) > 0,
  );
  const isEnough =
    hasProbes &&
    evictWhile(
      () => count > 0 || size > 0,
      () => true,
    );
  return isEnough ? [...chosen] : undefined;
}

/**
 * The oldest first. Before them comes the surplus of a service that has more hidden instances than all
 * others together, so that one crash loop does not push out a service that is only cut off. An instance
 * of the surplus appears twice.
 */
function* inOrderOfEviction(state: State): Generator<Instance> {
  const byAge = treeOf(state, instanceTable, 'hiddenAt');
  const byService = treeOf(state, instanceTable, 'hidden');
  const service = tableKey(middleServiceOf(state));
  let surplus = 2 * byService.count(service) - byAge.size;
  for (const { value } of byAge.entries()) {
    if (surplus <= 0) break;
    if (tableKey(value.service.service) !== service) continue;
    surplus -= 1;
    yield value;
  }
  for (const { value } of byAge.entries()) yield value;
}

/** In the order of names, a service with over half of all hidden instances covers the middle. */
function middleServiceOf(state: State): string {
  const byService = treeOf(state, instanceTable, 'hidden');
  let beforeCount = Math.floor(byService.size / 2);
  for (const { value } of byService.entries()) {
    if (beforeCount === 0) return value.service.service;
    beforeCount -= 1;
  }
  return '';
}

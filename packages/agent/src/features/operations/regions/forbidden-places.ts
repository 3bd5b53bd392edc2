import { demandAll } from '../../../kit/access-rules.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { listCodec, many, messageCodec, text } from '../../../store/message.js';
import { type State, tablesIndex } from '../../../store/state.js';
import type { StateHolder } from '../../../store/state-holder.js';
import { federationRoleTable, roleOf } from '../../global/federation/table.js';
import { areaTable } from '../../links/areas/table.js';
import { configTable } from '../../mesh/config-entries/table.js';
import type { Residency } from '../../residency.js';
import { borderOf } from './border.js';
import { watchRegions } from './table.js';

/** Further places in a request are ignored. */
export const PLACE_COUNT_MAX = 4096;

/** The key of no row. The federation's own row changes with every global write, so no query watches it. */
const REMOVAL_KEY = 'removal';

/** A service in another datacenter. The service is empty for a node there. */
export interface ServicePlace {
  readonly service: string;
  readonly datacenter: string;
}

export interface PlacesQuestion {
  /** The caller's datacenter. */
  readonly datacenter: string;
  readonly places: readonly ServicePlace[];
}

const placeCodec = messageCodec<ServicePlace>({ service: text(1), datacenter: text(2) });

/**
 * Those of some places to which an agent must not send callers from memory: a region lies between the
 * two datacenters, or the other one was removed from the federation. Like `Region.Exit`, it needs no
 * right. A change of the areas ends a wait, too, so that the caller sees a datacenter being unlinked.
 */
export const forbiddenPlaces: ReadEndpoint<PlacesQuestion, readonly ServicePlace[]> = {
  name: 'Region.ForbiddenPlaces',
  kind: 'read',
  rule: demandAll(() => []),
  request: messageCodec<PlacesQuestion>({ datacenter: text(1), places: many(2, placeCodec) }),
  response: listCodec(placeCodec),
  read(state, question, watch) {
    watch.addPrefix(areaTable.name, '');
    watch.addKey(federationRoleTable.name, REMOVAL_KEY);
    const index = Math.max(
      1,
      watchRegions(state, watch),
      tablesIndex(state, configTable, areaTable),
    );
    return { index: index + removalCountOf(state), value: forbiddenAmong(state, question) };
  },
};

/** Wakes the queries of {@link forbiddenPlaces} when a datacenter is removed from the federation. */
export function wakeAtRemovals(
  holder: Pick<StateHolder, 'state' | 'onChanged' | 'wake'>,
): () => void {
  let count = removalCountOf(holder.state);
  return holder.onChanged(() => {
    const before = count;
    count = removalCountOf(holder.state);
    if (count !== before) holder.wake([{ table: federationRoleTable.name, keys: [REMOVAL_KEY] }]);
  });
}

function removalCountOf(state: State): number {
  return roleOf(state).record?.cuts ?? 0;
}

function forbiddenAmong(
  state: State,
  { datacenter: own, places }: PlacesQuestion,
): readonly ServicePlace[] {
  const { gone = [], members = [] } = roleOf(state).record ?? {};
  const borders = new Map<string, Residency | undefined>();
  const keepsIn = (service: string, inside: string, other: string): boolean => {
    if (!borders.has(inside)) borders.set(inside, borderOf(state, inside));
    return service !== '' && borders.get(inside)?.forbidsFailover(service, other) === true;
  };
  return places
    .slice(0, PLACE_COUNT_MAX)
    .filter(
      ({ service, datacenter }) =>
        (gone.includes(datacenter) && !members.includes(datacenter)) ||
        keepsIn(service, own, datacenter) ||
        keepsIn(service, datacenter, own),
    );
}

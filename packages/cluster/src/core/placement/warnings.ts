import { type GroupView, isMajority, nameOf, placeOf } from '../group-view.js';
import { someOf } from '../member.js';
import { serversToReach } from './leader-choice.js';
import type { Place } from './place.js';
import { brokenLinks } from './survival.js';

/** On a leader: the reasons why the group survives less, or runs elsewhere, than its options suggest. */
export function placementWarnings(view: GroupView): readonly string[] {
  const living = serversToReach(view);
  const heard = living.filter((id) => view.contacts.has(id));
  const places = heard.map((id) => placeOf(view, id));
  return [
    crowdedZone(view, places),
    missingOption(view, heard, 'region'),
    missingOption(view, heard, 'zone'),
    heard.length === living.length ? emptyHome(places) : undefined,
    differentHomes(places),
    brokenLink(view),
  ].filter((warning) => warning !== undefined);
}

function crowdedZone(view: GroupView, places: readonly Place[]): string | undefined {
  const zones = distinct(places.map(zoneName));
  if (zones.length < 2) return undefined;
  const crowded = zones.find((zone) =>
    isMajority(view.log.voters, (id) => zoneName(placeOf(view, id)) === zone),
  );
  if (crowded === undefined) return undefined;
  return `${crowded} holds a majority of the votes, so its loss stops the group. It takes three voters in three zones to survive that`;
}

/** A region without zones counts as one zone. */
function zoneName({ region, zone }: Place): string | undefined {
  if (zone === undefined) return region && `the region ${region}`;
  return region === undefined ? `the zone ${zone}` : `the zone ${zone} of ${region}`;
}

function missingOption(
  view: GroupView,
  ids: readonly string[],
  key: 'region' | 'zone',
): string | undefined {
  const lacking = ids.filter((id) => placeOf(view, id)[key] === undefined);
  if (lacking.length === 0 || lacking.length === ids.length) return undefined;
  const names = someOf(lacking.map((id) => nameOf(view, id)));
  return `the option ${key} is missing at ${names}; such a member counts as part of every ${key}`;
}

function emptyHome(places: readonly Place[]): string | undefined {
  const regions = distinct(places.map(({ region }) => region));
  const named = distinct(places.flatMap(({ home }) => home));
  const empty = named.filter((name) => !regions.includes(name));
  if (empty.length === 0) return undefined;
  return `home names ${someOf(empty)}, where no member with a directory runs. The members' regions: ${regions.join(', ') || 'none'}`;
}

function differentHomes(places: readonly Place[]): string | undefined {
  const homes = distinct(places.map(({ home = [] }) => `"${home.join(',')}"`));
  if (homes.length < 2) return undefined;
  return `the members differ in home: ${someOf(homes)}. Each is ranked by its own list`;
}

function brokenLink(view: GroupView): string | undefined {
  const links = brokenLinks(view).map((ends) => ends.map((id) => nameOf(view, id)).join(' and '));
  if (links.length === 0) return undefined;
  return `the link between the voters ${someOf(links)} is broken, and an election may need it`;
}

function distinct(names: readonly (string | undefined)[]): string[] {
  return [...new Set(names)].filter((name) => name !== undefined).sort();
}

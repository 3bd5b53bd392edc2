import type { ClusterOptions } from './cluster.js';
import { HOME_COUNT_MAX, type Place } from './core/placement/place.js';
import { refuseOption } from './errors.js';
import { PLACE_LENGTH_MAX, withoutQuotes } from './options.js';

const SEPARATORS = /[\s,;]+/;

/**
 * The place of a member; undefined if it names none. Letter case, quotes and outer blanks are dropped,
 * since two spellings of one zone would count as two zones.
 */
export function placeFrom(options: ClusterOptions): Place | undefined {
  const region = cleaned(options.region) || undefined;
  const zone = cleaned(options.zone) || undefined;
  const names = [options.home].flat().flatMap((text) => cleaned(text).split(SEPARATORS));
  const home = [...new Set(names)].filter((name) => name !== '');
  if (SEPARATORS.test(region ?? ''))
    refuseOption(
      `region must be one name, without blanks or commas; it is ${JSON.stringify(region)}`,
    );
  if (home.length > HOME_COUNT_MAX)
    refuseOption(`home takes at most ${HOME_COUNT_MAX} regions; it has ${home.length}`);
  if (home.some(({ length }) => length > PLACE_LENGTH_MAX))
    refuseOption(`each region in home must have at most ${PLACE_LENGTH_MAX} characters`);
  if (home.length > 0) return { region, zone, home };
  return (region ?? zone) === undefined ? undefined : { region, zone };
}

function cleaned(text = ''): string {
  return withoutQuotes(text).trim().toLowerCase();
}

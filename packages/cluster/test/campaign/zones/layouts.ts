const inZones = (zones) => [...zones].map((zone) => ({ zone }));
const inRegions = (text, home?) =>
  text.split(' ').map((name) => ({ region: name.slice(0, 2), zone: name.slice(2), home }));
const SIX = 'eu1 eu2 us1 us2 ap1 ap2';

/** The options of each member, and the number of voters unless that is three. */
export const LAYOUTS = {
  'three without places': { places: [{}, {}, {}] },
  'four without places': { places: [{}, {}, {}, {}] },
  'two zones': { places: inZones('aabb') },
  'three zones': { places: inZones('aabbcc') },
  'uneven zones': { places: inZones('aabc') },
  'five voters': { places: inZones('aaabbc'), expect: 5 },
  'three regions': { places: inRegions(SIX) },
  'uneven regions': { places: inRegions('eu1 eu2 us1 ap1') },
  'three homes': { places: inRegions(SIX, 'eu,us,ap') },
  'uneven homes': { places: inRegions('eu1 eu2 us1 ap1', 'eu,us,ap') },
  'one home': { places: inRegions('eu1 eu2 eu3 us1', 'eu') },
};

const oneWay = (ms) => ({ latency: { type: 'uniform', minMs: ms, maxMs: ms + 2 } });
const LINKS = { 'eu,us': oneWay(20), 'ap,us': oneWay(30), 'ap,eu': oneWay(40) };
const NEAR = oneWay(0.2);

export const linkBetween = (one, other) => LINKS[String([one.region, other.region].sort())] ?? NEAR;

/** The name of the zone or the region of a place. */
export const domainOf = (kind, { region = '', zone = '' }) =>
  kind === 'region' ? region : region + zone;

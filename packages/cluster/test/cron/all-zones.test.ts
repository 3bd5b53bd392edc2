import { expect, test } from 'vitest';
import { daysOfChange, expectRuleAround, offsetsOn } from './watched-clock.js';

const MINUTES = [-2_880, -1_440, -120, -60, -30, -15, 0, 15, 30, 60, 120, 1_440];

/** One zone stands for all that change together, unless ALL_ZONES is set. */
const kindOf = ({ zone, dayMs }) =>
  `${dayMs} ${process.env['ALL_ZONES'] ? zone : offsetsOn(zone, dayMs)}`;

test('ticks follow the rule at each change of a year, in every zone', () => {
  const changes = Intl.supportedValuesOf('timeZone').flatMap((zone) =>
    daysOfChange(zone, 2027).map((dayMs) => ({ zone, dayMs })),
  );
  expect(changes.length).toBeGreaterThan(100);
  const kinds = new Map(changes.map((change) => [kindOf(change), change]));
  for (const { zone, dayMs } of kinds.values()) expectRuleAround(zone, dayMs, MINUTES);
}, 300_000);

test('ticks follow the rule when Samoa skips a whole day', () => {
  expectRuleAround('Pacific/Apia', Date.parse('2011-12-30'), MINUTES);
});

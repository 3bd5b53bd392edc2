import { expect, test } from 'vitest';
import type { SimulationDescription } from './description.js';
import { createLinkBetween } from './site-links.js';

test('a matrix gives each direction its latency, and the options of sites override it', () => {
  const matrix = {
    places: ['x', 'y'],
    oneWayMs: [
      [0, 4],
      [6, 0],
    ],
  };
  const slow = { latency: { type: 'fixed', ms: 90 } };
  const siteLinks = [
    { from: 'east', to: 'west', link: { lossRatio: 0.5 } },
    { from: 'west', to: 'east', link: slow },
  ];
  const sites = ['east', 'east', 'east', 'west'];
  const placeOf = new Map(sites.map((site, index) => [`m-${index}`, { site, index }]));
  const description = { matrix, siteLinks } as unknown as SimulationDescription;
  const between = createLinkBetween(description, placeOf);
  const fixed = (ms: number) => ({ latency: { type: 'fixed', ms } });
  expect(between?.('m-0', 'm-1')).toEqual(fixed(4));
  expect(between?.('m-1', 'm-0')).toEqual(fixed(6));
  // The third member is at the first place again.
  expect(between?.('m-2', 'm-1')).toEqual(fixed(4));
  expect(between?.('m-0', 'm-2')).toEqual({});
  expect(between?.('m-0', 'm-3')).toEqual({ ...fixed(4), lossRatio: 0.5 });
  expect(between?.('m-3', 'm-0')).toEqual(slow);
});

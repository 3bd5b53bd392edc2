const test = 'src/core/invariants.property.test.ts';

export const mistakes = [
  {
    name: 'an advert that leads back here becomes a route',
    file: 'core/route-table.ts',
    text: 'path.includes(own) || ',
    replacement: '',
    test,
  },
  {
    name: 'a neighbour is offered a route through itself',
    file: 'core/route-table.ts',
    text: 'avoids(route, [neighbour])',
    replacement: 'avoids(route, [])',
    test,
  },
  {
    name: 'adverts change under a version that a neighbour holds',
    file: 'core/advertiser.ts',
    text: 'this.#version += 1;\n    for',
    replacement: 'for',
    test,
  },
  {
    name: 'a neighbour gets more adverts than fit a message',
    file: 'core/advertiser.ts',
    text: 'limit.fits(name) ? found.get(name) : undefined',
    replacement: 'found.get(name)',
    test,
  },
  {
    name: 'a busy link excuses the pings of a server that answers only heartbeats',
    file: 'core/neighbour.ts',
    text: ' && this.askedAtMs < sinceMs',
    replacement: '',
    test: 'test/safety/busy-links.test.ts',
  },
  {
    name: 'a ping that times out on a busy link makes its server unreachable',
    file: 'node/open-pings.ts',
    text: '!hasTimedOut || !this.#isDelayed(areaId, server, sentAtMs)',
    replacement: 'true',
    test: 'test/safety/busy-links.test.ts',
  },
];

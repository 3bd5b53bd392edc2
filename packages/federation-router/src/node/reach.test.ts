import { RpcError } from '@konsul/rpc';
import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { createFederationRouter, createReach, type Reach, type ReachOptions } from '../index.js';
import { encodeAdverts } from '../wire/adverts.js';

/** The chain a - b - c, with one server each. Those in `down` neither call nor answer. */
function createChain(options: Partial<ReachOptions> = { mayRelay: () => true }) {
  const clock = new VirtualClock();
  const down = new Set<string>();
  const sites = new Map<string, Reach>();
  const start = (own: string, ...links: readonly string[]): Reach => {
    const router = createFederationRouter({ localDatacenter: own, ping: async () => true, clock });
    for (const datacenter of links) {
      router.addArea(datacenter);
      const endpoint = { host: datacenter, port: 1 };
      router.serverJoined(datacenter, { name: `s.${datacenter}`, datacenter, endpoint });
    }
    const pool: ReachOptions['pool'] = {
      async call({ host }, _method, body) {
        const site = down.has(own) || down.has(host) ? undefined : sites.get(host);
        if (site === undefined) throw new RpcError('DIAL_FAILED', 'connection refused');
        return site.answer({ datacenter: own, nodeName: 's' }, body);
      },
      renew: async () => false,
    };
    const reach = createReach({ localDatacenter: own, router, pool, clock, ...options });
    sites.set(own, reach);
    reach.start();
    return reach;
  };
  const [a, b, c] = [start('a', 'b'), start('b', 'a', 'c'), start('c', 'b')];
  const changes: string[] = [];
  a.on('route-changed', ({ datacenter, path }) => {
    changes.push(`${datacenter}: ${path?.join(' ') ?? 'none'}`);
  });
  const pass = async (durationMs: number): Promise<void> => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 10) {
      clock.advanceBy(10);
      // Let the answers to heartbeats arrive.
      await new Promise(setImmediate);
    }
  };
  return { a, b, c, pass, down, changes };
}

test('a route through a hub is found, withdrawn when its end fails, and found again', async () => {
  const { a, b, pass, down, changes } = createChain();
  await pass(1000);
  expect(a.routesTo('c')).toMatchObject([{ path: ['b', 'c'], serverName: 's.b' }]);
  down.add('c');
  await pass(2000);
  expect(a.datacenters()).toEqual(['b']);
  expect(b.failuresOf('c')).toMatchObject([{ type: 'not-connected', server: 's.c' }]);
  down.clear();
  await pass(1000);
  expect(changes).toEqual(['b: b', 'c: b c', 'c: none', 'c: b c']);
});

test('a hub warns once of the datacenters that do not fit its adverts', async () => {
  const warn = vi.fn();
  const logger = { ...silentLogger, warn, child: () => logger };
  const { a, b, c, pass } = createChain({ mayRelay: (_, to) => to !== 'a', logger });
  const behind = Array.from({ length: 256 }, (_, at) => ({ path: [`x${100 + at}`], costMs: 1 }));
  c.stop();
  vi.spyOn(c, 'answer').mockReturnValue(encodeAdverts(behind));
  await pass(3000);
  expect([b.leftOut(), a.routesTo('x354').length, a.routesTo('x355')]).toEqual([['x355'], 1, []]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('256'), { datacenters: 'x355' }]]);
});

test('by default a hub advertises nothing', async () => {
  const { a, pass } = createChain({});
  await pass(2000);
  expect(a.datacenters()).toEqual(['b']);
});

test('a name that no advert can carry is refused', () => {
  expect(() => createChain({ localDatacenter: 'eu.west' })).toThrow(
    /INVALID_CONFIG.*localDatacenter must be 1 to 63 .*"eu.west"/,
  );
});

test('an isRefusal that throws counts as no refusal', async () => {
  const isRefusal = (): boolean => {
    throw new TypeError('a defect of the caller');
  };
  const { b, pass, down } = createChain({ isRefusal });
  down.add('c');
  await pass(2000);
  expect(b.failuresOf('c')).toMatchObject([{ type: 'not-connected', server: 's.c' }]);
});

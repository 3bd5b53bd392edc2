import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { createReach, type Reach, type ReachOptions } from '../index.js';
import { decodeAdverts, encodeAdverts } from '../wire/adverts.js';

/** A hub with the spokes s0, s1 and so on. The test may replace their ways to answer. */
function createHub(spokeCount: number) {
  const clock = new VirtualClock();
  const sites = new Map<string, Pick<Reach, 'answer'>>();
  const mayRelay = vi.fn(() => true);
  const policy = { version: 1 };
  const onRevised = vi.fn();
  const logger = { debug() {}, info() {}, warn() {}, error: vi.fn() };
  let byteCount = 0;
  const start = (own: string, links: readonly string[]): Reach => {
    const places = links.map((datacenter) => ({
      areaId: datacenter,
      datacenter,
      servers: [{ name: `s.${datacenter}`, datacenter, endpoint: { host: datacenter, port: 1 } }],
    }));
    const router = { datacenters: () => places as never, serverSilent() {}, serverHeard() {} };
    const pool: ReachOptions['pool'] = {
      async call({ host }, _method, body) {
        const answer = sites.get(host)?.answer({ datacenter: own, nodeName: 's' }, body);
        if (answer === undefined) throw new Error('no answer');
        if (own === 's0' || host === 's0') byteCount += body.length + answer.length;
        return answer;
      },
      renew: async () => false,
    };
    const reach = createReach({
      localDatacenter: own,
      router,
      pool,
      clock,
      mayRelay,
      policyVersion: () => policy.version,
      ...(own === 's0' && { onRevised, logger }),
    });
    sites.set(own, reach);
    reach.start();
    return reach;
  };
  const names = Array.from({ length: spokeCount }, (_, at) => `s${at}`);
  const hub = start('hub', names);
  const [s0, s1] = names.map((name) => start(name, ['hub'])) as [Reach, Reach];
  /** Lets two seconds pass, and returns the bytes on the link of s0. */
  const pass = async (): Promise<number> => {
    byteCount = 0;
    for (let count = 0; count < 40; count += 1) {
      clock.advanceBy(50);
      await new Promise(setImmediate);
    }
    return byteCount;
  };
  return { hub, s0, s1, sites, mayRelay, onRevised, logger, policy, pass };
}

test.each([3, 20])(
  'an idle link, a revision and a loss cost little among %i spokes',
  async (count) => {
    const { s0, s1, sites, mayRelay, onRevised, pass } = createHub(count);
    await pass();
    mayRelay.mockClear();
    expect(await pass()).toBe(144);
    expect(mayRelay).not.toHaveBeenCalled();
    const revised: string[] = [];
    onRevised.mockImplementation((name) => void revised.push(name));
    s1.publish(7);
    expect(await pass()).toBeLessThan(220);
    expect([revised, s0.routesTo('s1')[0]?.revision]).toEqual([['s1'], 7]);
    sites.delete('s1');
    expect(await pass()).toBeLessThan(220);
    expect(s0.datacenters()).toHaveLength(count - 1);
  },
);

test('a rejection of onRevised is logged', async () => {
  const { s1, onRevised, logger, pass } = createHub(2);
  await pass();
  const error = new Error('no data');
  onRevised.mockRejectedValue(error);
  s1.publish(7);
  await pass();
  expect(logger.error.mock.calls).toMatchObject([
    ['onRevised failed', { datacenter: 's1', error }],
  ]);
});

test('a new policy withdraws routes', async () => {
  const { s0, mayRelay, policy, pass } = createHub(2);
  await pass();
  mayRelay.mockReturnValue(false);
  policy.version += 1;
  await pass();
  expect(s0.datacenters()).toEqual(['hub']);
});

test('a server that names no cursor gets only whole lists, and vouches for nothing', async () => {
  const { hub, s0, s1, sites, pass } = createHub(4);
  s0.publish(7);
  await pass();
  s0.stop();
  const answer = vi.fn<Reach['answer']>(() => encodeAdverts([]));
  sites.set('s0', { answer });
  await pass();
  expect(s1.routesTo('s0').map(({ revision }) => revision)).toEqual([undefined]);
  answer.mockClear();
  s1.publish(8);
  sites.delete('s3');
  await pass();
  const pushed = answer.mock.calls.map(([, body]) => body).filter(({ length }) => length > 0);
  const asked = hub.answer({ datacenter: 's0', nodeName: 's' }, new Uint8Array(0));
  const whole = [{ path: ['s1'] }, { path: ['s2'] }];
  expect([...pushed, asked].map(decodeAdverts)).toMatchObject([whole, whole]);
});

test('a revision that is no safe integer is refused', () => {
  expect(() => createHub(2).hub.publish(0.5)).toThrow(/revision must be a safe integer.*0\.5/);
});

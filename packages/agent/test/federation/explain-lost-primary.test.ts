import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { type DatacenterCalls, inFederation } from './simulated-calls.js';

test('a secondary without its primary says first that global data cannot be written', () =>
  inFederation({}, async ({ federation, dc2, until }) => {
    const explain = () => dc2.ok<api.Explanation>('GET internal/explain/dc2');
    expect(JSON.stringify(await explain())).not.toContain('cannot be written');
    federation.world.crash('dc1-server1');
    await until(async () =>
      (await explain()).Causes.some(({ Cause }) => Cause === 'global-data-at-risk'),
    );
    const { Headline, Verdicts, Causes } = await explain();
    expect(Headline).toMatch(/^dc2 works.*, but global data cannot be written$/);
    expect(Verdicts?.[0]?.Title).toMatch(/ global data cannot be written$/);
    expect(Causes.map(({ Cure }) => Cure).join()).not.toContain('set-aside');
  }));

const THREE = ['dc1', 'dc2', 'dc3'];

function explainAt(site: DatacenterCalls, name: string = site.name): Promise<api.Explanation> {
  return site.ok(`GET internal/explain/${name}`);
}

test('no spoke of a lost hub is told to promote itself, or that another one does not work', () =>
  inFederation({ datacenters: THREE, topology: 'hub' }, async ({ federation, dc2, dc3 }) => {
    federation.world.crash('dc1-server1');
    await federation.sleep(30_000);
    for (const [spoke, other] of [
      [dc2, 'dc3'],
      [dc3, 'dc2'],
    ] as const) {
      const { Headline, Causes } = await explainAt(spoke);
      expect(Headline).toMatch(/ works.*, but global data cannot be written$/);
      expect(Causes.map(({ Cause }) => Cause)).not.toContain('primary-unreachable');
      expect(Causes.find(({ Cause }) => Cause === 'federation-unreachable')?.Evidence).toEqual([
        `${spoke.name} is a secondary of dc1`,
        `secondaries without a route from here: ${other}`,
      ]);
      expect(await explainAt(spoke, other)).toMatchObject({
        Working: false,
        Headline: `${other} cannot be reached from here`,
        Verdicts: [{ Status: 'critical', Detail: expect.stringContaining('may still work') }],
      });
    }
    // A mistyped name must not pass for a datacenter that may still work.
    const { Headline, Verdicts } = await explainAt(dc2, 'dc9');
    expect(JSON.stringify([Headline, Verdicts])).not.toMatch(/cannot be reached|may still work/);
  }));

test('a spoke does not work if its living hub says so', () =>
  inFederation({ datacenters: THREE, topology: 'hub' }, async ({ federation, dc2 }) => {
    federation.world.crash('dc3-server1');
    await federation.sleep(30_000);
    expect((await explainAt(dc2, 'dc3')).Headline).toBe('dc3 does not work');
  }));

test.each([
  { sides: [['dc2']], advised: ['dc2'] },
  { sides: [['dc2', 'dc3']], advised: ['dc2', 'dc3'] },
  { sides: [['dc2', 'dc3'], ['dc4']], advised: ['dc2', 'dc3'] },
  {
    sides: [
      ['dc2', 'dc3'],
      ['dc4', 'dc5'],
    ],
    advised: [],
  },
])('of the sides $sides, a promotion is advised in $advised', ({ sides, advised }) =>
  inFederation({ datacenters: ['dc1', ...sides.flat()] }, async ({ federation }) => {
    federation.world.crash('dc1-server1');
    if (sides.length > 1)
      federation.world.partition(sides.map((side) => federation.namesIn(...side)));
    await federation.sleep(30_000);
    for (const name of sides.flat()) {
      const answer = await federation.agent(name).request('GET', `/v1/internal/explain/${name}`);
      const causes = answer.json<api.Explanation>().Causes.map(({ Cause }) => Cause);
      expect(causes.filter((cause) => /^(primary|federation)-unreachable$/.test(cause))).toEqual([
        advised.some((one) => one === name) ? 'primary-unreachable' : 'federation-unreachable',
      ]);
    }
  }),
);

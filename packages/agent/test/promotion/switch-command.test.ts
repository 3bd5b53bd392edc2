import { expect, test } from 'vitest';
import { type } from '../cures/operator.js';
import { inFederation } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);
/** The old primary learns of the switch one delay before the others. */
const latency = { type: 'uniform', minMs: 100, maxMs: 400 } as const;

test.each(SEEDS.flatMap((seed) => ['dc2', 'dc3'].map((at) => ({ seed, at }))))(
  '`datacenter remove` at $at works right after `switch` (seed $seed)',
  ({ seed, at }) =>
    inFederation({ seed, datacenters: ['dc1', 'dc2', 'dc3'], latency }, async (scenario) => {
      await type(scenario, {
        command: 'konsul datacenter switch -yes dc2',
        at: at === 'dc2' ? 'dc1' : at,
      });
      await type(scenario, { command: 'konsul datacenter remove -yes dc1', at });
    }),
);

test.each([
  { status: 500, failingCount: 2, askedCount: 3, isWarned: false },
  { status: 403, failingCount: 99, askedCount: 1, isWarned: true },
  { status: 500, failingCount: 99, askedCount: 3, isWarned: true },
])(
  '`switch` asks $askedCount times if $failingCount calls take 5 s and end with $status',
  (given) =>
    inFederation({}, async ({ federation }) => {
      const host = hostAt(federation.agent('dc1'));
      const { http } = host;
      let isSwitched = false;
      let askedCount = 0;
      const failing: typeof http = async (request) => {
        isSwitched ||= request.method === 'PUT' && request.url.pathname.endsWith('/switch');
        const isAsked = isSwitched && request.url.searchParams.get('dc') === 'dc2';
        if (isAsked) askedCount += 1;
        if (!isAsked || askedCount > given.failingCount) return await http(request);
        await federation.sleep(5000);
        return { status: given.status, headers: {}, body: new Uint8Array() };
      };
      const { code, stderr } = await Object.assign(host, {
        http: failing,
        env: { KONSUL_HTTP_TOKEN: federation.token },
        pause: federation.sleep,
        nowMs: () => federation.world.clock.nowMs(),
      }).run('datacenter', 'switch', '-yes', 'dc2');
      expect([code, askedCount], stderr).toEqual([0, given.askedCount]);
      expect(stderr.includes('not confirmed')).toBe(given.isWarned);
    }),
);

test('`federate` outside the federation does not wait to learn of the switch', () =>
  inFederation({ datacenters: ['dc1', 'dc2', 'dc3'] }, async (scenario) => {
    const { federation } = scenario;
    await type(scenario, { command: 'konsul datacenter remove -yes dc3', at: 'dc1' });
    await federation.sleep(10_000);
    const { code, stdout, stderr } = await Object.assign(hostAt(federation.agent('dc3')), {
      env: { KONSUL_HTTP_TOKEN: federation.token },
      pause: federation.sleep,
    }).run('datacenter', 'federate', '-yes', '-primary=dc2', '-secondary=dc1');
    expect([code, stderr], stdout).toEqual([0, '']);
    expect(stdout).toContain('dc2 becomes the primary');
  }));

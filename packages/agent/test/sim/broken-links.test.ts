import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';

const HEALTH = 'GET operator/autopilot/health';

test.each([
  [3, 0, 'There is still a leader'],
  [5, 1, 'The datacenter survives the loss of 1 server'],
])('of %i servers, a cut between followers leaves a tolerance of %i', (serverCount, count, text) =>
  inFederation(
    { datacenters: ['dc1'], serverCount, clientCount: 1 },
    async ({ federation, dc1, until }) => {
      const health = async () => (await dc1.ask(HEALTH)).json<api.OperatorHealthReply>();
      await until(async () => (await health()).FailureTolerance === count + 1);
      const { Servers } = await health();
      const [one = '', other = ''] = Servers.flatMap(({ Leader, Name }) =>
        Leader ? [] : Name,
      ).sort();
      const heal = federation.world.block([one], [other]);
      await federation.sleep(10_000);

      const pair = `${one} and ${other} cannot call each other`;
      const verdict = { Status: 'warning', Detail: `${text}, but ${pair}.` };
      expect(await health()).toMatchObject({ FailureTolerance: count, Warnings: [pair] });
      expect(await dc1.ok('GET internal/ui/now')).toMatchObject({ Verdict: verdict });
      expect(await dc1.ok('GET internal/ui/datacenters')).toMatchObject([
        { FailureTolerance: count },
      ]);
      const { text: explained } = await dc1.ask('GET internal/explain/dc1');
      expect(explained).toContain('servers-cut');
      expect(explained).toContain(verdict.Detail);
      const leader = federation.agent(Servers.find(({ Leader }) => Leader)?.Name ?? '');
      const { text: scrape } = await leader.request('GET', '/v1/agent/metrics/prometheus', {
        token: federation.token,
      });
      expect(scrape).toMatch(new RegExp(`autopilot_failure_tolerance\\S* ${count}\n`));
      expect(scrape.match(/autopilot_link_broken\S+ 1\n/g)).toEqual([
        expect.stringContaining(`peer="${other}"`),
      ]);

      heal();
      await until(async () => (await health()).FailureTolerance === count + 1);
    },
  ),
);

test.each([1, 2, 3])('a restart of each server breaks no link, seed %i', async (seed) => {
  const lines: string[] = [];
  const onLog = (_: unknown, line: string): void => void lines.push(line);
  await inFederation(
    { seed, datacenters: ['dc1'], serverCount: 3, onLog },
    async ({ federation }) => {
      for (const name of federation.namesIn('dc1')) {
        federation.world.crash(name);
        await federation.sleep(seed ** 2 * 2000);
        federation.world.restart(name);
        await federation.sleep(10_000);
      }
    },
  );
  expect(lines.filter((line) => line.includes('cannot call'))).toEqual([]);
});

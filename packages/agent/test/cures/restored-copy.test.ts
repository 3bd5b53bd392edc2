// A hub returns from a backup that is older than the rebuild of its shop, which is healthy.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';
import { hostAt } from '../support/agent-commands.js';
import { rebuild } from './rebuild.js';

test.each(['its own cluster', 'a new cluster'])(
  'a copy that is restored in %s says so, until its source confirms it',
  async (place) => {
    const datacenters = ['head', 'hub', 'shop'];
    const federation = await simulateFederation({ seed: 1, datacenters, acl: false });
    const must = async (datacenter: string, line: string, body?: unknown) => {
      const [method = '', path = ''] = line.split(' ');
      const answer = await federation.agent(datacenter).request(method, `/v1/${path}`, { body });
      expect(answer.status, answer.text).toBe(200);
      return answer;
    };
    const until = async (state: api.CopyState) => {
      for (;;) {
        await federation.sleep(2000);
        const copy = (await must('hub', 'GET mirror')).json<api.Mirror[]>()[0]?.Copies[0];
        if (copy?.State === state && (state === 'current' || /rebuilt/.test(copy.Reason)))
          return copy;
      }
    };
    const konsul = async (line: string) => {
      const host = Object.assign(hostAt(federation.agent('hub')), { pause: federation.sleep });
      return (await host.run('mirror', ...line.split(' '))).stdout;
    };
    await federation.run(async () => {
      await must('shop', 'PUT kv/out/total', '100');
      await must('shop', 'PUT kv/out/order', 'open');
      await must('hub', 'POST mirror', { From: 'shop', Prefix: 'out/', To: 'in/' });
      await until('current');
      const backup = (await must('hub', 'GET snapshot')).bytes;
      await rebuild(federation, 'shop');
      expect(await until('replaced')).not.toHaveProperty('FromBackup');
      expect(await konsul('write-back -yes in/')).not.toContain('backup');
      await must('shop', 'PUT kv/out/total', '1200');
      await must('shop', 'DELETE kv/out/order');

      if (place === 'a new cluster') await rebuild(federation, 'hub');
      await must('hub', 'PUT snapshot?force&recover', backup);
      expect(await until('replaced')).toMatchObject({ FromBackup: true });
      federation.world.crash(federation.namesIn('hub')[0] ?? '');
      federation.world.restart(federation.namesIn('hub')[0] ?? '');
      await federation.sleep(10_000);
      await until('replaced');
      expect(await konsul('list')).toMatch(
        /the copy itself comes from a backup.*\n.*mirror accept in\/\n +Only if .*write-back/,
      );
      const plan = await konsul('write-back -overwrite in/');
      expect(plan).toMatch(/out\/total: 4 bytes -> 3 bytes\n.*comes from a backup.*\n.*accept/);
      expect(plan).not.toContain('1200');
      expect(await konsul('write-back -overwrite -show-values in/')).toContain(
        'out/total: "1200" -> "100"',
      );
      expect(await konsul('write-back in/')).toContain('comes from a backup');
      expect((await must('shop', 'GET kv/out/total?raw')).text).toBe('1200');

      await konsul('accept in/');
      expect(await until('current')).not.toHaveProperty('FromBackup');
      // The source confirms this copy without a change of its keys.
      await must('hub', 'PUT snapshot?force', (await must('hub', 'GET snapshot')).bytes);
      expect(await until('current')).not.toHaveProperty('FromBackup');
      await rebuild(federation, 'shop');
      expect(await until('replaced')).not.toHaveProperty('FromBackup');
    });
  },
);

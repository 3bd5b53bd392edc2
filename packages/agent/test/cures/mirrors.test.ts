import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { cure, type } from './operator.js';

const MIRROR = { From: 'dc2', Prefix: 'out/', To: 'in/' };

test('a copy above its quota continues with the command that the list prints', () =>
  inFederation({ acl: false }, async (scenario) => {
    const { dc1, dc2 } = scenario;
    await dc1.ok('POST mirror', { ...MIRROR, MaxBytes: 1000 });
    await dc2.ok('PUT kv/out/big', 'x'.repeat(2000));
    const finish = (printed: string) => {
      const [command = ''] = /konsul mirror update .*/.exec(printed) ?? [];
      return type(scenario, { command, at: 'dc1', values: { SIZE: '1MiB' } });
    };
    const steps = [{ command: 'konsul mirror list', at: 'dc1' }];
    await cure(scenario, { cause: 'mirror-stopped', at: 'dc1', name: 'dc1', steps, finish });
    expect((await dc1.key('in/big'))?.value).toHaveLength(2000);
  }));

test('the copy of a source that is gone is deleted, and leaves its keys', () =>
  inFederation({ acl: false }, async (scenario) => {
    const { dc1, dc2, federation, until } = scenario;
    await dc2.ok('PUT kv/out/stock', '12');
    await dc1.ok('POST mirror', MIRROR);
    await until(async () => (await dc1.key('in/stock')) !== undefined);
    for (const name of federation.namesIn('dc2')) federation.world.crash(name);
    await federation.sleep(150_000);
    const steps = [{ command: 'konsul mirror delete', at: 'dc1', more: ['in/'] }];
    await cure(scenario, { cause: 'mirror-unreachable', at: 'dc1', name: 'dc1', steps });
    expect((await dc1.key('in/stock'))?.value).toBe('12');
  }));

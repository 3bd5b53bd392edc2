import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { behindBalancer, callsOf, succeed } from './balanced-calls.js';
import { servedIds, tokenWith } from './heartbeat-fleet.js';
import { addTarget } from './simulated-target.js';

const INGRESS = '10.7.0.1';

function instance(ID: string): object {
  const [Name] = ID.split('-');
  const Check = { HTTP: `http://localhost/${Name}`, Interval: '5s', Timeout: '1s' };
  return { ID, Name, Address: INGRESS, Port: 80, Check };
}

test('while an ingress is down, no registration removes another service behind it', async () => {
  const displaced: string[] = [];
  const onLog = (_: unknown, line: string): void =>
    void (line.includes('displaced') && displaced.push(line));
  const options = { datacenters: ['dc1'], config: behindBalancer, onLog };
  await inFederation(options, async ({ federation, dc1 }) => {
    const ingress = addTarget(federation.world, INGRESS);
    const tokens = new Map<string, string>();
    for (const name of ['shop', 'billing', 'search', 'mail']) {
      tokens.set(name, await tokenWith(dc1, name, `service "${name}" { policy = "write" }`));
    }
    const register = (id: string): Promise<void> => {
      const call = callsOf(federation, { token: tokens.get(id.split('-')[0] ?? '') ?? '' });
      return succeed(call, 'PUT service/register', instance(id));
    };
    const served = async (): Promise<string[]> =>
      (await Promise.all([...tokens.keys()].map((name) => servedIds(dc1, name)))).flat();
    const duringOutage = async (...ids: readonly string[]): Promise<void> => {
      ingress.answer = undefined;
      await federation.sleep(45_000);
      for (const id of ids) await register(id);
      ingress.answer = '200 OK';
      await federation.sleep(10_000);
    };
    for (const id of ['shop-1', 'billing-1', 'billing-2', 'search-1']) await register(id);
    await federation.sleep(10_000);

    await duringOutage('shop-1', 'billing-1', 'mail-1');
    expect(await served()).toEqual(['shop-1', 'billing-1', 'billing-2', 'search-1', 'mail-1']);
    expect(displaced).toEqual([]);

    await duringOutage('shop-2');
    expect(await served()).toEqual(['shop-2', 'billing-1', 'billing-2', 'search-1', 'mail-1']);
    expect(displaced).toEqual([expect.stringMatching(/shop-1.*shop-2/)]);
  });
});

import type * as api from '@konsul/client/api';
import type { DemoStep } from '../demo-model.js';
import { send } from '../requests.js';
import type { DemoStage } from '../stage.js';
import { clientOf, type DemoDatacenter, demoNodes } from '../tour-topology.js';

const KEY = 'global/shop/currency';
const SHOP = JSON.stringify({
  Name: 'shop',
  Check: { TTL: '1h', Status: 'passing' },
} satisfies api.AgentServiceRegistration);

/** Shows how a value that crashes a service is rolled back before it gets past the first wave. */
export const rolloutStep: DemoStep<DemoStage> = {
  title: 'A bad global value goes out in waves, and crashes a service in dc2',
  expectation: 'dc2 takes the value back by itself, and dc1 never sees it',
  agents: demoNodes,
  async run(stage) {
    await stage.konsul('dc2', 'kv', 'put', KEY, 'EUR');
    await send(stage, 'dc2', { path: '/v1/agent/service/register', body: SHOP });
    const before = await read(stage, 'dc1');
    await stage.konsul(
      'dc1',
      'rollout',
      'start',
      '-id=bad',
      '-wave=dc2',
      '-hold=1m',
      `${KEY}=EURO`,
    );
    if (!(await becomes(stage, 'EURO'))) return { holds: false, saw: 'dc2 never got the value' };
    await stage.konsul('dc2', 'kv', 'get', KEY);
    await stage.konsul('dc1', 'kv', 'get', KEY);
    stage.screen.line('The service "shop" in dc2 reads the value, and fails its check:');
    await send(stage, 'dc2', { path: '/v1/agent/check/fail/service:shop?note=no+such+currency' });
    const isBack = await becomes(stage, 'EUR');
    await stage.konsul('dc2', 'kv', 'get', KEY);
    await stage.until(async () => {
      const { text } = await stage.ask(clientOf('dc1'), 'rollout', 'list');
      return text.includes('halted') || undefined;
    });
    const { text } = await stage.konsul('dc1', 'rollout', 'list');
    const after = await read(stage, 'dc1');
    // The key's index would have risen if dc1 had served the new value even for a moment.
    const isUntouched = after.value === 'EUR' && after.index === before.index;
    await stage.http(clientOf('dc2'), '/v1/agent/service/deregister/shop', { method: 'PUT' });
    return { holds: isBack && isUntouched && text.includes('no such currency'), saw: text };
  },
};

async function read(
  stage: DemoStage,
  datacenter: DemoDatacenter,
): Promise<{ readonly value: string; readonly index: string | null }> {
  const { text, headers } = await stage.http(clientOf(datacenter), `/v1/kv/${KEY}?raw`);
  return { value: text, index: headers.get('X-Consul-Index') };
}

/** Waits until dc2 serves a value. @returns whether it did in time. */
async function becomes(stage: DemoStage, value: string): Promise<boolean> {
  const isThere = async (): Promise<true | undefined> =>
    (await read(stage, 'dc2')).value === value || undefined;
  return (await stage.until(isThere)) === true;
}

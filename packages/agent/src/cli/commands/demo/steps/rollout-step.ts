import type * as api from '@konsul/client/api';
import type { DemoStep } from '../demo-model.js';
import { CURRENCY_KEY, shopIn } from '../shop.js';
import type { DemoStage } from '../stage.js';
import { clientOf, demoNodes } from '../tour-topology.js';

const START = ['rollout', 'start', '-id=typo', '-wave=dc1', `${CURRENCY_KEY}=EURO`];
const CORRECT = ['rollout', 'start', '-wave=dc1', '-hold=2s', '-wait', `${CURRENCY_KEY}=CHF`];

/** Shows how a value that breaks a service is rolled back before it gets past the first wave. */
export const rolloutStep: DemoStep<DemoStage> = {
  title: 'A bad change rolls itself back',
  explanation: [
    'The service "shop" runs in both datacenters, and fails its health check on an unknown currency.',
    'A rollout changes global data in waves, here dc1 first. If a check fails, the old value returns.',
  ],
  expectation:
    'dc1 got EUR back automatically, dc2 never served EURO, and a good value reached both',
  agents: demoNodes,
  async run(stage) {
    for (const shop of [shopIn(stage, 'dc1'), shopIn(stage, 'dc2')]) await shop.start();
    for (const name of ['dc1', 'dc2']) {
      if (!(await shopIn(stage, name).untilHealthy()))
        throw new Error(`no healthy shop in ${name}`);
    }
    const before = await indexInSecondWave(stage);
    await stage.prepare('dc1', ...START);
    const reason = await stage.until(async () => {
      const { text } = await stage.http(clientOf('dc1'), '/v1/rollout/typo');
      const { State, Reason }: api.Rollout = JSON.parse(text);
      return State === 'halted' ? Reason : undefined;
    });
    await stage.konsul('dc1', 'rollout', 'list');
    await stage.untilPrinted('dc1', ['kv', 'get', CURRENCY_KEY], 'EUR');
    const { text } = await stage.konsul('dc1', 'kv', 'get', CURRENCY_KEY);
    const isBack = text === 'EUR' && (await shopIn(stage, 'dc1').untilHealthy());
    const isUntouched = (await indexInSecondWave(stage)) === before;
    await stage.prepare('dc1', ...CORRECT);
    await stage.untilPrinted('dc2', ['kv', 'get', CURRENCY_KEY], 'CHF');
    const good = await stage.konsul('dc2', 'kv', 'get', CURRENCY_KEY);
    return {
      holds: good.text === 'CHF' && isBack && isUntouched && reason?.includes('shop') === true,
      saw: `${reason ?? 'no rollback'}; dc1 recovered: ${isBack}; dc2 untouched: ${isUntouched}`,
    };
  },
};

/** The key's index in dc2. It rises if dc2 serves another value, even for a moment. */
async function indexInSecondWave(stage: DemoStage): Promise<string | null> {
  const { headers } = await stage.http(clientOf('dc2'), `/v1/kv/${CURRENCY_KEY}`);
  return headers.get('X-Consul-Index');
}

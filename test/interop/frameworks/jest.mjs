import { step } from '../peers/peer-test.mjs';

const TEST = `
const { promisify } = require('node:util');
const { startPrivateCluster } = require('@konsul/cluster');
const { sessionStore } = require('@konsul/cluster/session');
const { connectStore, startCluster } = require('@konsul/cluster');

test('a private cluster works', async () => {
  if (process.env.FAKES === 'later') jest.useFakeTimers();
  const cluster = await startPrivateCluster();
  const store = await cluster.openStore({ directory: 'data', expect: 1 });
  const mails = store.queue('mails');
  await store.lock('mails', () => mails.add('ann', { delayMs: 5 }));
  expect(await new Promise((resolve) => mails.work(resolve))).toBe('ann');
  expect(await promisify(sessionStore(store).get)('unknown')).toBeNull();
  await cluster.close();
});

test('a client reaches a member', async () => {
  const options = { name: 'shop', secret: process.env.CLUSTER_SECRET };
  const cluster = await startCluster(options);
  await cluster.openStore({ directory: process.env.DATA + process.env.FAKES, expect: 1 });
  const client = connectStore(options);
  expect(await client.map('stock').increment('tea')).toBe(1);
  await client.close();
  await cluster.close();
});
`;

export async function runJest(project) {
  project.write('cluster.test.cjs', TEST);
  const cases = [
    ['none', 'real timers'],
    ['later', 'useFakeTimers'],
    ['first', 'fake timers before the first import'],
  ];
  for (const [FAKES, title] of cases) {
    const config = JSON.stringify({
      testRegex: 'test\\.cjs$',
      transform: {},
      testTimeout: 60_000,
      fakeTimers: { enableGlobally: FAKES === 'first' },
    });
    const command = ['jest', '--runInBand', '--no-watchman', '--config', config];
    await step(`Jest 29 with ${title}`, () => project.start(command, { FAKES }).succeeds());
  }
}

import { expect, test } from 'vitest';
import { InstanceLog } from '../../../../test/support/instance-log.js';
import { withHeldNote } from '../catalog/held-expiry.js';
import { LISTED_COUNT_MAX, summarise } from './service-summary.js';

test('held instances do not push a living one out of a summary', async () => {
  const log = new InstanceLog();
  const held = { status: 'passing', output: withHeldNote('', 0), isSilent: false } as const;
  for (let at = 1; at <= LISTED_COUNT_MAX; at += 1) {
    const address = `10.7.1.${at}`;
    await log.register({ address });
    log.change({ ...log.at(address), ...held, type: 'result', checkId: 'service:web' });
  }
  await log.register({ address: '10.7.2.1' });
  const steps = summarise(log.state, 'web');
  let step = steps.next();
  while (!step.done) step = steps.next();
  const instances = step.value?.instances ?? [];
  const living = instances.filter(({ isHeld }) => !isHeld).map(({ service }) => service.address);
  expect([instances.length, living]).toEqual([LISTED_COUNT_MAX, ['10.7.2.1']]);
});

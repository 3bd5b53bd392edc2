import { EventEmitter } from 'node:events';
import { silentLogger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { logOfflineDatacenters } from './offline-log.js';

test('a lasting outage is logged once, even after many short ones', async () => {
  const world = new World({ seed: 1 });
  const servers = () => [{ endpoint: { host: '10.0.0.1', port: 8300 } }];
  const router = Object.assign(new EventEmitter(), { servers });
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const stop = logOfflineDatacenters(router as never, { logger, clock: world.clock });
  const where = { areaId: 'wan', datacenter: 'dc2' };
  for (let count = 0; count < 6; count += 1) {
    router.emit('datacenter-offline', where);
    router.emit('datacenter-online', where);
  }
  await world.runAsync(1);
  router.emit('datacenter-offline', where);
  expect(warnings).toHaveLength(5);
  await world.runAsync(600_000);
  expect(warnings).toHaveLength(6);
  stop();
});

import { test } from 'vitest';
import { inSites } from './sites.js';

test('files alone make a federation of a hub and its spokes', () =>
  inSites({}, async (sites) => {
    await sites.untilMembers('dc1', 'dc2', 'dc3');
    await sites.dc2.ok('PUT kv/global/a', 'x');
    await sites.until(async () => (await sites.dc2.ask('GET catalog/nodes?dc=dc3')).status === 200);
  }));

import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from './cluster.js';

it('admits a datacenter that asks twice at once, as its configuration and an operator may', async () => {
  const { sites, stop } = startCluster(['dc1', 'dc2']);
  onTestFinished(stop);
  const [primary, joiner] = sites;
  await primary?.replicator.found();
  await Promise.all([joiner?.replicator.join('dc1'), joiner?.replicator.join('dc1')]);
  expect(joiner?.store.state.record).toMatchObject({ primary: 'dc1', members: ['dc1', 'dc2'] });
});

import { assert, expect, it, onTestFinished, vi } from 'vitest';
import { bytesOf, startCluster } from './cluster.js';

it('admits a datacenter that asks twice at once, as its configuration and an operator may', async () => {
  const { sites, stop } = startCluster(['dc1', 'dc2']);
  onTestFinished(stop);
  const [primary, joiner] = sites;
  await primary?.replicator.found();
  await Promise.all([joiner?.replicator.join('dc1'), joiner?.replicator.join('dc1')]);
  expect(joiner?.store.state.record).toMatchObject({ primary: 'dc1', members: ['dc1', 'dc2'] });
});

it('ends a preview although a leader of the primary steps down during it', async () => {
  const { sites, stop } = startCluster(['dc1', 'dc2']);
  onTestFinished(stop);
  const [primary, joiner] = sites.map(({ replicator }) => replicator);
  assert(primary && joiner);
  await primary.found();
  await primary.write([{ type: 'set', key: 'key', kind: 0, value: bytesOf('value') }]);
  const handle = primary.handle.bind(primary);
  // A stopped replicator gives empty answers. The first call asks for the federation's record.
  const calls = vi.spyOn(primary, 'handle');
  calls.mockImplementationOnce(handle).mockResolvedValueOnce(new Uint8Array());
  expect((await joiner.preview('dc1')).added.keys).toEqual(['key']);
  calls.mockImplementationOnce(handle).mockResolvedValue(new Uint8Array());
  await expect(joiner.preview('dc1')).rejects.toThrow('dc1 cannot say what it holds');
});

import { expect, onTestFinished, test, vi } from 'vitest';
import { AuthorityHarness } from './authority-harness.js';

test('an upkeep of the authority that keeps failing is a condition, until it works', async () => {
  const api = new AuthorityHarness();
  await api.start();
  onTestFinished(() => api.stop());
  await api.put('/v1/connect/ca/configuration?rotate', {});
  // A month later, the upkeep must remove the former root.
  const apply = vi.spyOn(api.requester.holderOf('dc1'), 'apply').mockImplementation(() => {
    throw new Error('no space left');
  });
  api.clock.advanceBy(30 * 86_400_000);
  api.authority.look();
  const later = (): unknown => {
    api.clock.advanceBy(60_000);
    return api.conditions.list();
  };
  await expect
    .poll(later)
    .toMatchObject([{ name: 'service-authority-failing', evidence: 'no space left' }]);
  apply.mockRestore();
  await expect.poll(later).toEqual([]);
});

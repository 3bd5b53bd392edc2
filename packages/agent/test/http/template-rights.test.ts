import { expect, onTestFinished, test, vi } from 'vitest';
import { policyList } from '../../src/features/access/acl/endpoints.js';
import { AclHarness } from './acl-harness.js';

test('the policy templates need a permission, but no list of all policies', async () => {
  const acl = await new AclHarness().start();
  const list = vi.spyOn(policyList, 'read');
  onTestFinished(async () => {
    list.mockRestore();
    await acl.stop();
  });
  const path = '/v1/acl/templated-policies';
  expect(await acl.call('GET', path)).toMatchObject({ status: 200 });
  expect(await acl.api.get(path)).toMatchObject({ status: 403 });
  expect(list).not.toHaveBeenCalled();
});

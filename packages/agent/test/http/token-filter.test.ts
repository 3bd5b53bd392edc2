import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { tokenList } from '../../src/features/access/acl/endpoints.js';
import { allOf } from '../../src/store/filtered.js';
import { AclHarness } from './acl-harness.js';
import { parse } from './http-harness.js';

let acl: AclHarness;
let policyId: string;
let accessorId: unknown;

beforeEach(async () => {
  acl = await new AclHarness().start();
  policyId = String((await acl.made('/v1/acl/policy', { Name: 'p' }))['ID']);
  accessorId = (await acl.made('/v1/acl/token', { Policies: [{ Name: 'p' }] }))['AccessorID'];
});

afterEach(async () => {
  vi.restoreAllMocks();
  await acl.stop();
});

async function listed(): Promise<unknown> {
  return parse(await acl.call('GET', `/v1/acl/tokens?policy=${policyId.toUpperCase()}`));
}

test('a server sends only the tokens that match the filter', async () => {
  const { read } = tokenList;
  let sentCount = 0;
  vi.spyOn(tokenList, 'read').mockImplementation((...given) => {
    sentCount = allOf(read(...given).value).length;
    return read(...given);
  });
  expect(await listed()).toMatchObject([{ AccessorID: accessorId }]);
  expect(sentCount).toBe(1);
});

test('a deleted policy has no tokens', async () => {
  await acl.call('DELETE', `/v1/acl/policy/${policyId}`);
  expect(await listed()).toEqual([]);
});

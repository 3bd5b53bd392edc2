import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { queryCodec, tokenList } from '../../src/features/access/acl/endpoints.js';
import { tokenFilterCodec } from '../../src/features/access/acl/token-filter.js';
import { allOf } from '../../src/store/filtered.js';
import { AclHarness } from './acl-harness.js';
import { parse } from './http-harness.js';

const ALL = { policyId: '', roleId: '', authMethod: '', serviceName: '' };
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

test('the list is right if a server of 0.10 ignores the filter', async () => {
  const { read } = tokenList;
  const old = vi.spyOn(tokenList, 'read');
  old.mockImplementation((state, _filter, watch) => read(state, ALL, watch));
  expect(await listed()).toMatchObject([{ AccessorID: accessorId }]);
  expect(old).toHaveBeenCalled();
});

test('this release and 0.10 read the request of the other as one for all tokens', () => {
  const filter = { policyId: 'a', roleId: 'b', authMethod: 'c', serviceName: 'd' };
  expect(queryCodec.decode(tokenFilterCodec.encode(filter))).toEqual({ id: '', name: '' });
  expect(tokenFilterCodec.decode(queryCodec.encode({ id: '', name: '' }))).toEqual(ALL);
});

test('a deleted policy has no tokens', async () => {
  await acl.call('DELETE', `/v1/acl/policy/${policyId}`);
  expect(await listed()).toEqual([]);
});

import { generateKeyPairSync } from 'node:crypto';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { bindingRuleList } from '../../src/features/access/auth-methods/endpoints.js';
import { allOf } from '../../src/store/filtered.js';
import { AclHarness } from './acl-harness.js';
import { parse } from './http-harness.js';

const { read } = bindingRuleList;
let acl: AclHarness;

beforeEach(async () => {
  acl = await new AclHarness().start();
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const Config = {
    JWTValidationPubKeys: [publicKey.export({ type: 'spki', format: 'pem' })],
    BoundAudiences: ['konsul'],
  };
  for (const Name of ['Ci', 'ci-2']) {
    await acl.made('/v1/acl/auth-method', { Name, Type: 'jwt', Config });
    await acl.made('/v1/acl/binding-rule', { AuthMethod: Name, BindType: 'role', BindName: 'r' });
  }
});

afterEach(async () => {
  vi.restoreAllMocks();
  await acl.stop();
});

async function listed(): Promise<unknown> {
  return parse(await acl.call('GET', '/v1/acl/binding-rules?authmethod=cI'));
}

test('a server sends only the binding rules of the wanted method', async () => {
  let sentCount = 0;
  vi.spyOn(bindingRuleList, 'read').mockImplementation((...given) => {
    sentCount = allOf(read(...given).value).length;
    return read(...given);
  });
  expect(await listed()).toMatchObject([{ AuthMethod: 'Ci' }]);
  expect(sentCount).toBe(1);
});

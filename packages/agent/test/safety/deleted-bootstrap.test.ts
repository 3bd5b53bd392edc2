import type * as api from '@konsul/client/api';
import { beforeAll, expect, test } from 'vitest';
import { emptyToken, managementPolicy } from '../../src/features/access/acl/built-in.js';
import {
  deletedBootstrap,
  isDeletedBootstrap,
} from '../../src/features/access/acl/deleted-bootstrap.js';
import { caSignForMember } from '../../src/features/mesh/authority/endpoints.js';
import type { RootSigningCall } from '../../src/features/mesh/authority/messages.js';
import type { AuthorityOptions } from '../../src/features/mesh/authority/server/authority-options.js';
import { KeySearch } from '../../src/features/mesh/authority/server/key-search.js';
import { RootSigning } from '../../src/features/mesh/authority/server/root-signing.js';
import { RequestError } from '../../src/request/request-error.js';
import type { State } from '../../src/store/state.js';
import { inFederation } from '../federation/simulated-calls.js';

const MANAGER = { Policies: [{ Name: 'global-management' }] };
const OTHER_FILES =
  'acl { tokens { initial_management = "77777777-0000-4000-8000-000000000009" } }';
const REQUEST = { name: 'dc2', requestPem: 'request' };

const states: Record<string, State> = {};
let seen: { readonly update: string; readonly use: string; readonly isListed: boolean };

beforeAll(() =>
  inFederation(
    { config: ({ datacenter }) => (datacenter === 'dc1' ? '' : OTHER_FILES) },
    async ({ dc1, dc2, federation }) => {
      [states['dc1'], states['dc2']] = [await dc1.state(), await dc2.state()];
      const { AccessorID } = await dc1.ok<api.AclToken>('GET acl/token/self');
      const { SecretID = '' } = await dc1.ok<api.AclToken>('PUT acl/token', MANAGER);
      const manager = dc1.as(SecretID);
      // Only the primary can tell that this is the bootstrap token.
      await dc2.ok(`PUT acl/token/${AccessorID}`, { Description: 'ours', ...MANAGER });
      await dc2.as(SecretID).ok(`DELETE acl/token/${AccessorID}`);
      const update = (await manager.ask(`PUT acl/token/${AccessorID}`, MANAGER)).text;
      await federation.sleep(15_000);
      const isListed = (await manager.ask('GET acl/tokens')).text.includes(federation.token);
      seen = { update, use: (await dc1.ask('GET kv/a')).text, isListed };
    },
  ),
);

test('neither the leader nor an update brings a deleted bootstrap token back', () => {
  expect(seen).toEqual({
    update: expect.stringContaining('Cannot find token'),
    use: 'ACL not found',
    isListed: false,
  });
});

test('a description cannot hide a token that has permissions', () => {
  const link = { id: managementPolicy.id, name: '' };
  const row = deletedBootstrap({ ...emptyToken, policies: [link] });
  expect(isDeletedBootstrap(row)).toBe(true);
  for (const grants of [
    { policies: [link] },
    { roles: [link] },
    { serviceIdentities: [{ serviceName: 'web', datacenters: [] }] },
    { nodeIdentities: [{ nodeName: 'a', datacenter: 'dc1' }] },
    { templatedPolicies: [{ templateName: 'builtin/dns', name: '', datacenters: [] }] },
  ])
    expect(isDeletedBootstrap({ ...row, ...grants })).toBe(false);
});

/** The signing of a datacenter whose first call fails with `error`, and the calls that it makes. */
function signingIn(datacenter: string, error?: RequestError) {
  const calls: { name: string; request: unknown; token: string }[] = [];
  const serve = async ({ name }: { name: string }, request: unknown, sent: { token: string }) => {
    if (calls.push({ name, request, token: sent.token }) === 1 && error) throw error;
    return 'certificate';
  };
  const options = {
    config: { datacenter, acl: { tokens: { replication: 'secret' } } },
    state: () => states[datacenter],
    requester: () => ({ serve }),
  } as unknown as AuthorityOptions;
  return { signing: new RootSigning(options, new KeySearch(options)), calls };
}

async function callOfDc2(request: typeof REQUEST): Promise<RootSigningCall> {
  const { signing, calls } = signingIn('dc2');
  await signing.askPrimary('dc1', request);
  expect(calls).toMatchObject([{ name: caSignForMember.name, token: '' }]);
  return calls[0]?.request as RootSigningCall;
}

test('a member gets its own signing certificate without a token, and no other', async () => {
  const { signing } = signingIn('dc1');
  const call = await callOfDc2(REQUEST);
  expect(signing.requestOfMember(call)).toEqual(REQUEST);
  for (const change of [{ seals: [] }, { requestPem: 'other' }, { from: 'dc1', name: 'dc1' }])
    expect(() => signing.requestOfMember({ ...call, ...change })).toThrow('from no member');
  const foreign = await callOfDc2({ ...REQUEST, name: 'dc1' });
  expect(() => signing.requestOfMember(foreign)).toThrow('only its own');
});

test('the replication token does not follow a refusal of the seals', async () => {
  const refusing = signingIn('dc2', new RequestError('DENIED', 'no member'));
  await expect(refusing.signing.askPrimary('dc1', REQUEST)).rejects.toThrow('no member');
  expect(refusing.calls).toHaveLength(1);
});

import { generateKeyPairSync } from 'node:crypto';
import { createSystemRng, silentLogger, silentMetrics, systemClock } from '@konsul/runtime';
import { SignJWT } from 'jose';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { eventually } from '../../../../test-support/eventually.js';
import type { AclToken } from '../../src/features/acl/model.js';
import { authMethodSet, bindingRuleCreate } from '../../src/features/auth-methods/endpoints.js';
import { LoginDesk } from '../../src/features/auth-methods/server/login-desk.js';
import { kvGet } from '../../src/features/kv/endpoints.js';
import { FederatedDatacenters, ROOT } from '../support/federated-datacenters.js';

const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const pem = keys.publicKey.export({ type: 'spki', format: 'pem' }).toString();
const method = {
  name: 'ci',
  kind: 'jwt',
  displayName: '',
  description: '',
  maxTokenTtlMs: 0,
  tokenLocality: 'global',
  config: JSON.stringify({ JWTValidationPubKeys: [pem], JWTSupportedAlgs: ['ES256'] }),
};

let both: FederatedDatacenters;
const warn = vi.fn();

beforeAll(async () => {
  const closed = { defaultPolicy: 'deny' } as const;
  both = await new FederatedDatacenters({ dc1: closed, dc2: closed }).start();
});
afterAll(() => both.stop());

async function logIn(datacenter: 'dc1' | 'dc2'): Promise<AclToken> {
  const { holder, federation } = both.of(datacenter);
  const desk = new LoginDesk({
    rng: createSystemRng(),
    datacenter,
    holder,
    consensus: { propose: async (entry) => holder.apply(entry, holder.appliedIndex + 1) },
    writeGlobally: (endpoint, input) => federation.requests.writeOwn(endpoint, input),
    clock: systemClock,
    logger: { ...silentLogger, warn },
    metrics: silentMetrics,
  });
  const proof = new SignJWT({}).setProtectedHeader({ alg: 'ES256' }).setIssuedAt();
  const bearerToken = await proof.setExpirationTime('1h').sign(keys.privateKey);
  return await desk.login({ authMethod: 'ci', bearerToken, meta: {} });
}

describe('an auth method that gives tokens for all datacenters', () => {
  test('can be created in the primary only', async () => {
    await expect(both.of('dc2').path.write(authMethodSet, method, { token: ROOT })).rejects.toThrow(
      `Invalid Auth Method: TokenLocality 'global' can only be used in the primary datacenter, which is "dc1"`,
    );
    const { path } = both.of('dc1');
    expect(await path.write(authMethodSet, method, { token: ROOT })).toMatchObject(method);
    const rule = { authMethod: 'ci', selector: '', description: '', templateName: '' };
    const bound = { ...rule, id: '99999999-9999-4999-8999-999999999999' };
    const what = { bindType: 'service', bindName: 'web' };
    await path.write(bindingRuleCreate, { ...bound, ...what }, { token: ROOT });
  });

  test('gives tokens that are valid in another datacenter', async () => {
    const { isLocal, secretId: token } = await logIn('dc1');
    expect(isLocal).toBe(false);
    await both.level();
    await expect(both.of('dc2').path.read(kvGet, { key: 'a' }, { token })).rejects.toThrow(
      /lacks permission 'key:read'/,
    );
  });

  test('gives local tokens once another datacenter is the primary, and the log says so', async () => {
    const { federation } = both.of('dc1');
    const epoch = federation.store.state.record?.epoch ?? 0;
    await federation.act({ action: 'switch', datacenter: 'dc2', epoch, without: 'nobody' });
    await eventually(() => expect(federation.store.state.record?.primary).toBe('dc2'));
    expect(await logIn('dc1')).toMatchObject({ isLocal: true });
    expect(warn).toHaveBeenCalledWith(
      expect.stringMatching(/^logins get local tokens/),
      expect.objectContaining({ authMethod: 'ci', primary: 'dc2' }),
    );
  });
});

import { X509Certificate } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createKey } from '../../src/certificates/keys.js';
import { createRequest } from '../../src/certificates/request.js';
import { activateRoot, replaceSigner } from '../../src/features/mesh/authority/commands.js';
import { caRoots, caSign } from '../../src/features/mesh/authority/endpoints.js';
import { isHalfOver } from '../../src/features/mesh/authority/server/intermediate.js';
import { makeRoot } from '../../src/features/mesh/authority/server/make-root.js';
import { signRequest } from '../../src/features/mesh/authority/server/sign-request.js';
import { defaultAuthority } from '../../src/features/mesh/authority/settings.js';
import type { Root } from '../../src/features/mesh/authority/table.js';
import {
  rootTable,
  type SignerDefinition,
  signerTable,
} from '../../src/features/mesh/authority/table.js';
import type { Authorizer } from '../../src/request/authorizer.js';
import { RequestError } from '../../src/request/request-error.js';
import { entryOf } from '../../src/store/command-set.js';
import { treeOf } from '../../src/store/state.js';
import { certificatesIn, isTrusted } from '../support/certificate-chains.js';
import { encodeCommand } from '../support/commands.js';
import { AuthorityHarness } from './authority-harness.js';
import { parse, until } from './http-harness.js';

interface RootView {
  readonly ID: string;
  readonly RootCert: string;
  readonly IntermediateCerts: readonly string[] | null;
  readonly Active: boolean;
}
interface RootsView {
  readonly ActiveRootID: string;
  readonly TrustDomain: string;
  readonly Roots: readonly RootView[];
}
interface LeafView {
  readonly CertPEM: string;
  readonly PrivateKeyPEM: string;
  readonly ServiceURI: string;
  readonly ModifyIndex: number;
}

const HOUR_MS = 3_600_000;
const ROTATE = '/v1/connect/ca/configuration?rotate';

let api: AuthorityHarness;

beforeEach(async () => {
  api = new AuthorityHarness();
  await api.start();
});

afterEach(() => api.stop());

async function rootsOf(path = '/v1/connect/ca/roots'): Promise<RootsView> {
  return parse(await api.get(path)) as RootsView;
}

async function leafOf(service: string): Promise<LeafView> {
  return parse(await api.get(`/v1/agent/connect/ca/leaf/${service}`)) as LeafView;
}

function activeIn({ Roots }: RootsView): X509Certificate {
  return new X509Certificate(Roots.find(({ Active }) => Active)?.RootCert ?? '');
}

describe('the root certificates for services', () => {
  test('are created at the first request, and are the same for all callers', async () => {
    const roots = await rootsOf();
    expect(roots.TrustDomain).toMatch(/^[0-9a-f-]{36}\.consul$/);
    expect(roots.Roots).toHaveLength(1);
    expect(roots.Roots[0]).toMatchObject({
      ID: activeIn(roots).fingerprint.toLowerCase(),
      Active: true,
      IntermediateCerts: null,
      PrivateKeyType: 'ec',
      PrivateKeyBits: 256,
    });
    expect(activeIn(roots).subjectAltName).toBe(`URI:spiffe://${roots.TrustDomain}`);
    const known = await api.get('/v1/agent/connect/ca/roots');
    expect(parse(known)).toEqual(roots);
    expect((await api.get('/v1/agent/connect/ca/roots')).headers['X-Cache']).toBe('HIT');
  });

  test('are returned as a file of certificates', async () => {
    const { headers, body } = await api.get('/v1/connect/ca/roots?pem=true');
    expect(headers['Content-Type']).toBe('application/pem-certificate-chain');
    expect(certificatesIn(body)).toHaveLength(1);
  });

  test('are refused if connect is off', async () => {
    const off = new AuthorityHarness({ isEnabled: false });
    await off.start();
    expect(await off.get('/v1/connect/ca/roots')).toMatchObject({
      status: 500,
      body: 'Connect must be enabled in order to use this endpoint',
    });
    await off.stop();
  });
});

test('a datacenter that has not joined its primary yet creates no root', async () => {
  const secondary = new AuthorityHarness({ primaryDatacenter: 'dc0' });
  await secondary.start();
  const { authority, clock } = secondary;
  let refusal: unknown;
  const asked = authority.found().catch((error: unknown) => {
    refusal = error;
  });
  await until(() => {
    clock.runNext();
    return refusal !== undefined;
  });
  await asked;
  expect(refusal).toMatchObject({
    code: 'NOT_READY',
    message: expect.stringContaining(
      'the primary datacenter "dc0", which this one has yet to join',
    ),
  });
  expect(treeOf(secondary.requester.holderOf('dc1').state, rootTable).size).toBe(0);
  await secondary.stop();
});

describe('a certificate of a service', () => {
  test('is signed by the root, names the service, and stays the same until it must be renewed', async () => {
    const roots = await rootsOf();
    const leaf = await leafOf('web');
    const certificate = new X509Certificate(leaf.CertPEM);
    expect(certificate.verify(activeIn(roots).publicKey)).toBe(true);
    expect(leaf.ServiceURI).toBe(`spiffe://${roots.TrustDomain}/ns/default/dc/dc1/svc/web`);
    expect(certificate.subjectAltName).toBe(`URI:${leaf.ServiceURI}`);
    expect(await leafOf('web')).toEqual(leaf);
    api.clock.advanceBy(43 * HOUR_MS);
    expect(await leafOf('web')).toEqual(leaf);
    api.clock.advanceBy(22 * HOUR_MS);
    const next = await leafOf('web');
    expect(next.CertPEM).not.toBe(leaf.CertPEM);
    expect(next.ModifyIndex).toBeGreaterThan(leaf.ModifyIndex);
  });

  test('is still returned while no server answers, until it expires', async () => {
    const leaf = await leafOf('web');
    api.requester.failure = new Error('nobody is there');
    api.clock.advanceBy(66 * HOUR_MS);
    expect(await leafOf('web')).toEqual(leaf);
    api.clock.advanceBy(7 * HOUR_MS);
    expect((await api.get('/v1/agent/connect/ca/leaf/web')).status).toBe(500);
  });

  test("is not returned any more, nor its key, once the caller's token is invalid", async () => {
    let isOver = false;
    const authorizer: Authorizer = {
      permissionsOf(token) {
        if (isOver && token === 't') throw new RequestError('DENIED', 'ACL not found');
        return () => true;
      },
    };
    const closed = new AuthorityHarness({ authorizer });
    await closed.start();
    const path = '/v1/agent/connect/ca/leaf/web';
    const headers = { 'X-Consul-Token': 't' };
    expect((await closed.get(path, { headers })).status).toBe(200);
    isOver = true;
    expect(await closed.get(path, { headers })).toMatchObject({
      status: 403,
      body: 'ACL not found',
    });
    await closed.stop();
  });

  test('is refused for another name, datacenter or kind than the caller may have', async () => {
    const { TrustDomain: td } = await rootsOf();
    const key = await createKey();
    const sign = async (uris: string[], more: { dns?: string[] } = {}): Promise<string> => {
      const requestPem = await createRequest(key, { uris, ...more });
      const asked = api.requester.serve(caSign, { name: 'web', requestPem });
      return await asked.then(
        () => 'signed',
        (error: Error) => error.message,
      );
    };
    const own = `spiffe://${td}/ns/default/dc/dc1/svc/web`;
    expect(await sign([own])).toBe('signed');
    expect(await sign([own, own])).toContain('one URI');
    expect(await sign([own.replace('web', 'api')])).toContain('not for "web"');
    expect(await sign([own.replace('dc1', 'dc2')])).toContain('datacenter "dc2"');
    expect(await sign([own.replace(td, 'other.consul')])).toContain('trust domain other.consul');
    expect(await sign([`spiffe://${td}/agent/server/dc/dc1`])).toContain('not for "web"');
    expect(await sign([own], { dns: ['server.dc1.consul'] })).toContain('URI alone');
    const nonsense = { name: 'web', requestPem: 'nonsense' };
    await expect(api.requester.serve(caSign, nonsense)).rejects.toThrow('cannot be read');
  });
});

describe('a new root certificate', () => {
  test('is cross-signed by the former root, which stays trusted as long as it is needed', async () => {
    const before = await rootsOf();
    const leaf = await leafOf('web');
    expect(await api.put(ROTATE, {})).toMatchObject({ status: 200, body: '' });
    const after = await rootsOf();
    expect(after.TrustDomain).toBe(before.TrustDomain);
    expect(after.ActiveRootID).not.toBe(before.ActiveRootID);
    expect(after.Roots).toHaveLength(2);
    // The agent still returns the old certificate: after a root change, it renews certificates
    // within half a minute, not at once.
    expect(await leafOf('web')).toEqual(leaf);
    api.clock.advanceBy(31_000);
    const next = await leafOf('web');
    expect(next.CertPEM).not.toBe(leaf.CertPEM);
    const [own, bridge] = certificatesIn(next.CertPEM);
    expect(own?.verify(activeIn(after).publicKey)).toBe(true);
    expect(bridge?.verify(activeIn(before).publicKey)).toBe(true);
    expect(bridge?.subject).toBe(activeIn(after).subject);
    api.clock.advanceBy(145 * HOUR_MS);
    await expect
      .poll(async () => {
        // The leader looks for unneeded roots once a minute.
        api.clock.advanceBy(60_000);
        return (await rootsOf()).Roots.length;
      })
      .toBe(1);
  });

  test('leads to new certificates for services only when the signing certificate has changed', async () => {
    const leaf = await leafOf('web');
    const holder = api.requester.holderOf('dc1');
    const apply = (entry: Uint8Array): unknown => holder.apply(entry, holder.appliedIndex + 1);
    const roots = (await api.requester.read(caRoots, {})).value.roots;
    const signer = treeOf(holder.state, signerTable).get('') as SignerDefinition;
    const wanted = { trustDomain: 'x.consul', settings: defaultAuthority, own: undefined };
    const atMs = api.clock.wallMs();
    const made = await makeRoot(wanted, { signer, roots }, atMs);
    // Simulate a secondary datacenter that knows the primary's root certificate and is still
    // waiting for its own intermediate certificate.
    apply(entryOf(activateRoot, { formerId: roots[0]?.id ?? '', root: made.root, signer, atMs }));
    await rootsOf('/v1/agent/connect/ca/roots');
    api.clock.advanceBy(31_000);
    expect(await leafOf('web')).toEqual(leaf);
    apply(entryOf(replaceSigner, made.signer));
    await rootsOf('/v1/agent/connect/ca/roots');
    await leafOf('web');
    api.clock.advanceBy(31_000);
    expect((await leafOf('web')).CertPEM).not.toBe(leaf.CertPEM);
  });

  test('is accepted by services that know only the root before the last one', async () => {
    const oldest = activeIn(await rootsOf());
    await api.put(ROTATE, {});
    const middle = activeIn(await rootsOf());
    await api.put(ROTATE, { Config: { PrivateKeyType: 'rsa' } });
    const chain = certificatesIn((await leafOf('web')).CertPEM);
    for (const root of [oldest, middle, activeIn(await rootsOf())]) {
      expect(isTrusted(chain, root)).toBe(true);
    }
  });

  test('is cross-signed by the last signing certificate if the key of the one between was lost', async () => {
    const { requester } = api;
    await rootsOf();
    const known = [...(await requester.read(caRoots, {})).value.roots];
    const { state } = requester.holderOf('dc1');
    const signer = treeOf(state, signerTable).get('');
    const wanted = { trustDomain: 'x.consul', settings: defaultAuthority, own: undefined };
    const lost = await makeRoot(wanted, { signer, roots: known }, api.clock.wallMs());
    const roots = [...known, { ...(known[0] as Root), ...lost.root }];
    const { root } = await makeRoot(wanted, { signer, roots }, api.clock.wallMs());
    const chain = certificatesIn([root.certificatePem, ...root.intermediatePems].join(''));
    const bridge = chain.slice(1);
    expect(isTrusted(bridge, new X509Certificate(known[0]?.certificatePem ?? ''))).toBe(true);
  });

  test('can be provided by the operator, with its key', async () => {
    const key = await createKey();
    expect(
      await api.put('/v1/connect/ca/configuration', { Config: { PrivateKey: key } }),
    ).toMatchObject({ status: 200 });
    const { Roots } = await rootsOf();
    expect(Roots).toHaveLength(2);
    const wrong = { Config: { PrivateKey: await createKey(), RootCert: Roots[0]?.RootCert } };
    expect(await api.put('/v1/connect/ca/configuration', wrong)).toMatchObject({
      status: 400,
      body: 'the root cannot be used: RootCert has another key',
    });
    const answer = await api.get('/v1/connect/ca/configuration');
    expect(answer.body).not.toContain('BEGIN');
  });

  test('does not replace a supplied one because of other settings', async () => {
    const path = '/v1/connect/ca/configuration';
    await api.put(path, { Config: { PrivateKey: await createKey({ type: 'ec', bits: 384 }) } });
    const { ActiveRootID } = await rootsOf();
    for (const Config of [{ LeafCertTTL: '24h' }, { PrivateKeyBits: 521 }]) {
      expect(await api.put(path, { Config })).toMatchObject({ status: 200 });
      expect(await rootsOf()).toMatchObject({ ActiveRootID });
    }
  });

  test('keeps chains short enough for Java, however many roots are trusted', async () => {
    for (let count = 0; count < 8; count += 1) await api.put(ROTATE, {});
    expect(certificatesIn((await leafOf('web')).CertPEM)).toHaveLength(5);
  });

  test('loses the links that older releases have piled up, and later the expired ones', async () => {
    const links: string[] = [];
    const active = async (): Promise<Root> =>
      (await api.requester.read(caRoots, {})).value.roots.find((one) => one.isActive) as Root;
    for (let count = 0; count < 10; count += 1) {
      await api.put(ROTATE, {});
      links.unshift((await active()).intermediatePems[0] ?? '');
    }
    const root = { ...(await active()), intermediatePems: links };
    const holder = api.requester.holderOf('dc1');
    const signer = treeOf(holder.state, signerTable).get('') as SignerDefinition;
    const grown = entryOf(activateRoot, { formerId: root.id, root, signer, atMs: 1 });
    holder.apply(grown, holder.appliedIndex + 1);
    expect(certificatesIn((await leafOf('web')).CertPEM)).toHaveLength(5);
    api.authority.look();
    await expect.poll(active).toMatchObject({ id: root.id, intermediatePems: links.slice(0, 4) });
    api.clock.advanceBy(8761 * HOUR_MS);
    api.authority.look();
    await expect.poll(active).toMatchObject({ id: root.id, intermediatePems: [] });
    expect(certificatesIn((await leafOf('web')).CertPEM)).toHaveLength(1);
  });
});

test('a secondary datacenter refuses changes of the root, and names the primary', async () => {
  const certificate = (await rootsOf()).Roots[0]?.RootCert;
  const record = {
    ...{ id: 'f', secrets: ['s'], members: ['dc1', 'dc2'], gone: [] },
    ...{ cuts: 0, epoch: 1, primary: 'dc2' },
  };
  const command = {
    action: { type: 'join', record },
    random: '1'.padStart(16, '0'),
    pool: [],
  } as const;
  const holder = api.requester.holderOf('dc1');
  const entry = encodeCommand({ type: 'federation', datacenter: 'dc1', command });
  holder.apply(entry, holder.appliedIndex + 1);
  for (const Config of [{ PrivateKey: await createKey() }, { RootCert: certificate }]) {
    expect(await api.put('/v1/connect/ca/configuration', { Config })).toMatchObject({
      status: 400,
      body: 'the root is made in the primary datacenter "dc2": ask there, with -datacenter=dc2',
    });
  }
});

describe('another datacenter', () => {
  test('gets nothing signed by the holder of the key unless it proves to be a member', async () => {
    const { ActiveRootID: rootId } = await rootsOf();
    const requestPem = await createRequest(await createKey(), {});
    const call = { from: 'dc2', name: 'dc2', rootId, requestPem, successorPem: '' };
    const taken = api.authority.rootSigning.take({ ...call, seals: [new Uint8Array(32)] });
    await expect(taken).rejects.toThrow('no member of the federation');
  });

  test('signs with its own intermediate certificate, which the root has signed', async () => {
    const roots = await rootsOf();
    const { requester, clock } = api;
    const { value } = await requester.read(caRoots, {});
    const root = value.roots[0] as Root;
    const signer = await api.intermediateBelow(root);
    const key = await createKey();
    const uri = `spiffe://${roots.TrustDomain}/ns/default/dc/dc2/svc/web`;
    const leaf = await signRequest(
      { name: 'web', requestPem: await createRequest(key, { uris: [uri] }) },
      {
        signer,
        trustDomain: roots.TrustDomain,
        datacenter: 'dc2',
        life: { nowMs: clock.wallMs(), ttlMs: HOUR_MS },
      },
    );
    const intermediate = new X509Certificate(signer.certificatePem);
    expect(new X509Certificate(leaf).verify(intermediate.publicKey)).toBe(true);
    expect(intermediate.ca && intermediate.verify(activeIn(roots).publicKey)).toBe(true);
    expect(isHalfOver(signer, clock.wallMs())).toBe(false);
    expect(isHalfOver(signer, clock.wallMs() + 4400 * HOUR_MS)).toBe(true);
  });
});

describe('the configuration of the authority', () => {
  test("is shown in Consul's format, and accepted in the same format", async () => {
    const shown = parse(await api.get('/v1/connect/ca/configuration'));
    expect(shown).toMatchObject({
      Provider: 'consul',
      Config: { LeafCertTTL: '72h', IntermediateCertTTL: '8760h', RootCertTTL: '87600h' },
    });
    const { ActiveRootID } = await rootsOf();
    expect(await api.put('/v1/connect/ca/configuration', shown)).toMatchObject({ status: 200 });
    expect((await rootsOf()).ActiveRootID).toBe(ActiveRootID);
    const limits = { csr_max_per_second: 1, CSRMaxConcurrent: 2 };
    const change = { Provider: 'consul', Config: { LeafCertTTL: '24h', ...limits } };
    expect(await api.put('/v1/connect/ca/configuration', change)).toMatchObject({ status: 200 });
    expect(parse(await api.get('/v1/connect/ca/configuration'))).toMatchObject({
      Config: { LeafCertTTL: '24h', CSRMaxPerSecond: 1, CSRMaxConcurrent: 2 },
    });
    expect((await rootsOf()).ActiveRootID).toBe(ActiveRootID);
    await leafOf('one');
    expect(await api.get('/v1/agent/connect/ca/leaf/two')).toMatchObject({
      status: 429,
      body: 'Rate limit reached, try again later',
    });
  });

  test('allows lifetimes of minutes for tests, and accepts them as they are shown', async () => {
    const lives = { LeafCertTTL: '1m', IntermediateCertTTL: '3m' };
    const tried = await api.put('/v1/connect/ca/configuration', { Config: lives });
    expect(tried).toMatchObject({ status: 400 });
    const change = { Config: { ...lives, SkipValidate: true } };
    expect(await api.put('/v1/connect/ca/configuration', change)).toMatchObject({ status: 200 });
    const shown = parse(await api.get('/v1/connect/ca/configuration'));
    expect(shown).toMatchObject(change);
    expect(await api.put(ROTATE, shown)).toMatchObject({ status: 200 });
    const [leaf] = certificatesIn((await leafOf('web')).CertPEM);
    expect(Date.parse(leaf?.validTo ?? '') - api.clock.wallMs()).toBeLessThanOrEqual(60_000);
    const before = (await leafOf('web')).ModifyIndex;
    api.clock.advanceBy(55_000);
    expect((await leafOf('web')).ModifyIndex).toBeGreaterThan(before);
  });

  test.each([
    [{ Provider: 'vault' }, 'must be "consul", got "vault"'],
    [{ Config: { Address: 'https://vault' }, Provider: 'vault' }, 'must be "consul", got "vault"'],
    [{ Config: { LeafCertTTL: '59m' } }, 'leaf cert TTL must be greater or equal than 1h0m0s'],
    [{ Config: { IntermediateCertTTL: '4h' } }, '3 * LeafCertTTL'],
    [{ Config: { RootCertTTL: '300h' } }, 'greater or equal than IntermediateCertTTL'],
    [{ Config: { PrivateKeyType: 'dsa' } }, "'ec' or 'rsa'"],
    [{ Config: { PrivateKeyBits: 100 } }, 'one of (256, 384, 521), got 100'],
    [{ Config: { PrivateKey: 'nonsense' } }, 'the root cannot be used'],
    [{ State: { a: 'b' } }, 'CA Provider State is read-only'],
  ])('refuses %j', async (change, text) => {
    const answer = await api.put('/v1/connect/ca/configuration', change);
    expect(answer.status).toBe(400);
    expect(answer.body).toContain(text);
  });
});

import { afterEach, beforeEach, expect, test } from 'vitest';
import { readCertificate } from '../../src/certificates/read-certificate.js';
import { replaceSigner } from '../../src/features/mesh/authority/commands.js';
import type { Root } from '../../src/features/mesh/authority/table.js';
import { activeRoot } from '../../src/features/mesh/authority/trusted-roots.js';
import { entryOf } from '../../src/store/command-set.js';
import { certificatesIn } from '../support/certificate-chains.js';
import { AuthorityHarness } from './authority-harness.js';
import { parse } from './http-harness.js';

const HOUR_MS = 3_600_000;
const LEAF = '/v1/agent/connect/ca/leaf/web';

let api: AuthorityHarness;
let root: Root;

beforeEach(async () => {
  api = new AuthorityHarness();
  await api.start();
  await api.authority.found();
  // The upkeep would take an intermediate in the primary for the sign of a promotion.
  api.authority.stop();
  root = activeRoot(api.requester.holderOf('dc1').state) as Root;
});

afterEach(() => api.stop());

const leaf = async (): Promise<string> =>
  (parse(await api.get(LEAF)) as { CertPEM: string }).CertPEM;
const endOf = (pem: string): number => readCertificate(pem).notAfterMs;
const goTo = (wallMs: number): void => void api.clock.advanceBy(wallMs - api.clock.wallMs());
const intermediate = () => api.intermediateBelow(root);

test('nothing outlives the root, which then signs nothing until it is replaced', async () => {
  const served = () => api.local.servedLeaves.inUse(api.clock.nowMs());
  goTo(root.notAfterMs - HOUR_MS);
  expect(endOf(await leaf())).toBe(root.notAfterMs);
  expect(endOf((await intermediate()).certificatePem)).toBe(root.notAfterMs);

  goTo(root.notAfterMs);
  expect((await api.get(LEAF)).body).toMatch(/has expired on .*konsul connect ca rotate/);
  expect(String(served()[0]?.renewalError)).toContain('signs nothing');
  await expect(intermediate()).rejects.toThrow('signs nothing');

  expect((await api.put('/v1/connect/ca/configuration?rotate', {})).status).toBe(200);
  expect(certificatesIn(await leaf())).toHaveLength(1);
  expect(served()).toMatchObject([{ renewalError: undefined }]);
});

test('no leaf outlives its intermediate, which then signs nothing', async () => {
  const signer = await intermediate();
  const holder = api.requester.holderOf('dc1');
  holder.apply(entryOf(replaceSigner, signer), holder.appliedIndex + 1);
  const endMs = endOf(signer.certificatePem);
  goTo(endMs - HOUR_MS);
  expect(endOf(await leaf())).toBe(endMs);
  goTo(endMs);
  expect((await api.get(LEAF)).body).toMatch(/has expired on .*reach the primary datacenter/);
});

import { X509Certificate } from 'node:crypto';
import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { issueCertificate } from '../../src/certificates/issue.js';
import { createKey, publicKeyOf } from '../../src/certificates/keys.js';
import { signerOf } from '../../src/features/mesh/authority/trusted-roots.js';
import { type DatacenterCalls, inFederation } from '../federation/simulated-calls.js';
import { certificatesIn, isTrusted } from '../support/certificate-chains.js';
import { eraseDisk } from '../support/erase-disk.js';
import { type Elected, electedOf, VOTER, withElections } from './elected-federation.js';

const CONFIGURE = 'PUT connect/ca/configuration';
const CONNECT = 'connect { enabled = true }';
const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;
/** With intermediates of eight minutes, a holder counts as away after one. */
const SHORT = { LeafCertTTL: '1m', IntermediateCertTTL: '8m', SkipValidate: true };
const ALL = ['dc1', 'dc2', 'dc3'];
const KEY_MISSING = 'service-root-key-missing';

const privateKeyPem = await createKey();
const SUPPLIED = {
  PrivateKey: privateKeyPem,
  RootCert: await issueCertificate(
    { commonName: 'Acme', notBeforeMs: 0, notAfterMs: Date.UTC(2200, 0), use: 'authority' },
    publicKeyOf(privateKeyPem),
    { privateKeyPem },
  ),
};

let serviceCount = 0;

/** The chain of a certificate that the datacenter signs at this moment. */
async function chainIn(dc: DatacenterCalls): Promise<X509Certificate[]> {
  serviceCount += 1;
  const leaf = await dc.ok<api.LeafCert>(`GET agent/connect/ca/leaf/web-${serviceCount}`);
  return certificatesIn(leaf.CertPEM);
}

async function rootIn(dc: DatacenterCalls): Promise<api.CaRoot> {
  const { Roots } = await dc.ok<api.CaRootList>('GET connect/ca/roots');
  return Roots?.find(({ Active }) => Active) as api.CaRoot;
}

interface WithRoot extends Elected {
  readonly root: api.CaRoot;
  /** Checks that the datacenter signs below the first root. @returns the length of the chain. */
  signs(name: string): Promise<number>;
  /** Waits until these datacenters sign below the active root of the first. */
  untilSigning(...names: readonly string[]): Promise<void>;
  /** Crashes dc1, which holds the key. */
  loseHolder(): Promise<{ primary: DatacenterCalls; other: DatacenterCalls; restart(): void }>;
  /** Moves the wall clocks of the running agents. */
  skip(durationMs: number): void;
}

/** Runs a test in three voters that sign below a root of dc1. */
function withRoot(Config: object, play: (scenario: WithRoot) => Promise<void>): Promise<void> {
  const config = (): string => `${VOTER}\n${CONNECT}`;
  return withElections({ config }, async (elected) => {
    const { at, until, federation } = elected;
    const untilSigning: WithRoot['untilSigning'] = (...names) =>
      until(async () => {
        const roots = await Promise.all(names.map((name) => rootIn(at(name))));
        const states = await Promise.all(names.map((name) => at(name).state()));
        return states.every((state) => signerOf(state)?.rootId === roots[0]?.ID);
      });
    await elected.dc1.ok(`${CONFIGURE}?rotate`, { Config });
    await untilSigning(...ALL);
    const root = await rootIn(elected.dc1);
    await play({
      ...elected,
      root,
      untilSigning,
      async signs(name) {
        const chain = await chainIn(at(name));
        expect(isTrusted(chain, new X509Certificate(root.RootCert)), name).toBe(true);
        return chain.length;
      },
      async loseHolder() {
        const restart = elected.crash('dc1');
        const name = await elected.primaryOf('dc2', 'dc3');
        return { primary: at(name), other: at(name === 'dc2' ? 'dc3' : 'dc2'), restart };
      },
      skip(durationMs) {
        for (const name of federation.namesIn(...ALL)) federation.world.jumpWall(name, durationMs);
      },
    });
  });
}

async function act(primary: DatacenterCalls, action: string): Promise<void> {
  const { Epoch } = await primary.ok<api.FederationStatus>('GET operator/federation');
  await primary.ok(`PUT operator/federation/${action}&epoch=${Epoch}`);
}

async function explanationOf(dc: DatacenterCalls): Promise<string> {
  return JSON.stringify(await dc.ok('GET internal/explain/'));
}

describe('a move of the primary', () => {
  test('changes no root and no chain, and the holder of the key renews all intermediates', () =>
    withRoot(SUPPLIED, async (scenario) => {
      const { at, federation, root, signs, crash, primaryOf, untilVoters, skip } = scenario;
      const lengths = await Promise.all(ALL.map(signs));
      for (let count = 0; count < 3; count += 1) {
        const former = await primaryOf(...ALL);
        const restart = crash(former);
        await primaryOf(...ALL.filter((name) => name !== former));
        restart();
        await untilVoters(...ALL);
      }
      if ((await primaryOf(...ALL)) === 'dc1') await act(at('dc1'), 'switch?name=dc2');
      const primary = at(await primaryOf('dc2', 'dc3'));
      const before = await Promise.all(ALL.map((name) => rootIn(at(name))));
      skip(200 * DAY_MS);
      await federation.sleep(65_000);
      const after = await Promise.all(ALL.map((name) => rootIn(at(name))));
      expect(after.map(({ ID }) => ID)).toEqual([root.ID, root.ID, root.ID]);
      const isRenewed = after.map((one, at) => one.SigningKeyID !== before[at]?.SigningKeyID);
      expect(isRenewed).toEqual([false, true, true]);
      expect(await Promise.all(ALL.map(signs))).toEqual(lengths);
      expect(signerOf(await primary.state())?.privateKeyPem).not.toBe(privateKeyPem);
    }));

  test('leaves it to the holder of the key to cross-sign the next root', () =>
    withRoot({ PrivateKeyBits: 384 }, async (scenario) => {
      const { dc1, root, signs, untilSigning, untilVoters, loseHolder } = scenario;
      const { primary, other, restart } = await loseHolder();
      restart();
      await untilVoters(...ALL);
      // The primary's own settings name another size of key than the root has.
      await primary.ok(CONFIGURE, { Config: { LeafCertTTL: '48h' } });
      expect((await rootIn(primary)).ID).toBe(root.ID);
      const length = await signs('dc1');
      await primary.ok(`${CONFIGURE}?rotate`, {});
      await untilSigning(primary.name, other.name, 'dc1');
      expect((await rootIn(dc1)).ID).not.toBe(root.ID);
      expect([await signs(primary.name), await signs('dc1')]).toEqual([length + 1, length + 2]);
    }));
});

test('an election gives a local token no power over the root', () =>
  withRoot({}, async ({ dc1, root, loseHolder }) => {
    await dc1.ok('PUT acl/policy', { Name: 'operator', Rules: 'operator = "write"' });
    const { primary } = await loseHolder();
    const body = { Local: true, Policies: [{ Name: 'operator' }] };
    const local = primary.as((await primary.ok<api.AclToken>('PUT acl/token', body)).SecretID);
    expect((await local.ask(`${CONFIGURE}?rotate`, {})).status).toBe(403);
    for (const Config of [SUPPLIED, { PrivateKeyBits: 384 }]) {
      expect((await local.ask(CONFIGURE, { Config })).status).toBe(403);
    }
    await local.ok(CONFIGURE, { Config: { LeafCertTTL: '48h' } });
    expect((await rootIn(primary)).ID).toBe(root.ID);
  }));

describe('a generated root', () => {
  test('stays while its holder is away, until an intermediate is about to end', () =>
    withRoot(SHORT, async ({ federation, root, signs, loseHolder, skip, until, untilSigning }) => {
      const { primary, other } = await loseHolder();
      skip(3.5 * MINUTE_MS);
      await federation.sleep(110_000);
      expect((await rootIn(primary)).ID).toBe(root.ID);
      await signs(other.name);
      expect(await explanationOf(other)).toContain('no answer comes from dc1');
      skip(MINUTE_MS);
      await until(async () => (await rootIn(primary)).ID !== root.ID);
      await untilSigning(primary.name, other.name);
      await signs(other.name);
    }));

  test('is replaced by one of its kind when its holder is removed', () =>
    withRoot({ PrivateKeyBits: 384 }, async ({ federation, root, signs, loseHolder }) => {
      const { primary, other } = await loseHolder();
      await act(primary, 'remove?name=dc1');
      await federation.sleep(75_000);
      const next = await rootIn(other);
      expect(next.ID).not.toBe(root.ID);
      expect(next.PrivateKeyBits).toBe(384);
      await signs(other.name);
    }));

  test('is replaced when its holder returns without its data', () =>
    withRoot({}, async ({ federation, root, signs, loseHolder }) => {
      const { primary, restart } = await loseHolder();
      await eraseDisk(federation.world.disk('dc1-server1'));
      restart();
      await federation.sleep(90_000);
      expect((await rootIn(primary)).ID).not.toBe(root.ID);
      await signs(primary.name);
    }));
});

describe('a supplied root', () => {
  test('stays however long its holder is away, and the operator is warned', () =>
    withRoot(
      { ...SUPPLIED, ...SHORT },
      async ({ federation, root, signs, loseHolder, skip, until }) => {
        const { primary, other, restart } = await loseHolder();
        await federation.sleep(30_000);
        expect(await explanationOf(primary)).not.toContain(KEY_MISSING);
        await federation.sleep(60_000);
        const warning = await explanationOf(primary);
        expect(warning).toContain(KEY_MISSING);
        expect(warning).toMatch(/from dc1; the intermediate of .+ ends on/);
        skip(10 * MINUTE_MS);
        await federation.sleep(70_000);
        expect((await rootIn(primary)).ID).toBe(root.ID);
        const { SigningKeyID } = await rootIn(other);
        restart();
        federation.world.jumpWall('dc1-server1', 10 * MINUTE_MS);
        await federation.sleep(20_000);
        await until(async () => (await rootIn(other)).SigningKeyID !== SigningKeyID);
        await signs(other.name);
        await until(async () => !(await explanationOf(primary)).includes(KEY_MISSING));
      },
    ));

  test('stays when the only primary that there ever was returns without its data', () =>
    inFederation({ datacenters: ALL, acl: false, config: () => CONNECT }, async (plain) => {
      const { federation, dc1, dc2, crash, until, status } = electedOf(plain);
      await dc1.ok(CONFIGURE, { Config: SUPPLIED });
      await federation.sleep(2000);
      const { ID } = await rootIn(dc2);
      const [restart, restartLate] = [crash('dc1'), crash('dc3')];
      await eraseDisk(federation.world.disk('dc1-server1'));
      restart();
      await until(async () => (await status('dc1'))?.State === 'closed');
      await federation.sleep(2000);
      restartLate();
      await until(async () => (await status('dc1'))?.State === 'open');
      await federation.sleep(90_000);
      expect((await rootIn(dc2)).ID).toBe(ID);
      expect(await explanationOf(dc1)).toContain(KEY_MISSING);
    }));

  test('stays when the request that supplies it fails before the key is stored', () => {
    const config = (): string => `${CONNECT}\nglobal_data { durable_writes = true }`;
    return inFederation({ config }, async (plain) => {
      const { federation, dc1, dc2, cutOff } = electedOf(plain);
      await chainIn(dc1);
      const heal = cutOff('dc2');
      expect((await dc1.ask(CONFIGURE, { Config: SUPPLIED })).status).toBe(500);
      heal();
      await federation.sleep(150_000);
      expect((await rootIn(dc2)).RootCert.trim()).toBe(SUPPLIED.RootCert.trim());
      expect(await explanationOf(dc1)).toContain(KEY_MISSING);
    });
  });

  test('stays when its holder is removed, and takes its key back from the operator', () =>
    withRoot(SUPPLIED, async ({ federation, root, signs, loseHolder, skip }) => {
      const { primary, other } = await loseHolder();
      await act(primary, 'remove?name=dc1');
      await federation.sleep(75_000);
      expect(await explanationOf(primary)).toContain('no datacenter has the key of the root');
      await primary.ok(CONFIGURE, { Config: SUPPLIED });
      for (const days of [200, 200]) {
        skip(days * DAY_MS);
        await federation.sleep(65_000);
      }
      expect(await explanationOf(primary)).not.toContain(KEY_MISSING);
      expect((await rootIn(other)).ID).toBe(root.ID);
      expect([await signs(primary.name), await signs(other.name)]).toEqual([1, 2]);
    }));
});

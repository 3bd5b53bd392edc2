import { createTlsCredentials, RpcError } from '@konsul/rpc';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { connectStore, silentLogger, startCluster } from '../src/index.js';
import { CertificateWatch } from '../src/node/certificate-watch.js';
import { tlsRefusalOf } from '../src/node/tls-refusal.js';

const HOUR_MS = 3_600_000;
const authority = await createAuthority('ours');
const stranger = await createAuthority('theirs');
const issuePem = (options = {}, by = authority) => by.issue({ dnsName: 'member', ...options });
const issue = async (options = {}, by = authority) => ({
  ...(await issuePem(options, by)),
  names: ['member'],
});
const containing = (text) => expect.stringContaining(text);

async function start(options) {
  const warnings = [];
  const logger = { ...silentLogger, warn: (message) => warnings.push(message) };
  const cluster = await startCluster({ name: 'certificates', port: 0, logger, ...options });
  onTestFinished(() => cluster.close());
  return { cluster, warnings };
}

test.each([
  [{ isExpired: true }, 'expired'],
  [{ validDays: [1, 5] }, 'clock'],
  [{ uses: ['clientAuth'] }, 'serverAuth'],
])(
  'a member with %j starts with a warning, and the next one names the cause',
  async (flaw, text) => {
    const { cluster, warnings } = await start({ tls: await issue(flaw) });
    expect(warnings).toEqual([containing(text)]);
    const error = await start({ tls: await issue(), peers: cluster.name }).catch(
      (thrown) => thrown,
    );
    expect(error).toMatchObject({ code: 'INVALID_CERTIFICATE', message: containing(text) });
    expect(error.message).toContain(`${cluster.name} has a certificate`);
  },
);

test.each([
  [{ isExpired: true }, authority, "this member's certificate expired"],
  [{ uses: ['serverAuth'] }, authority, 'lacks the extended key usage clientAuth'],
  [{}, stranger, 'no CA in authorityPem'],
])('a member that is refused names the fault of its certificate: %j', async (flaw, by, text) => {
  const { cluster } = await start({ tls: await issue() });
  const tls = { ...(await issue(flaw, by)), authorityPem: authority.pem };
  await expect(start({ tls, peers: cluster.name })).rejects.toMatchObject({
    code: 'INVALID_CERTIFICATE',
    message: containing(text),
  });
});

test.each([
  ['neither member', '', 'another secret or other certificates'],
  ['only the new member', authority.pem, 'does not accept ours'],
])("it is WRONG_SECRET when %s trusts the other's authority", async (_, more, text) => {
  const { cluster } = await start({ tls: await issue() });
  const tls = { ...(await issue({}, stranger)), authorityPem: `${stranger.pem}\n${more}` };
  await expect(start({ tls, peers: cluster.name })).rejects.toMatchObject({
    code: 'WRONG_SECRET',
    message: containing(text),
  });
});

const named = async (dnsName, names) => ({ ...(await issuePem({ dnsName })), names });

test.each([
  ['blog.test', 'any', 'is for blog.test'],
  ['*.test', 'any', 'is for *.test'],
  ['a.b.shop.test', 'any', 'refuses this member'],
  ['shop.test', ['blog.test'], 'this member refuses: the certificate is for shop.test'],
])('%s with the names %j stays out of the cluster of shop.test', async (dnsName, names, text) => {
  const { cluster } = await start({ tls: await named('shop.test', ['shop.test', '*.shop.test']) });
  const joining = start({ tls: await named(dnsName, names), peers: cluster.name });
  await expect(joining).rejects.toThrow(text);
  await expect(joining).rejects.toMatchObject({ code: 'INVALID_CERTIFICATE' });
  expect(cluster.members()).toHaveLength(1);
});

test('members with a certificate for each host meet, also one that checks no names', async () => {
  const { cluster: first } = await start({ tls: await named('a.shop.test', 'any') });
  await start({ tls: await named('b.shop.test', ['*.Shop.test']), peers: first.name });
  const third = await start({
    tls: await named('C.shop.test', ['*.shop.test']),
    peers: first.name,
  });
  await expect.poll(() => third.cluster.members()).toHaveLength(3);
});

test.each([
  [undefined, /Add names: \['shop.example.com'\].* names: 'any'/],
  [[], 'tls.names must be a list of DNS names'],
  [['*'], 'tls.names must be a list of DNS names'],
  ['shop.test', 'tls.names must be a list of DNS names'],
])('members and clients do not start with the names %j', async (names, text) => {
  const tls = await named('shop.test', names);
  await expect(start({ tls })).rejects.toThrow(text);
  expect(() => connectStore({ name: 'certificates', tls })).toThrow(text);
});

test('credentials that verify no server name need peerNames', async () => {
  const credentials = async (options) =>
    createTlsCredentials({ ...(await issuePem()), isServerNameVerified: false, ...options });
  const tls = await credentials({});
  const text = /add peerNames: \['shop.example.com'\].* peerNames: 'any'/;
  await expect(start({ tls })).rejects.toThrow(text);
  expect(() => connectStore({ name: 'certificates', tls })).toThrow(text);
  const { cluster } = await start({ tls: await credentials({ peerNames: ['member'] }) });
  const second = await start({ tls: await credentials({ peerNames: 'any' }), peers: cluster.name });
  expect(second.cluster.members()).toHaveLength(2);
});

test.each([undefined, 'ECONNRESET'])(
  'a handshake that is cut off with %s is no refusal',
  (code) => {
    const cause = Object.assign(new Error('closed'), { code });
    const error = new RpcError('HANDSHAKE_FAILED', 'closed', { dialPhase: 'tls', cause });
    expect(tlsRefusalOf('a:1', error, undefined)).toBeUndefined();
  },
);

test('certificates and peers work as a file of variables gives them', async () => {
  const { cluster: first } = await start({ tls: await issue() });
  const lines = Object.entries(await issuePem()).map(([key, pem]) => [key, JSON.stringify(pem)]);
  const second = await start({
    tls: { ...Object.fromEntries(lines), names: 'any' },
    peers: `"${first.name}"`,
  });
  expect(second.cluster.members()).toHaveLength(2);
  expect(second.warnings).toEqual([containing('peers is enclosed in quotes')]);
});

test('a running member warns daily before an expiry, at the expiry, and not after a renewal', async () => {
  const clock = new ManualClock();
  const startMs = Date.now() - clock.nowMs();
  clock.wallMs = () => startMs + clock.nowMs();
  const lines = [];
  const note = (message) => lines.push(message);
  const tls = createTlsCredentials(await issuePem({ validDays: [-5, 4] }));
  const watch = new CertificateWatch(tls, { clock, logger: { warn: note, info: note } });
  const linesOfHours = (count) => {
    clock.advanceBy(count * HOUR_MS);
    return lines.splice(0);
  };
  expect(linesOfHours(48)).toEqual([]);
  expect(linesOfHours(47)).toEqual(Array(2).fill(containing('certificate expires on')));
  expect(linesOfHours(2)).toEqual([containing('certificate expired on')]);
  tls.reload(await issuePem({ validDays: [0, 100] }));
  expect(linesOfHours(40)).toEqual(["this member's certificate is valid"]);
  expect(linesOfHours(24)).toEqual([containing('the CA "CN=ours" expires on')]);
  watch.stop();
  expect(linesOfHours(48)).toEqual([]);
});

// Moves the primary twenty times below a supplied root:
//   npm run e2e -- roots [--rounds 20]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { eventually } from '../support/processes/agent-process.mjs';
import { Fleet } from '../support/processes/closed-federation.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { RightsTable } from './federation/rights-table.mjs';
import { wholePrimary } from './federation/voting-datacenters.mjs';

/** The shortest lifetimes. An intermediate is renewed after 90 to 150 s. */
const SHORT = { LeafCertTTL: '1m', IntermediateCertTTL: '3m', SkipValidate: true };
const RENEWAL_MS_MAX = 180_000;
const CONFIGURE = 'PUT connect/ca/configuration';

let serviceCount = 0;

function openssl(fleet, line) {
  return execFileSync('openssl', line.split(' '), { cwd: fleet.directory, stdio: 'pipe' });
}

async function activeRoot(dc) {
  return (await dc.server.get('connect/ca/roots')).Roots.find(({ Active }) => Active);
}

/** Has a certificate signed, and lets OpenSSL verify it against `root.pem`. @returns its chain. */
async function verifiedChain(fleet, caller) {
  serviceCount += 1;
  const { CertPEM } = await eventually(`${caller.agent.name} gets a certificate`, () =>
    caller.get(`agent/connect/ca/leaf/web-${serviceCount}`),
  );
  fleet.write('chain.pem', CertPEM);
  openssl(fleet, 'verify -CAfile root.pem -untrusted chain.pem chain.pem');
  return CertPEM.match(/-----BEGIN[^-]+-----[^-]+-----END[^-]+-----/g);
}

/** Waits until these datacenters sign with intermediates that they have got after this call. */
async function untilRenewed(fleet, datacenters) {
  const keyOf = async (dc) => (await activeRoot(dc)).SigningKeyID;
  const before = await Promise.all(datacenters.map(keyOf));
  for (const [at, dc] of datacenters.entries()) {
    const isRenewed = async () => assert.notEqual(await keyOf(dc), before[at]);
    await eventually(`${dc.name} renews its intermediate`, isRenewed, RENEWAL_MS_MAX);
    await verifiedChain(fleet, dc.server);
  }
}

/** Starts a datacenter, and links it with `others`. The first of them is the primary. */
async function enter(dc, others) {
  await dc.servers[0].start();
  await dc.leader();
  const [primary = dc, ...secondaries] = others;
  if (primary !== dc) await dc.linkWith(primary);
  await eventually(`${dc.name} has tokens`, async () => {
    await dc.server.run(`datacenter federate -primary=${primary.name} -yes`);
    await dc.server.get('acl/token/self');
  });
  for (const other of secondaries) await dc.linkWith(other);
}

/** Kills or pauses the primary until another one is elected. @returns the new one. */
async function elect(datacenters, isPaused) {
  const { primary } = await wholePrimary(datacenters);
  const others = datacenters.filter((dc) => dc !== primary);
  if (isPaused) primary.servers[0].signal('SIGSTOP');
  else await primary.killServers();
  await eventually('another primary is elected', async () => {
    const all = await Promise.all(others.map((dc) => dc.server.get('operator/federation')));
    assert.ok(all.some(({ State }) => State === 'open'));
  });
  if (isPaused) primary.servers[0].signal('SIGCONT');
  else await primary.startServers();
  return (await wholePrimary(datacenters)).primary;
}

async function elections(fleet, { rounds = '20' }) {
  const serverConfig = { global_data: { automatic_failover: true } };
  const datacenters = [1, 2, 3].map((number) => fleet.datacenter(number, { serverConfig }));
  const [dc1, dc2, dc3] = datacenters;
  await enter(dc1, []);
  openssl(fleet, 'ecparam -name prime256v1 -genkey -noout -out root-key.pem');
  openssl(
    fleet,
    'req -x509 -new -key root-key.pem -subj /O=Acme/CN=Root -days 30 -out root.pem' +
      ' -addext basicConstraints=critical,CA:TRUE,pathlen:1 -addext keyUsage=keyCertSign',
  );
  const Config = { RootCert: fleet.read('root.pem'), PrivateKey: fleet.read('root-key.pem') };
  fleet.write('ca.json', { Provider: 'consul', Config });
  await dc1.server.konsul('connect ca set-config -config-file=ca.json');
  await dc1.server.ok(CONFIGURE, { Config: SHORT });
  await enter(dc2, [dc1]);
  await enter(dc3, [dc1, dc2]);
  await Promise.all(datacenters.map((dc) => dc.clientAgent.start()));
  await wholePrimary(datacenters);

  const rootId = new X509Certificate(Config.RootCert).fingerprint.toLowerCase();
  const lengthsIn = async (chosen) => {
    const lengths = [];
    for (const dc of chosen) {
      assert.equal((await activeRoot(dc)).ID, rootId, `the root in ${dc.name}`);
      lengths.push((await verifiedChain(fleet, dc.client)).length);
    }
    return lengths;
  };
  const lengths = await lengthsIn(datacenters);
  const table = await RightsTable.create(datacenters);
  const allowed = await table.allowed(dc1);
  console.log(`chains of ${lengths.join(', ')}; ${allowed.length} of ${table.size} are allowed`);

  let primary = dc1;
  const gained = new Set();
  // The test ends at a primary without the key.
  for (let round = 1; round <= Number(rounds) || primary === dc1; round += 1) {
    const [former, isPaused] = [primary, round % 2 === 0];
    primary = await elect(datacenters, isPaused);
    assert.deepEqual(await lengthsIn(datacenters), lengths, 'the lengths of the chains');
    const now = await table.allowed(primary);
    for (const line of now) if (!allowed.includes(line)) gained.add(line);
    console.log(
      `${round}: ${former.name} ${isPaused ? 'paused' : 'killed'}, ${primary.name} elected; ${now.length} are allowed`,
    );
  }

  await untilRenewed(fleet, [dc2, dc3]);
  console.log(`dc2 and dc3 have renewed their intermediates through ${primary.name}`);
  const dc4 = fleet.datacenter(4, { primary: primary.name });
  await enter(dc4, [primary]);
  await dc4.clientAgent.start();
  assert.deepEqual(await lengthsIn([...datacenters, dc4]), [...lengths, lengths[1]]);
  console.log(`dc4 has joined through ${primary.name}, and signs below the supplied root`);
  assert.deepEqual([...gained], [], 'requests that an election has allowed');
}

if (isInOwnNetwork()) {
  const { values } = parseArgs({ options: { rounds: { type: 'string' } }, strict: false });
  ip('link set lo up');
  const directory = await mkdtemp(join(tmpdir(), 'konsul-roots-'));
  const fleet = new Fleet(directory, { noteAnswer() {}, noteCommand() {} });
  try {
    await fleet.secure();
    await elections(fleet, values);
  } catch (error) {
    console.log(`FAILED: ${error.message.slice(0, 4000)}\nThe logs are in ${directory}`);
    process.exit(1);
  }
  await fleet.stop();
  await rm(directory, { recursive: true });
  console.log('roots: passed');
}

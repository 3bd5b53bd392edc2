// Types the commands of guides with each choice that their steps offer. Afterwards `konsul explain`
// must find no fault in any datacenter:
//   npm run e2e -- guides [CASE...]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { blocksOf, commandsOf } from './secure-files/guide.mjs';
import { createGuideSites } from './secure-files/guide-site.mjs';

const GATEWAY_PORT = 8443;
const secretIn = (printed) => /^SecretID: +(\S+)$/m.exec(printed)[1];
const settingsOf = (guide, heading) =>
  blocksOf(guide, heading).find(({ kind }) => kind === 'hcl').lines;

/** Follows "Mesh gateways", with the files that `konsul secure init` writes for these flags. */
async function linkByGateways(directory, flags) {
  const sites = await createGuideSites(directory, GATEWAY_PORT);
  const [dc1, dc2] = sites;
  const printed = await dc1.type(`konsul secure init ${flags}`);
  const tokens = Array.from(printed.matchAll(/CONSUL_HTTP_TOKEN=(\S+)/g), ([, token]) => token);
  [dc1.token, dc2.token] = [tokens[0], tokens.at(-1)];

  const moved = (line, site) => line.replace(dc2.publicHost, site.publicHost);
  const fileOf = (site, role) => `security_file = "konsul-${site.name}-${role}.json"`;
  const startServer = (site) =>
    site.startServer('server', [
      fileOf(site, 'server'),
      ...settingsOf('network-models', 'Mesh gateways').map((line) => moved(line, site)),
    ]);
  const [createToken, gateway, inDc2, inDc1] = commandsOf('network-models', 'Mesh gateways');
  await Promise.all(
    sites.map(async (site) => {
      await startServer(site);
      const token = secretIn(await site.typeUntilOk(createToken));
      site.start('gateway', moved(gateway, site).replace('SECRET_ID', token));
    }),
  );
  await dc2.type(inDc2);
  await dc1.type(inDc1);
  await dc2.typeUntilOk('konsul catalog datacenters | grep dc1');

  if (!flags.includes('-primary')) {
    for (const site of sites) await site.typeUntilOk('konsul explain');
    const [changeFiles, federate, review, forget] = commandsOf('security', 'Federate later');
    await dc1.type(federate);
    // Before its files are changed, dc2 is refused, and told why.
    await dc2.typeUntilOk(`${federate} 2>&1 | grep 'konsul secure federate'`);
    await dc1.type(changeFiles);
    await Promise.all(sites.map(startServer));
    dc2.token = tokens[0];
    for (const line of [federate, review, forget]) await dc2.typeUntilOk(line);
  }
  const client = `-bind=${dc2.clientHost} -client=127.0.0.2 -retry-join=${dc2.serverHost}`;
  dc2.startAgent('client', client, [fileOf(dc2, 'client')]);
  await dc2.typeUntilOk('konsul kv put -http-addr=127.0.0.2:8500 global/motd hello');
  assert.equal(await dc1.type('konsul kv get global/motd'), 'hello\n');
  return sites;
}

/** Follows the access guide without security files, for the servers of two federated datacenters. */
async function federateWithAgentTokens(directory) {
  const sites = await createGuideSites(directory);
  const [dc1, dc2] = sites;
  const settings = [
    ...settingsOf('access', 'Access control'),
    'primary_datacenter = "dc1"',
    'insecure = true',
  ];
  await dc1.startServer('web-1', settings);
  const [bootstrap] = commandsOf('access', 'The ');
  const token = secretIn(await dc1.typeUntilOk(bootstrap));
  const [createToken] = commandsOf('access', 'A token for each agent');
  const secrets = new Map();
  for (const site of sites) {
    site.token = token;
    secrets.set(site, secretIn(await dc1.type(createToken.replace('dc1', site.name))));
  }
  for (const [site, secret] of secrets) {
    await site.startServer('web-1', [
      ...settings,
      `acl { tokens { agent = "${secret}" replication = "${token}" } }`,
      `retry_join_wan = ["${dc1.serverHost}", "${dc2.serverHost}"]`,
      'retry_interval_wan = "1s"',
    ]);
  }
  return sites;
}

/** The guide to gateways links to two kinds of security files. */
const CASES = {
  'federated-files': (directory) => linkByGateways(directory, '-datacenter=dc1,dc2 -primary=dc1'),
  'independent-files': (directory) => linkByGateways(directory, '-datacenter=dc1,dc2'),
  access: federateWithAgentTokens,
};

async function run(name) {
  const directory = await mkdtemp(join(tmpdir(), `konsul-guides-${name}-`));
  console.log(`${name}: logs are in ${directory} until the test has passed`);
  for (const site of await CASES[name](directory)) {
    await site.typeUntilOk('konsul catalog services | grep konsul-global-data');
    await site.typeUntilOk('konsul explain');
  }
  console.log(`${name}: the guide holds, after ${Math.round(process.uptime())} s`);
  return directory;
}

if (isInOwnNetwork()) {
  const wanted = process.argv.slice(2).filter((word) => !word.startsWith('--'));
  for (const name of wanted) assert.ok(name in CASES, `the cases are ${Object.keys(CASES)}`);
  const directories = await Promise.all((wanted.length > 0 ? wanted : Object.keys(CASES)).map(run));
  for (const directory of directories) await rm(directory, { recursive: true, maxRetries: 3 });
  process.exit(0);
}

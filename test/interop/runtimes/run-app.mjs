// Runs the application of `app/` on each runtime, against a real agent with access control. Its
// network has only loopback, so that no name reaches a name server even if a runtime ignores a mock.
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { startTestAgent } from '@konsul/agent/testing';
import { build } from 'esbuild';
import { ip, isInOwnNetwork } from '../../support/processes/separate-network.mjs';
import { run } from '../publish/programs.mjs';
import { runMixedCluster } from './mixed-cluster.mjs';
import { runStoreClients } from './store-clients.mjs';

const { part, project, modules } = JSON.parse(process.argv[2]);
/** axios and grpc-js contain CommonJS, which needs this line in a bundle in ESM format. */
const REQUIRE =
  "const require = process.getBuiltinModule('module').createRequire(import.meta.url);";
const node = process.execPath;
const bun = [programOf('@oven', 'bin/bun'), '--no-install'];
const deno = [programOf('@deno', 'deno'), 'run', '-A', '--cached-only'];

/** The packages `bun` and `deno` have their program in a package for each platform. */
function programOf(scope, path) {
  return join(modules, scope, readdirSync(join(modules, scope)).sort()[0], path);
}

async function bundle(entry, outfile, options) {
  const common = { absWorkingDir: project, platform: 'node', bundle: true, logLevel: 'error' };
  // Bundles lie outside of the project, so that they find no package at run time.
  const path = join(project, '../bundles', outfile);
  await build({ entryPoints: [entry], outfile: path, ...common, ...options });
  return path;
}

async function commands() {
  const jest = [node, join(modules, 'jest/bin/jest.js')];
  const versionOf = async (...command) =>
    /\d+\.\d+\.\d+/.exec(await run([...command, '--version'], project))[0];
  const esbuild = `esbuild ${createRequire(import.meta.url)('esbuild').version}`;
  // Jest loads the CommonJS files of the packages.
  await bundle('jest.mjs', '../app/app.test.js', { format: 'cjs', packages: 'external' });
  const bundled = async (title, ...given) => [
    `${esbuild}, ${title}`,
    [node, await bundle(...given)],
  ];
  return await Promise.all([
    [`Node ${process.versions.node}`, [node, 'all.mjs']],
    [`Bun ${await versionOf(bun[0])}`, [...bun, 'all.mjs']],
    [`Deno ${await versionOf(deno[0])}`, [...deno, 'all.mjs']],
    [`Jest ${await versionOf(...jest)}`, [...jest, '--runInBand', '--no-watchman']],
    bundled('CommonJS', 'all.mjs', 'all.cjs', { format: 'cjs' }),
    bundled('ESM', 'konsul-alone.mjs', 'alone.mjs', { format: 'esm' }),
    bundled('ESM with require', 'all.mjs', 'all.mjs', { format: 'esm', banner: { js: REQUIRE } }),
  ]);
}

/** Writes the files that `app/tls-checks.mjs` reads into the project. */
async function writeCertificates() {
  const source = fileURLToPath(new URL('../../support/certificate-authority.ts', import.meta.url));
  const path = await bundle(source, 'authority.cjs', { format: 'cjs' });
  const { createAuthority } = createRequire(import.meta.url)(path);
  const authority = await createAuthority('Application CA');
  const issued = await authority.issue({ dnsName: 'server.consul', ip: '127.0.0.1' });
  writeFileSync(join(project, 'authority.pem'), authority.pem);
  writeFileSync(join(project, 'certificate.pem'), issued.certificatePem);
  writeFileSync(join(project, 'key.pem'), issued.privateKeyPem);
  const other = await createAuthority('Other CA');
  const foreign = await other.issue({ dnsName: 'server.consul', ip: '127.0.0.1' });
  writeFileSync(join(project, 'other.pem'), other.pem);
  writeFileSync(join(project, 'other-certificate.pem'), foreign.certificatePem);
  writeFileSync(join(project, 'other-key.pem'), foreign.privateKeyPem);
}

/** Starts and registers the services that the application calls. */
async function startServices({ client }) {
  const grpc = createRequire(join(project, 'package.json'))('@grpc/grpc-js');
  const web = createServer((request, response) => request.pipe(response));
  await once(web.listen(0, '127.0.0.1'), 'listening');
  const echo = new grpc.Server();
  const answer = ({ request }, done) => done(null, request);
  echo.register('/Echo/Echo', answer, Buffer.from, String, 'unary');
  const credentials = grpc.ServerCredentials.createInsecure();
  const port = await promisify(echo.bindAsync.bind(echo))('127.0.0.1:0', credentials);
  const register = (Name, Port, ID = Name) =>
    client.call('PUT /v1/agent/service/register', { body: { ID, Name, Port } });
  await Promise.all([register('web', web.address().port), register('echo', port)]);
  // Calls must pass over these instances, whose ports refuse connections.
  await Promise.all(['web', 'echo'].map((name) => register(name, 2, `${name}-down`)));
  for (const name of ['web', 'echo']) {
    const lists = client.watch('GET /v1/health/service/*name', { params: { name } });
    for await (const list of lists) if (list?.length === 2) break;
  }
}

const QUIET = { DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1', NO_PROXY: '*' };
let hasFailed = false;

async function report(title, outcome) {
  const said = await outcome.catch(({ message }) => {
    hasFailed = true;
    return `FAILED: ${message}`;
  });
  console.log(`${title}: ${said.trim()}`);
}

async function runLibraries() {
  const agent = await startTestAgent({ acl: true });
  await startServices(agent);
  await writeCertificates();
  const env = { ...agent.env, TLS_FOLDER: project, ...QUIET };
  const guide = readFileSync(new URL('../../../docs/guides/install.md', import.meta.url), 'utf8');
  const permissions = /^deno run (.*) app\.js$/m.exec(guide)[1].split(' ');
  const limitedDeno = deno.flatMap((word) => (word === '-A' ? permissions : word));
  const mixed = [[node], [node], bun, limitedDeno];
  await report('A cluster of Node, Bun and Deno', runMixedCluster(mixed, project, env));
  for (const [title, command] of await commands()) {
    // `timeout` fails an application that does not end by itself.
    await report(title, run(['timeout', '120', ...command], project, env));
  }
  await agent.stop();
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  const runtimes = { Node: [node], Bun: bun, Deno: deno };
  if (part === 'libraries') await runLibraries();
  else await report("The store's client", runStoreClients(runtimes, project, QUIET));
  process.exit(hasFailed ? 1 : 0);
}

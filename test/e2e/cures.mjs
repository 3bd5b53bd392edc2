// Carries out the cures of `konsul explain` that need files or further processes:
//   npm run e2e -- cures [--only NAME]
// Each cause must end, and must stay away after a restart of the agents.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import {
  endProgram,
  eventually,
  leaderOf,
  ownCheckout,
  startProgram,
} from '../support/processes/agent-process.mjs';
import { shiftedClock } from '../support/processes/clocks.mjs';
import { openLoopback } from '../support/processes/firewall.mjs';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { knowsDatacenters, near, serverOf, start, stop, toNear } from './explain/agents.mjs';

const PROGRAM = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
const TOKEN = '5b1d4b5c-6a06-4d1e-9c0a-0b2b6e3b8f11';
const DAY_MS = 86_400_000;
const WAIT_MS = 90_000;
const FAR = '127.0.31.2';

async function konsul(line, { at, cwd, entry = [] } = {}) {
  const [command, ...words] = [...entry, process.execPath, PROGRAM, ...line.split(' ').slice(1)];
  const env = { ...process.env, CONSUL_HTTP_TOKEN: TOKEN, CONSUL_HTTP_ADDR: at?.address ?? '' };
  return (await promisify(execFile)(command, words, { cwd, env })).stdout;
}

/**
 * @param faults - each with its cause, the agent that names it, and a command that its cure prints.
 * @param act - carries the cures out.
 */
async function cure(agents, faults, act) {
  const explain = ({ at, name = '' }) => at.get(`/v1/internal/explain/${name}`);
  for (const { cause, command, ...subject } of faults) {
    const named = async () => {
      const { Causes } = await explain(subject);
      const found = Causes.find(({ Cause }) => Cause === cause);
      assert.ok(found?.Cure.includes(command), JSON.stringify(Causes));
    };
    await eventually(`${cause} is named`, named, WAIT_MS);
  }
  const isCured = async () => {
    for (const { cause, ...subject } of faults) {
      const { Working, Causes } = await explain(subject);
      assert.ok(Working && Causes.every(({ Cause }) => Cause !== cause), JSON.stringify(Causes));
    }
  };
  await act();
  await eventually('the cure works', isCured, WAIT_MS);
  await stop(agents);
  await Promise.all(agents.map((agent) => agent.start()));
  await eventually('the cure outlasts a restart', isCured, WAIT_MS);
  for (const { cause } of faults) console.log(`cured  ${cause}`);
}

/** An agent with access control and a second file, which the cures change. */
async function files(directory) {
  await mkdir(directory, { recursive: true });
  const path = join(directory, 'own.json');
  const write = (config) => writeFile(path, JSON.stringify(config));
  const tokens = { initial_management: TOKEN };
  const config = { acl: { enabled: true, default_policy: 'deny', tokens } };
  const flags = [...near.flags, `-config-file=${path}`];
  const own = { service: { name: 'web', port: 80 } };
  await write(own);
  const agents = await start(directory, [{ ...near, flags, config, token: TOKEN }]);
  const [at] = agents;
  const secretOf = async (command) => /SecretID:\s+(\S+)/.exec(await konsul(command, { at }))[1];
  const reload = 'konsul reload';

  const identity = 'konsul acl token create -service-identity=';
  await cure(
    agents,
    [{ cause: 'not-registered', at, name: 'web', command: identity }],
    async () => {
      own.service.token = await secretOf(`${identity}web`);
      await write(own);
      await konsul(reload, { at });
    },
  );
  const templated = 'konsul acl token create -templated-policy=builtin/dns';
  await cure(agents, [{ cause: 'dns-denied', at, name: 'web', command: templated }], async () => {
    own.acl = { tokens: { dns: await secretOf(templated) } };
    await write(own);
    await konsul(reload, { at });
  });
  const anonymous = await fetch(`http://${at.address}/v1/catalog/services`);
  assert.deepEqual(await anonymous.json(), {}, 'no cure gives rights to callers without a token');

  await write({ ...own, node_meta: { rack: '7' } });
  await cure(agents, [{ cause: 'reload-needed', at, command: reload }], () =>
    konsul(reload, { at }),
  );
  await stop(agents);
}

async function proxy(directory) {
  const agents = await start(directory, [near]);
  const [at] = agents;
  await leaderOf(at);
  const Check = { TCP: `${at.host}:21000`, Interval: '1s' };
  const Connect = { SidecarService: { Check } };
  await at.put('/v1/agent/service/register', { Name: 'db', Port: 5432, Connect });
  const command = 'konsul connect proxy -sidecar-for';
  let child;
  await cure(agents, [{ cause: 'proxy-failing', at, name: 'db', command }], () => {
    const words = ['connect', 'proxy', `-http-addr=${at.address}`, '-sidecar-for', 'db'];
    child = startProgram(PROGRAM, words, join(directory, 'proxy.log'));
  });
  await endProgram(child);
  await stop(agents);
}

async function waitForImport(directory) {
  const agents = await start(directory, [{ ...near, flags: [...near.flags, '-await-import'] }]);
  const [at] = agents;
  const command = 'konsul migrate start-empty';
  await cure(agents, [{ cause: 'awaiting-import', at, command }], () =>
    konsul(`${command} -yes`, { at }),
  );
  await stop(agents);
}

/** Makes an authority. @returns a function that issues a certificate into the files of a server. */
async function authorityIn(cwd) {
  await mkdir(cwd, { recursive: true });
  await konsul('konsul tls ca create', { cwd, entry: shiftedClock(-800 * DAY_MS) });
  return async (server, datacenter, ageDays = 0) => {
    const line = `konsul tls cert create -server -dc=${datacenter}`;
    const printed = await konsul(line, { cwd, entry: shiftedClock(-ageDays * DAY_MS) });
    const prefix = /Saved (\S+?)(?:-key)?\.pem/.exec(printed)[1];
    const [cert_file, key_file] = ['.pem', '-key.pem'].map((end) => join(cwd, server + end));
    await writeFile(cert_file, await readFile(join(cwd, `${prefix}.pem`)));
    await writeFile(key_file, await readFile(join(cwd, `${prefix}-key.pem`)));
    const ca_file = join(cwd, 'consul-agent-ca.pem');
    const verifying = { verify_incoming: true, verify_outgoing: true };
    return {
      tls: {
        defaults: { ca_file, cert_file, key_file, ...verifying },
        internal_rpc: { verify_server_hostname: true },
      },
    };
  };
}

async function certificates(directory) {
  const issue = await authorityIn(directory);
  const given = { dc2: ['dc2', 400], dc3: ['dc8'], dc4: ['dc4', 360] };
  const specs = [{ ...near, config: await issue('dc1', 'dc1') }];
  for (const [name, how] of Object.entries(given)) {
    const config = { ...(await issue(name, ...how)), ...toNear };
    specs.push({ name, host: `127.0.31.${specs.length + 1}`, flags: serverOf(name), config });
  }
  const agents = await start(directory, specs);
  const [at, expired, , expiring] = agents;
  await knowsDatacenters(at, 4);
  const command = 'konsul tls cert create';
  const faults = [
    { cause: 'certificate-expired', at, name: 'dc2', command },
    { cause: 'own-certificate-expired', at: expired, name: 'dc1', command },
    { cause: 'cert-file-expired', at: expired, command },
    { cause: 'certificate-name', at, name: 'dc3', command },
    { cause: 'cert-file-expiring', at: expiring, command },
  ];
  await cure(agents, faults, async () => {
    for (const agent of agents.slice(1)) {
      await issue(agent.name, agent.name);
      await konsul('konsul reload', { at: agent });
    }
  });
  await stop(agents);
}

/** The authority of dc1 ends in ten days. That of dc2 has ended, after its server had started. */
async function authorities(cwd) {
  await mkdir(cwd, { recursive: true });
  const entry = shiftedClock(-100 * DAY_MS);
  const specs = [];
  for (const [name, days] of Object.entries({ dc1: 110, dc2: 99 })) {
    await konsul(`konsul secure init -datacenter=${name} -days=${days}`, { cwd, entry });
    const tokens = { initial_management: TOKEN };
    const config = { security_file: join(cwd, `konsul-${name}-server.json`), acl: { tokens } };
    const host = `127.0.31.${specs.length + 1}`;
    specs.push({ name, host, flags: serverOf(name), config, token: TOKEN });
  }
  await stop(await start(cwd, [{ ...specs[1], entry: shiftedClock(-2 * DAY_MS) }]));
  const agents = await start(cwd, specs);
  const command = 'konsul secure renew FILE';
  const faults = [
    { cause: 'authority-expiring', at: agents[0], command },
    { cause: 'authority-expired', at: agents[1], command },
  ];
  await cure(agents, faults, async () => {
    for (const at of agents) {
      await konsul(command.replace('FILE', `konsul-${at.name}-server.json`), { cwd });
      await konsul('konsul reload', { at });
    }
  });
  await stop(agents);
}

async function gateway(directory) {
  const issue = await authorityIn(directory);
  const address = '127.0.31.9:8443';
  const ports = { serf_wan: -1 };
  const config = { ...(await issue('dc2', 'dc2')), ports, wan_gateway: address };
  const agents = await start(directory, [
    { ...near, config: { ...(await issue('dc1', 'dc1')), ports } },
    { name: 'far', host: FAR, flags: serverOf('dc2'), config },
  ]);
  const [at, far] = agents;
  await Promise.all(agents.map(leaderOf));
  const words = ['gateway', `-http-addr=${far.address}`, `-address=${address}`];
  let child = startProgram(PROGRAM, words, join(directory, 'gateway.log'));
  await far.post('/v1/operator/area', { PeerDatacenter: 'dc1' });
  await at.post('/v1/operator/area', { PeerDatacenter: 'dc2', RetryJoin: [address] });
  await knowsDatacenters(at, 2);
  await endProgram(child, 'SIGKILL');
  const faults = [{ cause: 'gateway-down', at, name: 'dc2', command: 'konsul gateway' }];
  await cure(agents, faults, async () => {
    const log = join(directory, 'gateway-again.log');
    child = startProgram(PROGRAM, words, log);
    // The gateway carries calls before it has registered, and ends if its agent stops meanwhile.
    await eventually('the gateway has started', async () =>
      assert.match(await readFile(log, 'utf8'), /^Gateway of dc2/m),
    );
  });
  await endProgram(child, 'SIGKILL');
  await stop(agents);
}

if (isInOwnNetwork()) {
  const options = { only: { type: 'string' }, 'in-own-network': { type: 'boolean' } };
  const { only } = parseArgs({ options }).values;
  openLoopback();
  const directory = await mkdtemp(join(tmpdir(), 'konsul-cures-'));
  console.log(`logs are in ${directory} until the test has passed`);
  const cases = { files, proxy, waitForImport, certificates, authorities, gateway };
  for (const [name, run] of Object.entries(cases))
    if (only === undefined || only === name) await run(join(directory, name));
  await rm(directory, { recursive: true });
  process.exit(0);
}

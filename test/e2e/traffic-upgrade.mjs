// Upgrades three servers from the last release to this checkout, one by one, while services call each other
// through proxies that get their certificates and intentions from these servers:
//   npm run e2e -- traffic-upgrade [--from COMMIT]
// Ends with 1 when a call fails, or when an intention does not end an open connection afterwards.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  AgentProcess,
  eventually,
  leaderOf,
  ownCheckout,
  startProgram,
} from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';

const HOSTS = ['127.0.27.11', '127.0.27.12', '127.0.27.13'];
const UPSTREAM = { host: HOSTS[0], port: 9191 };
/** The number of calls that must succeed while a server is down. */
const CALLS_WITHOUT_IT = 20;
const PAUSE_MS = 50;

const { values } = parseArgs({ options: { from: { type: 'string', default: LAST_RELEASE } } });

/** Runs `web` beside the first server and `db` beside the two others, each with its proxy. */
async function startServices(servers, directory) {
  const echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  const upstream = {
    DestinationName: 'db',
    LocalBindAddress: UPSTREAM.host,
    LocalBindPort: UPSTREAM.port,
  };
  for (const server of servers) {
    const Name = server === servers[0] ? 'web' : 'db';
    const SidecarService = { Proxy: { Upstreams: Name === 'web' ? [upstream] : [] } };
    const place = { Address: server.host, Port: echo.address().port };
    await server.put('/v1/agent/service/register', { Name, ...place, Connect: { SidecarService } });
    await eventually('there is an authority', () =>
      server.get(`/v1/agent/connect/ca/leaf/${Name}`),
    );
    const words = ['connect', 'proxy', `-sidecar-for=${Name}`, `-http-addr=${server.address}`];
    const log = join(directory, `${server.name}-proxy.log`);
    startProgram(join(ownCheckout, 'packages/agent/bin/konsul.mjs'), words, log);
  }
  await eventually('both instances of db are healthy', async () => {
    assert.equal((await servers[0].get('/v1/health/connect/db?passing')).length, 2);
  });
}

async function call() {
  assert.equal(await text(connect(UPSTREAM).end('ping')), 'ping');
}

/** Makes one call after the other, each on a new connection, until `isOver` is set. */
async function keepCalling(calls) {
  while (!calls.isOver) {
    await call().then(
      () => (calls.answered += 1),
      () => (calls.failed += 1),
    );
    await delay(PAUSE_MS);
  }
}

async function replace(server, calls) {
  await server.stop();
  const wanted = calls.answered + CALLS_WITHOUT_IT;
  await eventually('calls go on', () => assert(calls.answered >= wanted));
  await server.start(ownCheckout);
  await eventually('all three servers are healthy', async () => {
    assert.equal((await server.get('/v1/operator/autopilot/health')).FailureTolerance, 1);
  });
  console.log(`${server.name} is of this checkout`);
}

async function upgrade(directory) {
  const release = await builtRelease(values.from, console.log);
  const config = { retry_join: HOSTS, retry_interval: '1s', connect: { enabled: true } };
  const flags = ['-server', '-bootstrap-expect=3'];
  const servers = HOSTS.map(
    (host, at) => new AgentProcess({ name: `server-${at + 1}`, host, directory, flags, config }),
  );
  await Promise.all(servers.map((server) => server.start(release)));
  await Promise.all(servers.map(leaderOf));
  await startServices(servers, directory);
  await eventually('web reaches db', call);
  // Call until both proxies of db have authorized web once: while its agent is down, a proxy
  // refuses callers that it has not seen before.
  for (let count = 0; count < CALLS_WITHOUT_IT; count += 1) await call();
  const lasting = connect(UPSTREAM).on('error', () => undefined);
  const calls = { answered: 0, failed: 0, isOver: false };
  const calling = keepCalling(calls);
  for (const server of servers) await replace(server, calls);
  calls.isOver = true;
  await calling;
  console.log(`${calls.answered} calls were answered, ${calls.failed} failed`);
  assert.equal(calls.failed, 0, 'calls failed');
  const signal = AbortSignal.timeout(30_000);
  lasting.write('still there');
  await once(lasting, 'data', { signal });
  const ended = once(lasting, 'close', { signal });
  const deniedAtMs = performance.now();
  await servers[0].put('/v1/connect/intentions/exact?source=web&destination=db', {
    Action: 'deny',
  });
  await ended;
  const tookMs = Math.round(performance.now() - deniedAtMs);
  console.log(
    `a connection from before the upgrade stayed open, and an intention ended it in ${tookMs} ms`,
  );
  await Promise.all(servers.map((server) => server.stop('SIGKILL')));
}

const directory = await mkdtemp(join(tmpdir(), 'konsul-traffic-upgrade-'));
await upgrade(directory).catch((error) => {
  console.log(`DOES NOT HOLD: ${error.message}; logs are in ${directory}`);
  process.exit(1);
});
await rm(directory, { recursive: true, force: true });
process.exit(0);

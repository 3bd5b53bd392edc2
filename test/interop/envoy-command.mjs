// `konsul connect envoy` starts real Envoy on a closed cluster, with every part of the bootstrap.
//   node test/interop/envoy-command.mjs
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { on, once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  endProgram,
  eventually,
  ownCheckout,
  startCommand,
} from '../support/processes/agent-process.mjs';
import { peerTest, step } from './peers/peer-test.mjs';

const KONSUL = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
const [ADMIN, READY, STATS] = [19_000, 19_100, 9103].map((port) => `http://127.0.0.1:${port}`);
const CONFIG = {
  envoy_prometheus_bind_addr: '127.0.0.1:9102',
  envoy_stats_bind_addr: '127.0.0.1:9103',
  envoy_statsd_url: 'udp://127.0.0.1:8125',
  envoy_dogstatsd_url: 'udp://127.0.0.1:8126',
  envoy_stats_tags: ['team=shop'],
  envoy_stats_flush_interval: '200ms',
};

const statusOf = async (url) => (await fetch(url)).status;
const textOf = async (url) => await (await fetch(url)).text();

/** Waits for one metric, since those that Envoy creates before it reads its bootstrap have no tags. */
async function datagramOf(metric, port) {
  const socket = createSocket('udp4').bind(port, '127.0.0.1');
  try {
    for await (const [message] of on(socket, 'message', { signal: AbortSignal.timeout(60_000) })) {
      if (String(message).includes(metric)) return String(message);
    }
  } finally {
    socket.close();
  }
}

async function run({ cluster, directory, program, env }) {
  const { client } = cluster;
  const authority = join(client.dataDirectory, 'certificates/ca.pem');
  const logPath = join(directory, 'envoy.log');
  const start = (...flags) => {
    const words = [
      ...[
        'connect',
        'envoy',
        '-sidecar-for=db',
        '-token-file=db.token',
        `-envoy-binary=${program}`,
      ],
      ...[`-grpc-ca-file=${authority}`, ...flags, '--', '--concurrency', '1'],
    ];
    return startCommand([process.execPath, KONSUL, ...words], logPath, { env, cwd: directory });
  };

  await step('db is registered with a sidecar and a token', async () => {
    const said = await cluster.konsul('acl', 'token', 'create', '-service-identity=db');
    await writeFile(join(directory, 'db.token'), /SecretID: +(\S+)/.exec(said)[1]);
    await client.put('/v1/config', { Kind: 'proxy-defaults', Name: 'global', Config: CONFIG });
    const Upstreams = [
      { DestinationName: 'cache', LocalBindPort: 9191 },
      { DestinationName: 'api.v2', LocalBindPort: 9192, Config: { protocol: 'http' } },
    ];
    const Expose = { Paths: [{ Path: '/health', ListenerPort: 21_500 }] };
    const SidecarService = { Proxy: { Upstreams, Expose } };
    const service = { Name: 'db', Port: 5432, Connect: { SidecarService } };
    await client.put('/v1/agent/service/register', service);
  });
  await step('Envoy refuses an agent whose certificate lacks the expected name', async () => {
    const envoy = start('-grpc-addr=https://127.0.0.1:8503', '-tls-server-name=other.example');
    await eventually('the handshake fails', async () => {
      assert.match(await textOf(`${ADMIN}/stats`), /local_agent.ssl.fail_verify_san: [1-9]/);
    });
    assert.equal(await statusOf(`${ADMIN}/ready`), 503);
    await endProgram(envoy);
  });

  await cluster.konsul('tls', 'ca', 'create');
  await cluster.konsul('tls', 'cert', 'create', '-client');
  const envoy = start(
    ...['-envoy-ready-bind-port=19100', '-admin-access-log-path=admin.log'],
    ...['-prometheus-scrape-path=/scrape', '-prometheus-ca-file=consul-agent-ca.pem'],
    '-prometheus-cert-file=dc1-client-consul-0.pem',
    '-prometheus-key-file=dc1-client-consul-0-key.pem',
  );
  await step('Envoy gets ready over TLS, with the token of its service', async () => {
    await eventually('Envoy is ready', async () =>
      assert.equal(await statusOf(`${READY}/ready`), 200),
    );
    assert.match(await textOf(`${ADMIN}/listeners`), /:21000/);
  });
  await step('Prometheus and statsd get metrics', async () => {
    const ca = await readFile(join(directory, 'consul-agent-ca.pem'));
    const [response] = await once(
      get('https://127.0.0.1:9102/scrape', { ca, agent: false }),
      'response',
    );
    assert.match(await text(response), /^envoy_server_live\{.*team="shop".* 1$/m);
    assert.match(await textOf(`${STATS}/stats?filter=server.live`), /^server.live: 1\n$/);
    assert.match(await datagramOf('server.live:', 8125), /^envoy\./);
    assert.match(await datagramOf('server.live:', 8126), /team:shop/);
  });
  await step(
    'upstreams and ports are in the labels of metrics, and not in their names',
    async () => {
      const metrics = await eventually('the upstreams have metrics', async () => {
        const all = await textOf(`${STATS}/stats/prometheus`);
        assert.match(all, /envoy_tcp_prefix="cache_127_0_0_1_9191"/);
        assert.match(all, /envoy_http_conn_manager_prefix="api_v2_127_0_0_1_9192"/);
        return all;
      });
      for (const name of ['api_v2', 'cache//dc1', 'local_app']) {
        const line = `^envoy_cluster_upstream_cx_total\\{.*envoy_cluster_name="${name}"`;
        assert.match(metrics, new RegExp(line, 'm'));
      }
      assert.deepEqual(metrics.match(/^\w*(0_0_1|9191|9192|21500|api_v2|dc1)\w*/gm), null);
    },
  );
  await step('only the admin port shows the configuration', async () => {
    for (const port of [READY, STATS]) assert.equal(await statusOf(`${port}/config_dump`), 404);
    assert.equal(await statusOf(`${ADMIN}/config_dump`), 200);
  });
  await step('SIGUSR1 reaches Envoy, and opens no debugger', async () => {
    envoy.kill('SIGUSR1');
    await eventually('Envoy gets it', async () => {
      assert.match(await readFile(logPath, 'utf8'), /caught SIGUSR1/);
    });
    assert.doesNotMatch(await readFile(logPath, 'utf8'), /Debugger/);
  });
  await step('a signal ends Envoy and the command', async () => {
    assert.equal(await endProgram(envoy), 0);
    await assert.rejects(fetch(`${ADMIN}/ready`));
    assert.match(await readFile(join(directory, 'admin.log'), 'utf8'), /GET \/config_dump/);
  });
}

await peerTest('envoy', run, { xds: { enabled: true } });

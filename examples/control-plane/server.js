// One server of a control plane with a Raft group in each region. A region keeps its own list of
// deployments, and a copy of the flags that all regions share. Any server takes any request:
//
//   PUT, GET /flags/KEY             the body is the flag's value
//   POST, GET /deployments/REGION   the body is a version; repeat a POST with the same Idempotency-Key
//
// Usage: node server.js CONFIG.json REGION ADDRESS DIRECTORY
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { startCluster } from '@konsul/cluster';
import { createTlsCredentials, defineMethod } from '@konsul/rpc';
import { z } from 'zod';
import { startSite } from './site.ts';

const BODY_BYTES_MAX = 65_536;
const ID_LENGTH_MAX = 256;
const [, , configFile, region, host, directory] = process.argv;
if (!directory) throw new Error('usage: node server.js CONFIG.json REGION ADDRESS DIRECTORY');
/**
 * `regions` has the addresses of each region's servers. The first region bootstraps the federation.
 * `tls` is the folder of the certificates, or false.
 */
const { regions, tls } = JSON.parse(readFileSync(configFile, 'utf8'));
const names = Object.keys(regions);
// The router finds servers in the gossip of two regions, also those of its own.
if (names.length < 2) throw new Error(`${configFile} needs at least two regions`);
if (!regions[region]?.includes(host))
  throw new Error(`${configFile} does not list ${host} in the region ${region}`);

let deployments = [];
const machine = {
  apply: (version) => deployments.push(version),
  snapshot: () => deployments,
  restore(saved) {
    deployments = saved;
  },
};

const deploy = defineMethod({
  name: 'deploy',
  request: z.object({ id: z.string(), version: z.string() }),
  // The router may send it to a second server, since the id makes it happen once.
  isRepeatable: true,
});
const list = defineMethod({ name: 'list', isRepeatable: true });

const secret = process.env.CLUSTER_SECRET;
const read = (file) => readFileSync(file, 'utf8');
const starting = startSite({
  datacenter: region,
  name: host.replaceAll('.', '-'),
  hub: names[0],
  bind: { host, port: 8300 },
  peers: Object.fromEntries(names.map((name) => [name, regions[name].map((ip) => `${ip}:8300`)])),
  tls:
    tls &&
    createTlsCredentials({
      authorityPem: read(`${tls}/consul-agent-ca.pem`),
      certificatePem: read(`${tls}/${region}-server-consul-0.pem`),
      privateKeyPem: read(`${tls}/${region}-server-consul-0-key.pem`),
    }),
  mayJoin: (name) => names.includes(name),
  mayWrite: () => true,
  cluster: await startCluster({ name: region, host, peers: regions[region], secret }),
  directory,
  expect: regions[region].length,
  machine,
  methods: [
    deploy.handle(async ({ id, version }) => await (await starting).submit(version, id)),
    list.handle(async () => await (await starting).group.read(() => [...deployments])),
  ],
});
const site = await starting;

const routes = {
  'GET flags': (key) => site.get(key),
  'PUT flags': (key, value) => site.set(key, value).then(() => value),
  'GET deployments': (to) => site.server.call(to, list, null),
  'POST deployments': (to, version, id) => site.server.call(to, deploy, { id, version }),
};

async function answer(request) {
  const [, collection, name] = /^\/(\w+)\/([\w.-]+)$/.exec(request.url) ?? [];
  const route = routes[`${request.method} ${collection}`];
  if (!route || (collection === 'deployments' && !names.includes(name))) return [404, 'not found'];
  let body = '';
  for await (const chunk of request.setEncoding('utf8')) {
    body += chunk;
    if (body.length > BODY_BYTES_MAX) return [413, 'the body is too large'];
  }
  const id = request.headers['idempotency-key'] || randomUUID();
  if (id.length > ID_LENGTH_MAX) return [400, 'the Idempotency-Key is too long'];
  if (request.method === 'POST' && body === '') return [400, 'the body must name a version'];
  const result = await route(name, body, id);
  return result === undefined ? [404, 'not found'] : [200, result];
}

// The API has no access control. Add your own before you let others reach this port.
createServer(async (request, response) => {
  const [status, result] = await answer(request).catch((error) => [503, error.message]);
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(result)}\n`);
}).listen(8080, host);

process.once('SIGTERM', () => site.close().finally(() => process.exit()));

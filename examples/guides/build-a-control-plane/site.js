import { createServer } from 'node:http';
import { createAreaTransport } from '@konsul/area-transport';
import { attachPool, createFederationRouter } from '@konsul/federation-router';
import { createConnectionPool, createPortListener, createRpcServer } from '@konsul/rpc';
import { createSerf } from '@konsul/serf';

const [, , site, other, port, httpPort] = process.argv;
const host = '127.0.0.1';
const identity = { datacenter: site, nodeName: 'server' };

// One port serves calls from the other site and the gossip with it.
const listener = createPortListener({ host, port: Number(port), identity });
const pool = createConnectionPool({ identity });
const methods = new Map([
  ['deploy', async (_call, version) => Buffer.from(`${site} runs ${Buffer.from(version)}\n`)],
]);
listener.handle({ protocol: 'rpc' }, createRpcServer({ methods }).accept);
await listener.listen();

// Gossip knows the members. Their tags name their sites.
const area = { datacenter: site, peerDatacenter: other };
const serf = createSerf({
  name: `server.${site}`,
  transport: createAreaTransport({ area, pool, listener }),
  tags: { site },
});
serf.on('member-join', (members) => {
  for (const { name } of members) console.log(`${name} is here`);
});
serf.on('member-failed', ([{ name }]) => console.log(`${name} fell silent`));
await serf.start();

// The router finds a server of a site and calls it. It pings servers that may have failed.
const router = createFederationRouter({ localDatacenter: site, pool });
attachPool({
  router,
  areaId: 'sites',
  pool: serf,
  toServer: ({ name, endpoint, tags }) => ({ name, endpoint, datacenter: tags.site }),
});

// PUT /oslo with a version deploys the version in Oslo, from either site.
createServer(async (request, response) => {
  try {
    const version = Buffer.concat(await request.toArray());
    response.end(await router.call(request.url.slice(1), 'deploy', version));
  } catch (error) {
    response.statusCode = 503;
    response.end(`${error.message}\n`);
  }
}).listen(Number(httpPort), host, () => console.log(`${site} takes orders on port ${httpPort}`));

// Both sites use the same join list. The site that starts first waits for the other.
await serf.retryJoin([`${host}:7101`, `${host}:7102`]);

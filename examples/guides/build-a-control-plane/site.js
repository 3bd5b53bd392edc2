import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { startFederatedServer } from '@konsul/federation-router';
import { defineMethod } from '@konsul/rpc';

const [, , site, port, httpPort] = process.argv;
const deploy = defineMethod({ name: 'deploy' });

const server = await startFederatedServer({
  datacenter: site,
  name: 'server',
  bind: { host: '127.0.0.1', port: Number(port) },
  peers: { berlin: ['127.0.0.1:7101'], oslo: ['127.0.0.1:7102'] },
  methods: [deploy.handle((version) => `${site} runs ${version}`)],
});

// PUT /oslo with a version deploys it in Oslo, and PUT / in all sites.
createServer(async (request, response) => {
  const datacenters = request.url === '/' ? undefined : [request.url.slice(1)];
  const version = await text(request).catch(() => undefined);
  if (!version) return response.writeHead(400).end('the body must name a version\n');
  const results = await server.callAll(deploy, version, { datacenters });
  if (results.some(({ status }) => status === 'rejected')) response.statusCode = 503;
  response.end(results.map(({ value, reason }) => `${value ?? reason.message}\n`).join(''));
}).listen(Number(httpPort), '127.0.0.1', () => console.log(`${site} takes orders on ${httpPort}`));

import { Resolver } from 'node:dns/promises';

const resolver = new Resolver();
resolver.setServers(['127.0.0.1:8600']);
// If a service has no healthy instance, DNS reports that its name does not exist.
const found = await resolver.resolveSrv('web.service.consul').catch(() => []);
if (found.length === 0) console.log('web is nowhere');
for (const { name, port } of found) {
  const [address] = await resolver.resolve4(name);
  console.log(`web is at ${address}:${port}`);
}

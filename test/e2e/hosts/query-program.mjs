// Asks each DNS server once for the address of the node `host`, for ../hosts.mjs. Like other
// resolvers, Node's drops an answer from another address than the one that it has asked.
import { Resolver } from 'node:dns/promises';

const [, , type, ...servers] = process.argv;
const answers = [];
for (const server of servers) {
  const resolver = new Resolver({ tries: 1, timeout: 3000 });
  resolver.setServers([server.includes(':') ? `[${server}]:8600` : `${server}:8600`]);
  answers.push(await resolver.resolve('host.node.consul', type).then(String, ({ code }) => code));
}
console.log(JSON.stringify(answers));

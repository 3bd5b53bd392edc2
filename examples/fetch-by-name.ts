import { once } from 'node:events';
import { createServer } from 'node:http';
import { startTestAgent } from '@konsul/agent/testing';
import { discover } from '@konsul/discovery';
import { useServiceNames } from '@konsul/discovery/fetch';

// An agent, and an instance of the service "web" on this machine.
const address = '127.0.0.1';
const agent = await startTestAgent();
const server = createServer((request, response) => response.end(`web got ${request.url}`));
server.listen(0, address);
await once(server, 'listening');
const { port } = server.address() as { port: number };
const service = { Name: 'web', Address: address, Port: port };
await fetch(`${agent.address}/v1/agent/service/register`, {
  method: 'PUT',
  body: JSON.stringify(service),
});

// From here on, fetch resolves the host names of services.
const stop = useServiceNames({ agent: agent.address });
const answer = await (await fetch('http://web.service.global.consul/hello')).text();
console.log(answer);
if (answer !== 'web got /hello') throw new Error('the instance must answer');

// For other protocols: the list of instances, kept current.
const web = await discover('web', { agent: agent.address, datacenter: '*' });
const instance = web.choose();
console.log(`${instance.service} in ${instance.datacenter}`);
instance.done();

web.stop();
await stop();
server.closeAllConnections();
server.close();
await agent.stop();

import { once } from 'node:events';
import { createServer } from 'node:http';
import { createAgentLogger, loadConfig, startAgent } from '@konsul/agent';
import { discover } from '@konsul/discovery';
import { useServiceNames } from '@konsul/discovery/fetch';
import { systemClock } from '@konsul/runtime';

// An agent, and an instance of the service "web" on this machine.
const address = '127.0.4.2';
const flags = { bind: [address], client: [address], node: ['example'] };
const config = await loadConfig({ isDev: true, flags: new Map(Object.entries(flags)) });
const write = (line: string) => void process.stderr.write(line);
const logger = createAgentLogger({ clock: systemClock, level: 'warn', isJson: false, write });
const agent = await startAgent(config, { logger });
const server = createServer((request, response) => response.end(`web got ${request.url}`));
server.listen(0, address);
await once(server, 'listening');
const { port } = server.address() as { port: number };
const service = { Name: 'web', Address: address, Port: port };
await fetch(`http://${address}:8500/v1/agent/service/register`, {
  method: 'PUT',
  body: JSON.stringify(service),
});

// From here on, fetch resolves the host names of services.
const stop = useServiceNames({ agent: `${address}:8500` });
const answer = await (await fetch('http://web.service.global/hello')).text();
console.log(answer);
if (answer !== 'web got /hello') throw new Error('the instance must answer');

// For other protocols: the list of instances, kept current.
const web = await discover('web', { agent: `${address}:8500`, datacenter: '*' });
const instance = web.choose();
console.log(`${instance.service} in ${instance.datacenter}`);
instance.done();

web.stop();
await stop();
server.closeAllConnections();
server.close();
await agent.stop();

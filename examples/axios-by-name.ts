import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { startTestAgent } from '@konsul/agent/testing';
import { createServiceAgents } from '@konsul/discovery/http';
import axios from 'axios';

// An agent, and an instance of the service "web" on this machine.
const konsul = await startTestAgent();
const server = createServer((request, response) => response.end(`web got ${request.url}`));
await once(server.listen(0, '127.0.0.1'), 'listening');
const body = { Name: 'web', Port: (server.address() as AddressInfo).port };
await konsul.client.call('PUT /v1/agent/service/register', { body });

// got takes { agent: agents }, and http.request takes { agent: agents.http }.
const agents = createServiceAgents({ agent: konsul.address });
const web = axios.create({
  baseURL: 'http://web.service.global.consul',
  httpAgent: agents.http,
  httpsAgent: agents.https,
  proxy: false,
  timeout: 5000,
});
const { data } = await web.get('/hello');
console.log(data);
if (data !== 'web got /hello') throw new Error('the instance must answer');

await agents.close();
server.close();
await konsul.stop();

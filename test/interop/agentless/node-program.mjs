// Runs instances that register themselves, and deregisters them at SIGTERM. Its argument is JSON.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Agent } from 'node:https';
import { createClient } from '@konsul/client';
import Consul from 'consul';

const { name, host, caFile, token, ttlMs, instances } = JSON.parse(process.argv[2]);
const DEREGISTRATION_COUNT_MAX = 3;

async function withOwnClient({ id, balancerPort }, server) {
  const client = createClient({
    agent: `${host}:${balancerPort}`,
    tls: { caFile },
    token,
    env: {},
  });
  await client.register({ name, id, server, ttl: `${ttlMs}ms` });
  return () => client.close();
}

async function withNpmConsul({ id, address, balancerPort, isProbed }, server) {
  const agent = new Agent({ keepAlive: true, ca: readFileSync(caFile), localAddress: address });
  const consul = new Consul({ host, port: balancerPort, secure: true, agent, defaults: { token } });
  const { port } = server.address();
  const check = isProbed
    ? { http: `http://${address}:${port}/`, interval: `${ttlMs / 2}ms`, timeout: '5s' }
    : { ttl: `${ttlMs}ms`, status: 'passing' };
  await consul.agent.service.register({ name, id, address, port, check });
  const report = (error) => console.log(`${id}: ${error.message}`);
  const beat = () => consul.agent.check.pass(`service:${id}`).catch(report);
  const beating = isProbed ? undefined : setInterval(beat, ttlMs / 3);
  return async () => {
    clearInterval(beating);
    // The library repeats nothing, so the application repeats a call that met a dead leader.
    for (let count = 0; count < DEREGISTRATION_COUNT_MAX; count += 1) {
      const error = await consul.agent.service.deregister(id).catch((failure) => failure);
      if (error === undefined) return;
      report(error);
      if (error.statusCode <= 500 && !/leader/i.test(error.response?.body)) return;
    }
  };
}

const ends = await Promise.all(
  instances.map(async (instance) => {
    const server = createServer((_, response) => response.end()).listen(8080, instance.address);
    await once(server, 'listening');
    return await (instance.library === 'client' ? withOwnClient : withNpmConsul)(instance, server);
  }),
);
process.once('SIGTERM', () => Promise.all(ends.map((end) => end())).then(() => process.exit(0)));
console.log('registered');

// Consul and Konsul, both with `dns_config.use_cache`, go through the same outages: of a client
// agent's own server, of another datacenter, and a restart during each.
//   node test/interop/consul-outages.mjs
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import dnsPacket from 'dns-packet';
import {
  endProgram,
  eventually,
  ownCheckout,
  startCommand,
} from '../support/processes/agent-process.mjs';
import { callApi, programTest } from './peers/peer-test.mjs';

const KONSUL = [process.execPath, join(ownCheckout, 'packages/agent/bin/konsul.mjs')];
const WAIT_MS_MAX = 60_000;
/** Resolvers give up after 5 s by default. */
const ANSWER_MS_MAX = 5000;
const NAMES = {
  'web.service.consul': 'A',
  'near.node.consul': 'A',
  'web.query.consul': 'A',
  '1.1.9.10.in-addr.arpa': 'PTR',
  'db.service.dc2.consul': 'A',
  'far.node.dc2.consul': 'A',
  'db.query.consul': 'A',
};

/** For each stage, a letter for each name: `a` for an answer, `s` for one marked stale, `-` for none. */
const EXPECTED = {
  // Konsul's client agent calls dc2 directly, so those answers are current.
  "the client's server is down": { Consul: 'aaa-aaa', Konsul: 'ssssaas' },
  'the client restarts without its server': { Consul: '-------', Konsul: 'sssssss' },
  'dc2 is down': { Consul: 'aaaaaaa', Konsul: 'aaaasss' },
  'the client and its server restart without dc2': { Consul: 'aaaa---', Konsul: 'aaaasss' },
};

async function lookUp(host, [name, type]) {
  const socket = createSocket('udp4');
  const additionals = [{ type: 'OPT', name: '.', udpPayloadSize: 4096 }];
  const query = { type: 'query', id: 1, questions: [{ name, type }], additionals };
  const startedAtMs = performance.now();
  try {
    socket.send(dnsPacket.encode(query), 8600, host);
    const [bytes] = await once(socket, 'message', { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    const { rcode, answers, additionals: extras } = dnsPacket.decode(bytes);
    const options = extras.flatMap((record) => record.options ?? []);
    const isStale = options.some(({ code, data }) => code === 15 && data.readUInt16BE(0) === 3);
    const time = `${Math.round(performance.now() - startedAtMs)} ms`;
    if (answers.length === 0) return { letter: '-', text: `${rcode}, ${time}` };
    const text = `${isStale ? 'stale' : 'answer'}, TTL ${answers[0].ttl}, ${time}`;
    return { letter: isStale ? 's' : 'a', text };
  } catch (error) {
    if (error.name !== 'AbortError') throw error;
    return { letter: '-', text: 'timeout' };
  } finally {
    socket.close();
  }
}

async function startAgents(command, network, { directory, env }) {
  const [server, far, client] = [1, 2, 3].map((last) => `${network}.${last}`);
  const serving = { server: true, bootstrap_expect: 1, performance: { raft_multiplier: 1 } };
  const joining = { retry_interval: '1s', retry_interval_wan: '1s' };
  const files = {
    [server]: { ...serving, datacenter: 'dc1' },
    [far]: { ...serving, ...joining, datacenter: 'dc2', retry_join_wan: [server] },
    [client]: {
      ...joining,
      datacenter: 'dc1',
      retry_join: [server],
      dns_config: { use_cache: true },
    },
  };
  const running = new Map();
  const start = (host) => {
    const words = [...command, 'agent', `-config-file=${join(directory, host)}.json`];
    running.set(host, startCommand(words, `${join(directory, host)}.log`, { env }));
  };
  for (const [host, file] of Object.entries(files)) {
    const own = { node_name: `node-${host.at(-1)}`, bind_addr: host, client_addr: host };
    const all = { ...file, ...own, data_dir: join(directory, host), disable_update_check: true };
    await writeFile(`${join(directory, host)}.json`, JSON.stringify(all));
    if (host !== client) start(host);
  }
  return { server, far, client, start, kill: (host) => endProgram(running.get(host), 'SIGKILL') };
}

async function play(command, network, given) {
  const { server, far, client, start, kill } = await startAgents(command, network, given);
  const until = (what, check) => eventually(`${network}: ${what}`, check, WAIT_MS_MAX);
  const api = (method, host, path, body) =>
    until(path, () => callApi(method, `http://${host}:8500/v1/${path}`, { body }));
  const lookAll = () => Promise.all(Object.entries(NAMES).map((one) => lookUp(client, one)));
  const instance = (Node, Address, Service) => ({ Node, Address, Service: { Service, Port: 80 } });
  await api('PUT', server, 'catalog/register', instance('near', '10.9.1.1', 'web'));
  await api('PUT', far, 'catalog/register', instance('far', '10.9.2.1', 'db'));
  for (const Service of ['web', 'db']) {
    const body = { Name: Service, Service: { Service, Failover: { Datacenters: ['dc2'] } } };
    await api('POST', server, 'query', body);
  }
  // A client that starts later learns of dc2 at once, and not only at its next refresh.
  await api('GET', server, 'catalog/nodes?dc=dc2');
  start(client);
  const useAll = async () => {
    // Consul would cache the empty answer of a query that cannot fail over yet.
    await api('GET', client, 'catalog/nodes?dc=dc2');
    await until('all names resolve', async () => {
      assert.equal(lettersOf(await lookAll()), 'aaaaaaa');
    });
    // Konsul saves its first answers after two seconds.
    await sleep(4000);
  };
  const restartClient = async () => {
    await kill(client);
    start(client);
    await until('DNS listens', () => lookUpAddress(client));
  };
  const stages = [];
  const observe = async () => {
    await sleep(2000);
    stages.push({ first: await lookAll(), second: await lookAll() });
  };
  await useAll();
  await kill(server);
  await observe();
  await restartClient();
  await observe();
  start(server);
  await useAll();
  await kill(far);
  await observe();
  await kill(server);
  start(server);
  await restartClient();
  await api('GET', client, 'catalog/nodes');
  await observe();
  await Promise.all([client, server].map(kill));
  return stages;
}

/** This name needs no server. */
async function lookUpAddress(host) {
  await callApi('GET', `http://${host}:8500/v1/agent/self`);
  assert.equal((await lookUp(host, ['0a000001.addr.dc1.consul', 'A'])).letter, 'a');
}

function lettersOf(results) {
  return results.map(({ letter }) => letter).join('');
}

await programTest('consul-outages', 'consul', async (given) => {
  const [Consul, Konsul] = await Promise.all([
    play([given.program], '127.0.1', given),
    play(KONSUL, '127.0.2', given),
  ]);
  const seen = {};
  for (const [at, stage] of Object.keys(EXPECTED).entries()) {
    console.log(`\n${stage}: the first and the second query; Consul | Konsul`);
    for (const [row, name] of Object.keys(NAMES).entries()) {
      const cells = [Consul[at], Konsul[at]].map(({ first, second }) =>
        `${first[row].text}; ${second[row].text}`.padEnd(48),
      );
      console.log(`  ${name.padEnd(24)}${cells.join(' | ').trimEnd()}`);
    }
    assert.equal(lettersOf(Konsul[at].first), lettersOf(Konsul[at].second));
    seen[stage] = { Consul: lettersOf(Consul[at].second), Konsul: lettersOf(Konsul[at].second) };
  }
  assert.deepEqual(seen, EXPECTED);
});

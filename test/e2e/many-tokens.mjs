// Many tokens share one large policy and have a service identity each. All of them read from a server
// with a small heap, and then through a client agent with a smaller one:
//   npm run e2e -- many-tokens [--tokens 40000] [--heap 256] [--client-heap 96]
// Ends with 1 when an agent ends, or gives a wrong answer, or when the server refuses new data.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { Agent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { useOf } from '../support/load/machine.mjs';
import { AgentProcess, eventually } from '../support/processes/agent-process.mjs';

const MIB = 1024 * 1024;
const CONNECTION_COUNT = 128;
const RULE_COUNT = 300;
/** One token of this many also shows the limits of its permissions. */
const SAMPLE_STEP = 100;
const MANAGEMENT = randomUUID();

const RULES = Array.from({ length: RULE_COUNT }, (_, at) => {
  const form = ['key_prefix', 'service_prefix', 'node_prefix'][at % 3];
  return `${form} "team-${at}/" {\n  policy = "read"\n}\n`;
}).join('');

function createAgents(directory, { heap, 'client-heap': clientHeap }) {
  const create = (name, host, heapMib, flags, tokens) =>
    new AgentProcess({
      name,
      host,
      flags,
      directory,
      token: MANAGEMENT,
      readyPath: '/v1/status/leader',
      entry: ['env', `NODE_OPTIONS=--max-old-space-size=${heapMib}`],
      config: {
        acl: { enabled: true, default_policy: 'deny', tokens: { agent: MANAGEMENT, ...tokens } },
      },
    });
  const server = create('server', '127.0.62.1', heap, ['-server', '-bootstrap-expect=1'], {
    initial_management: MANAGEMENT,
  });
  return [server, create('client', '127.0.62.2', clientHeap, [`-retry-join=${server.host}`], {})];
}

/** Calls `use` for each secret, over several connections to an agent. */
async function forEachToken({ address }, secrets, use) {
  const agent = new Agent({ keepAlive: true });
  const send = async (method, path, secret, body) => {
    const headers = { 'X-Consul-Token': secret };
    const sent = request(`http://${address}${path}`, { agent, method, headers });
    const [answer] = await once(sent.end(JSON.stringify(body)), 'response');
    return { status: answer.statusCode, body: await text(answer) };
  };
  const queue = secrets.entries();
  const work = async () => {
    for (const [number, secret] of queue) await use(send, secret, number);
  };
  try {
    await Promise.all(Array.from({ length: CONNECTION_COUNT }, work));
  } finally {
    agent.destroy();
  }
}

async function createToken(send, secret, number) {
  const { status, body } = await send('PUT', '/v1/acl/token', MANAGEMENT, {
    SecretID: secret,
    Policies: [{ Name: 'shared' }],
    ServiceIdentities: [{ ServiceName: `service-${number}` }],
  });
  assert.equal(status, 200, `token ${number} was not created: ${body}`);
}

async function readKey(send, secret, number) {
  const { body } = await send('GET', '/v1/kv/team-0/setting', secret);
  assert.match(body, /"Key":"team-0\/setting"/, `token ${number} did not get the key: ${body}`);
  if (number % SAMPLE_STEP === 0) await checkLimits(send, secret, number);
}

/** A client agent judges this read itself, while it leaves that of a key to the server. */
async function readServices(send, secret, number) {
  const { body } = await send('GET', '/v1/agent/services', secret);
  assert.match(body, /"Service":"web"/, `token ${number} did not get the service: ${body}`);
  if (number % SAMPLE_STEP === 0) await readKey(send, secret, number);
}

async function checkLimits(send, secret, number) {
  const demands = [
    { Resource: 'service', Segment: `service-${number}`, Access: 'write' },
    { Resource: 'service', Segment: `service-${number + 1}`, Access: 'write' },
    { Resource: 'key', Segment: 'other', Access: 'read' },
  ];
  const { body } = await send('POST', '/v1/internal/acl/authorize', secret, demands);
  const allowed = JSON.parse(body).map(({ Allow }) => Allow);
  assert.deepEqual(allowed, [true, false, false], `token ${number} has wrong permissions`);
}

async function step(what, agents, work) {
  const startedAtMs = performance.now();
  const before = agents.map(({ pid }) => useOf(pid).cpuS);
  await work();
  console.log(`${what}: ${((performance.now() - startedAtMs) / 1000).toFixed(1)} s`);
  for (const [at, agent] of agents.entries()) {
    const { cpuS, rssMb } = useOf(agent.pid);
    const { Gauges } = await agent.get('/v1/agent/metrics');
    const mib = (name) => Math.round(Gauges.find(({ Name }) => Name.endsWith(name)).Value / MIB);
    const memory = `heap ${mib('runtime.alloc_bytes')} MiB, resident ${Math.round(rssMb)} MB`;
    console.log(`  ${agent.name}: CPU ${(cpuS - before[at]).toFixed(1)} s, ${memory}`);
  }
}

async function run(agents, tokenCount) {
  const [server, client] = agents;
  for (const agent of agents) {
    await agent.start();
    await eventually(`${agent.name} writes`, () => agent.put('/v1/kv/team-0/setting', 'value'));
    await agent.put('/v1/agent/service/register', { Name: 'web' });
  }
  const { ID } = JSON.parse(await server.put('/v1/acl/policy', { Name: 'shared', Rules: RULES }));
  const secrets = Array.from({ length: tokenCount }, () => randomUUID());
  await step(`${tokenCount} tokens are created`, agents, () =>
    forEachToken(server, secrets, createToken),
  );
  await step('all read from the server', agents, () => forEachToken(server, secrets, readKey));
  await server.put(`/v1/acl/policy/${ID}`, { Name: 'shared', Rules: `${RULES}mesh = "read"` });
  await step('the policy has changed, and all read through the client agent', agents, () =>
    forEachToken(client, secrets, readServices),
  );
  await server.put('/v1/kv/last', 'value');
}

const { values } = parseArgs({
  options: {
    tokens: { type: 'string', default: '40000' },
    heap: { type: 'string', default: '256' },
    'client-heap': { type: 'string', default: '96' },
  },
});
for (const [name, value] of Object.entries(values)) {
  assert(/^[1-9]\d*$/.test(value), `--${name} must be a positive whole number, got "${value}"`);
}
const directory = await mkdtemp(join(tmpdir(), 'konsul-many-tokens-'));
const agents = createAgents(directory, values);
try {
  await run(agents, Number(values.tokens));
  await Promise.all(agents.map((agent) => agent.stop('SIGKILL')));
  await rm(directory, { recursive: true });
  console.log('both agents have answered every token');
  process.exit(0);
} catch (error) {
  console.log(`DOES NOT HOLD: ${error.message}\nlogs are in ${directory}`);
  process.exit(1);
}

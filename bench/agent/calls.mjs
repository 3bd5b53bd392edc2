// Measures calls to other datacenters over slow links; see ../README.md.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { HttpConnection, requestJson } from '../../test/support/load/http-connection.mjs';
import { Link } from '../../test/support/load/link.mjs';
import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { median, rounded } from '../../test/support/load/statistics.mjs';
import { Datacenter, until } from './datacenter.mjs';

const options = readOptions(
  {
    calls: 100,
    delay: 25,
    net: '127.0.33',
  },
  {
    delay: 'The delay of each link, in each direction.',
  },
);
const ECHO_PORT = 7;
const SERVICE = { Name: 'web', Port: 80 };

const WAYS = { dc1: 'own', dc2: 'neighbour', dc3: 'relayed' };

/** The kinds of requests that are measured, by name. Each kind is sent to every datacenter. */
const requests = {
  'write a key': { method: 'PUT', path: '/v1/kv/key', body: Buffer.from('value') },
  'read a key': { method: 'GET', path: '/v1/kv/key' },
  'find a service': { method: 'GET', path: '/v1/health/service/web' },
};

/**
 * Sends bytes over a link to an echo server. The round trip is a lower bound for the time of a
 * call.
 */
class Echo {
  #server = createServer({ noDelay: true }, (socket) => socket.pipe(socket));
  #link;
  #socket;

  async open({ net, delay }) {
    const to = { host: `${net}.200`, port: ECHO_PORT };
    const outside = { host: `${net}.201`, port: ECHO_PORT };
    await new Promise((resolve) => this.#server.listen(to.port, to.host, () => resolve(undefined)));
    this.#link = new Link({ to, delayMs: delay });
    await this.#link.listen(outside);
    this.#socket = connect({ ...outside, noDelay: true });
  }

  async call() {
    this.#socket.write('ping');
    await once(this.#socket, 'data');
  }

  close() {
    this.#socket?.destroy();
    this.#link?.close();
    this.#server.close();
  }
}

/** Links dc1 with dc2, and dc2 with dc3. Calls between dc1 and dc3 go through dc2. */
async function linkAll(first, hub, last) {
  for (const [side, other] of [
    [first, last],
    [last, first],
  ]) {
    await hub.meet(side, { isDialling: false, relayTo: [other.name] });
    await side.meet(hub, { isDialling: true });
  }
  for (const { name } of [hub, last]) {
    await until(`a call to ${name}`, async () => {
      const { status } = await ask(first, requests['write a key'], name);
      return status === 200;
    });
  }
}

const connections = new Map();

async function ask({ http }, request, datacenter) {
  const { method, path, body } = request;
  const connection = connections.get(http) ?? new HttpConnection(http);
  connections.set(http, connection);
  return await connection.request(method, `${path}?dc=${datacenter}`, body);
}

async function timed(call) {
  const startedAtMs = performance.now();
  const answer = await call();
  const tookMs = performance.now() - startedAtMs;
  if (answer?.status !== undefined && answer.status !== 200) {
    throw new Error(`${answer.status} ${answer.body}`);
  }
  return tookMs;
}

/**
 * Interleaves the kinds of calls, so that other load on the machine affects all of them equally.
 */
async function measure(echo, first) {
  const calls = new Map([['bare echo', () => echo.call()]]);
  for (const [what, request] of Object.entries(requests)) {
    for (const [name, way] of Object.entries(WAYS)) {
      calls.set(`${what}, ${way}`, () => ask(first, request, name));
    }
  }
  const times = Object.fromEntries([...calls.keys()].map((name) => [name, [0].slice(1)]));
  for (let count = 0; count < options.calls; count += 1) {
    for (const [name, call] of calls) times[name]?.push(await timed(call));
  }
  return times;
}

const before = machineTimes();
const figures = await withDirectory(async (directory) => {
  const { net, delay: delayMs } = options;
  const all = [1, 2, 3].map((number) => new Datacenter({ directory, net, number, delayMs }));
  const echo = new Echo();
  try {
    await Promise.all([echo.open(options), ...all.map((datacenter) => datacenter.start())]);
    for (const { http } of all) {
      await requestJson(http, 'PUT', '/v1/agent/service/register', JSON.stringify(SERVICE));
    }
    const [first, hub, last] = all;
    await linkAll(first, hub, last);
    return await measure(echo, first);
  } finally {
    for (const connection of connections.values()) connection.close();
    echo.close();
    await Promise.all(all.map((datacenter) => datacenter.stop()));
  }
});

const echoMs = figures['bare echo'] ?? [];
const rows = Object.entries(figures).map(([call, times]) => {
  const row = {
    call,
    'min ms': rounded(Math.min(...times)),
    'median ms': rounded(median(times)),
  };
  if (call.endsWith('own')) return row;
  const links = call.endsWith('relayed') ? 2 : 1;
  return {
    ...row,
    'min / echo': rounded(Math.min(...times) / Math.min(...echoMs) / links),
    'median / echo': rounded(median(times) / median(echoMs) / links),
  };
});
console.table(rows);
console.log(JSON.stringify({ bench: 'calls', options, rows, machine: machineReport(before) }));

// Sends the same calls to the built-in proxy and to Envoy, in front of the same services.
import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { connect } from 'node:tls';
import { eventually } from '../../support/processes/agent-process.mjs';
import { step } from '../peers/peer-test.mjs';
import { AccessTable, CALLERS } from './access-table.mjs';
import { listening } from './mesh.mjs';

const ANSWER_MS_MAX = 10_000;
const GET = { method: 'GET', target: '/', lines: [] };

/** One connection to a proxy. */
class Line {
  #socket;
  #text = '';
  #onNews = () => undefined;
  isOpen = true;

  constructor({ host, port }, identity) {
    this.#socket = connect({ host, port, ...identity }).setEncoding('latin1');
    this.#socket
      .on('error', () => undefined)
      .on('data', (text) => {
        this.#text += text;
        this.#onNews();
      });
    this.#socket.on('close', () => {
      this.isOpen = false;
      this.#onNews();
    });
  }

  /** Sends a text. @returns the answer once it matches `end`, or when the connection has ended. */
  exchange(text, end) {
    if (text !== '') this.#socket.write(text, 'latin1');
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`no answer to ${text}`)), ANSWER_MS_MAX);
      this.#onNews = () => {
        if (this.isOpen && !end.test(this.#text)) return;
        clearTimeout(timer);
        resolve(this.#text);
        [this.#text, this.#onNews] = ['', () => undefined];
      };
      this.#onNews();
    });
  }

  /** @returns the answer's head. */
  request({ method, target, lines }) {
    const headers = lines.map((value) => `X-Role: ${value}\r\n`).join('');
    return this.exchange(
      `${method} ${target} HTTP/1.1\r\nHost: api\r\n${headers}\r\n`,
      /HTTP\/1.*\r\n\r\n/s,
    );
  }

  close() {
    this.#socket.destroy();
  }
}

const isServed = (head) => /served: yes/i.test(head);

/** @returns for each request whether it has reached the service. */
async function servedOf(proxy, identity, requests) {
  const served = [];
  let line = new Line(proxy, identity);
  for (const request of requests) {
    const head = await line.request(request);
    served.push(isServed(head));
    // A proxy that refuses the caller answers none of its requests.
    if (head === '' && request.isOrdinary) break;
    if (head !== '' && !/connection: close|HTTP\/1.1 400/i.test(head)) continue;
    line.close();
    line = new Line(proxy, identity);
  }
  line.close();
  return requests.map((_, at) => served[at] === true);
}

/** The service speaks first, as databases do, and the caller sends nothing. */
async function isGreeted(proxy, identity) {
  const line = new Line(proxy, identity);
  const greeting = await line.exchange('', /hello/).finally(() => line.close());
  return greeting !== '';
}

async function startServices({ dc1 }) {
  const received = [];
  // No HTTP parser, so that the service accepts whatever a proxy passes on.
  const answerAll = (socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (bytes) => {
        received.push(String(bytes));
        socket.write('HTTP/1.1 200 OK\r\nServed: yes\r\nContent-Length: 0\r\n\r\n');
      });
  const greet = (socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .write('hello');
  const start = async (Name, onSocket) => {
    const Port = await listening(createServer(onSocket));
    const builtIn = await dc1.startBuiltIn({ Name, Port, ID: `${Name}-built-in` });
    return [builtIn, await dc1.startEnvoy({ Name, Port })];
  };
  const [api, db] = await Promise.all([start('api', answerAll), start('db', greet)]);
  return { api, db, received };
}

/** With any rule for requests, the built-in proxy waits for each caller's request, and so greets nobody. */
function greeters({ db: [builtIn, envoy] }, { sources }) {
  return sources.some(({ Permissions }) => Permissions !== undefined) ? [envoy] : [builtIn, envoy];
}

/** Writes the rules, and waits until all proxies have them: two more callers take turns. */
async function apply(mesh, { api, db, markers }, { sources, region }) {
  if (region === undefined) await mesh.remove('region', 'inner');
  else await mesh.write('region', 'inner', { Datacenters: region, Services: ['api', 'db'] });
  const [allowed, denied] = markers.reverse();
  const turns = [
    { Name: allowed.name, Action: 'allow' },
    { Name: denied.name, Action: 'deny' },
  ];
  for (const name of ['api', 'db'])
    await mesh.write('service-intentions', name, { Sources: [...sources, ...turns] });
  const greeting = greeters({ db }, { sources });
  await eventually(
    'all proxies have the rules',
    async () => {
      for (const { identity } of markers) {
        const passes = [
          ...(await Promise.all(api.map((proxy) => servedOf(proxy, identity, [GET])))).flat(),
          ...(await Promise.all(greeting.map((proxy) => isGreeted(proxy, identity)))),
        ];
        assert.deepEqual(passes, Array(passes.length).fill(identity === allowed.identity));
      }
    },
    20_000,
  );
}

function hasPermissions({ sources }, caller) {
  const applies = ({ Name, Action }) =>
    Name === '*' || Name === (Action === 'deny' ? caller.toLowerCase() : caller);
  return sources.find(applies)?.Permissions !== undefined;
}

async function compare(mesh, scene, { seed, rounds }) {
  const table = new AccessTable(seed);
  const counts = { calls: 0, both: 0, 'only by the built-in proxy': 0 };
  const note = ([builtIn, envoy], mustAgree, call) => {
    const text = `built-in ${builtIn}, Envoy ${envoy}: ${JSON.stringify(call)}`;
    assert(builtIn === envoy || (builtIn && !mustAgree), text);
    counts.calls += 1;
    if (builtIn) counts[envoy ? 'both' : 'only by the built-in proxy'] += 1;
  };
  for (let round = 0; round < rounds; round += 1) {
    const rules = table.rules(round);
    await apply(mesh, scene, rules);
    for (const { name, datacenter, identity } of scene.callers) {
      const requests = table.requests();
      const call = { seed, round, name, datacenter, rules };
      const served = await Promise.all(
        scene.api.map((proxy) => servedOf(proxy, identity, requests)),
      );
      const isPlain = name === name.toLowerCase();
      for (const [at, request] of requests.entries()) {
        note(
          served.map((all) => all[at]),
          isPlain && request.isOrdinary,
          { request, ...call },
        );
      }
      const [builtIn, envoy] = scene.db;
      // The built-in proxy of `api` has the same rules, and admits the same callers to connect.
      const isAdmitted = greeters(scene, rules).includes(builtIn)
        ? await isGreeted(builtIn, identity)
        : !hasPermissions(rules, name) && (await servedOf(scene.api[0], identity, [GET]))[0];
      note([isAdmitted, await isGreeted(envoy, identity)], isPlain, call);
    }
  }
  assert(
    counts.both > counts.calls / 10 && counts.both < counts.calls * 0.9,
    'the table is one-sided',
  );
  return `${counts.calls} calls; ${counts.both} passed both, ${counts['only by the built-in proxy']} only the built-in proxy, none only Envoy`;
}

async function deniesOpenConnections(mesh, scene, { identity }) {
  await apply(mesh, scene, { sources: [{ Name: 'web', Action: 'allow' }] });
  const [http, tcp] = [scene.api[1], scene.db[1]].map((proxy) => new Line(proxy, identity));
  assert(isServed(await http.request(GET)));
  assert.equal(await tcp.exchange('', /hello/), 'hello');
  await apply(mesh, scene, { sources: [] });
  assert.match(await http.request(GET), /HTTP\/1.1 403/);
  await eventually(
    'the TCP connection ends with the drain time',
    () => assert(!tcp.isOpen),
    10_000,
  );
  http.close();
}

async function passesNothingBehindHandshake(mesh, scene, { identity }) {
  const Permissions = [{ Action: 'allow', HTTP: { PathExact: '/ok' } }];
  await apply(mesh, scene, { sources: [{ Name: 'web', Permissions }] });
  for (const proxy of scene.api) {
    const line = new Line(proxy, identity);
    const upgrade =
      'GET /ok HTTP/1.1\r\nHost: api\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n';
    const hidden = 'GET /hidden HTTP/1.1\r\nHost: api\r\n\r\n';
    await line.exchange(upgrade + hidden, /\r\n\r\n/);
    await line.exchange(hidden, /\r\n\r\n/);
    line.close();
    assert(!scene.received.some((text) => text.includes('/hidden')), `behind ${proxy.id}`);
  }
}

async function closesWithoutToken(mesh, scene, { identity }) {
  await apply(mesh, scene, { sources: [{ Name: 'web', Action: 'allow' }] });
  const [api, db] = [scene.api[1], scene.db[1]];
  const passes = async () => [
    ...(await servedOf(api, identity, [GET])),
    await isGreeted(db, identity),
  ];
  assert.deepEqual(await passes(), [true, true]);
  await mesh.dc1.api.ok(`DELETE acl/token/${api.token.AccessorID}`);
  await eventually(
    'api is closed',
    async () => assert.deepEqual(await passes(), [false, true]),
    75_000,
  );
  await mesh.dc1.agent.stop();
  await mesh.fleet.dc1.server.ok(`DELETE acl/token/${db.token.AccessorID}`);
  await mesh.dc1.agent.start();
  await eventually(
    'db is closed',
    async () => assert.deepEqual(await passes(), [false, false]),
    20_000,
  );
}

export async function testAccess(mesh, options) {
  await mesh.write('service-defaults', 'api', { Protocol: 'http' });
  const callerAt = async (datacenter, name) => ({
    name,
    datacenter,
    identity: await mesh[datacenter].identityOf(name),
  });
  const scene = {
    ...(await startServices(mesh)),
    markers: await Promise.all(['even', 'odd'].map((name) => callerAt('dc1', name))),
    callers: await Promise.all([
      ...CALLERS.map((name) => callerAt('dc1', name)),
      callerAt('dc2', 'web'),
      callerAt('dc2', 'job'),
    ]),
  };
  const [web] = scene.callers;
  await step(`a table of seed ${options.seed}`, () => compare(mesh, scene, options));
  await step('a denial reaches open connections', () => deniesOpenConnections(mesh, scene, web));
  await step('no request passes behind a refused WebSocket', () =>
    passesNothingBehindHandshake(mesh, scene, web),
  );
  await step('Envoy admits nobody once its token is deleted', () =>
    closesWithoutToken(mesh, scene, web),
  );
  await Promise.all([...scene.api, ...scene.db].map(({ stop }) => stop()));
}

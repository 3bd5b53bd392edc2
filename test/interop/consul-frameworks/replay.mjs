// Plays the life of one client's instance, and checks the answers on which the client relies.
import assert from 'node:assert/strict';
import { gunzipSync } from 'node:zlib';

const ANONYMOUS_ID = '00000000-0000-0000-0000-000000000002';
/** The caller's address, as a load balancer would report it. */
export const CALLER_ADDRESS = '10.7.0.250';

/** Reads a field as Consul does, in any letter case and with any underscores. */
export function fieldOf(body, name) {
  const isName = (key) => key.replaceAll('_', '').toLowerCase() === name.toLowerCase();
  return body[Object.keys(body).find(isName)] ?? undefined;
}

/**
 * Gives each client a token that may write its service and read nodes, so lists show it no other
 * client's instance. Clients without a token get these permissions through the anonymous one.
 *
 * @param put - sends a body to a path below `/v1/` with all permissions, and returns the answer's JSON.
 * @returns the secrets by entry.
 */
export async function createTokens(clients, put) {
  const secrets = new Map();
  const anonymous = [];
  for (const [at, entry] of clients.entries()) {
    const name = fieldOf(entry.service, 'Name');
    const Rules = `service "${name}" { policy = "write" }\nnode_prefix "" { policy = "read" }\n${entry.rules ?? ''}`;
    const { ID } = await put('acl/policy', { Name: `client-${at}`, Rules });
    if (entry.tokenIn === 'none') anonymous.push({ ID });
    else secrets.set(entry, (await put('acl/token', { Policies: [{ ID }] })).SecretID);
  }
  await put(`acl/token/${ANONYMOUS_ID}`, { Policies: anonymous });
  return secrets;
}

function wireOf(entry, secret, [line, body]) {
  const [method, path] = line.split(' ');
  const { tokenIn = 'header', encode = JSON.stringify, bodyType } = entry;
  const query = tokenIn === 'query' ? `${path.includes('?') ? '&' : '?'}token=${secret}` : '';
  const headers = {
    ...entry.headers,
    ...(tokenIn === 'header' && { 'X-Consul-Token': secret }),
    ...(body && bodyType && { 'Content-Type': bodyType }),
  };
  const text = typeof body === 'object' ? encode(body) : body;
  return { method, path: `/v1/${path}${query}`, headers, body: text };
}

/** Asserts that a lookup shows one healthy instance, with the values that were registered. */
function assertServed({ body }, service) {
  assert.equal(body.length, 1, 'the number of instances');
  const [{ Service: found, Checks, Node }] = body;
  const given = (name) => fieldOf(service, name);
  assert.deepEqual(
    Checks.filter(({ Status }) => Status !== 'passing'),
    [],
  );
  assert.deepEqual(
    [found.ID, found.Service, found.Port, found.Tags ?? [], found.Meta ?? {}],
    [
      given('ID') ?? given('Name'),
      given('Name'),
      given('Port'),
      given('Tags') ?? [],
      given('Meta') ?? {},
    ],
  );
  if (!given('Address')) assert.ok(found.Address || Node.Address);
  else assert.equal(found.Address, given('Address'));
  for (const [tag, tagged] of Object.entries(given('TaggedAddresses') ?? {})) {
    const [Address, Port] = ['Address', 'Port'].map((name) => fieldOf(tagged, name));
    assert.deepEqual(found.TaggedAddresses[tag], { Address, Port });
  }
}

/**
 * @param send - takes `method`, `path`, `headers` and `body`, and returns `status`, `headers` and `bytes`.
 * @param eventually - repeats a function until it does not throw.
 * @param repeatsHeartbeat - whether heartbeats go on until the instance is served. Otherwise one must suffice.
 * @returns the `line` and the `answer` of each request whose answer does not depend on timing.
 */
export async function replay(entry, { secret, send, eventually, repeatsHeartbeat = false }) {
  const exchanges = [];
  let session = '<session>';
  const ask = async ([line, body]) => {
    const request = [line.replace('<session>', session), body];
    const { status, headers, bytes } = await send(wireOf(entry, secret, request));
    const isPacked = headers['content-encoding'] === 'gzip';
    const text = new TextDecoder().decode(isPacked ? gunzipSync(bytes) : bytes);
    if (status >= 400) return { status, headers, error: text.trim() };
    if (line.startsWith('PUT session/create')) session = JSON.parse(text).ID;
    return { status, headers, body: text && JSON.parse(text.replaceAll(session, '<session>')) };
  };
  const expect = async (request) => {
    const [line, , status = 200] = request;
    const answer = await ask(request);
    assert.equal(answer.status, status, `${line}: ${answer.status} ${answer.error ?? ''}`);
    return { line, answer };
  };
  const play = async (requests = []) => {
    for (const request of requests) exchanges.push(await expect(request));
  };
  const lookUpUntil = (check, heartbeat) =>
    eventually(async () => {
      if (heartbeat) await expect(heartbeat);
      const exchange = await expect([`GET ${entry.lookup}`]);
      check(exchange.answer);
      return exchange;
    });

  await play(entry.before);
  const { register = 'PUT agent/service/register', registration = entry.service } = entry;
  await play([[register, registration]]);
  await play(entry.starting);
  await play(entry.heartbeat && [entry.heartbeat]);
  const served = await lookUpUntil(
    (answer) => assertServed(answer, entry.service),
    repeatsHeartbeat && entry.heartbeat,
  );
  exchanges.push(served);
  await play(entry.running);

  const watchUntilGone = async () => {
    for (let { answer } = served; answer.body.length > 0;) {
      const index = answer.headers['x-consul-index'];
      ({ answer } = await expect([`GET ${entry.watch.replace('<index>', index)}`]));
    }
  };
  const deregister = [entry.deregister].flat();
  await Promise.all([entry.watch && watchUntilGone(), play([deregister])]);
  exchanges.push(await lookUpUntil(({ body }) => assert.deepEqual(body, [])));
  // A client may register again when its heartbeat is refused, and deregister twice at its end.
  for (const request of [entry.heartbeat, deregister].filter(Boolean)) {
    exchanges.push({ line: request[0], answer: await ask(request) });
  }
  return exchanges;
}

// Tests which callers may register a check that runs a program.
// The connections are stand-ins, so that any address can call.
import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { seededRng, silentLogger } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { agentCheckRoutes } from '../../src/features/operations/agent/checks-routes.js';
import type { AgentRouteContext } from '../../src/features/operations/agent/local-agent.js';
import { agentServiceRoutes } from '../../src/features/operations/agent/services-routes.js';
import type { HttpConfig } from '../../src/kit/http/route.js';
import { splitTarget } from '../../src/kit/http/url-path.js';
import { type AclBearer, denial } from '../../src/request/access-rule.js';
import type { Authorizer } from '../../src/request/authorizer.js';
import { Dispatcher } from '../../src/surfaces/http/dispatcher.js';
import { stillClock } from '../support/still-clock.js';
import { createFakeLocal } from './fake-local.js';
import { defaultConfig } from './http-harness.js';

const SCRIPT = { Name: 'disk', Args: ['/bin/true'], Interval: '10s' };
const OWN = '192.0.2.1';
const REMOTE = { remoteAddress: '192.0.2.9', localAddress: OWN };

const BEARERS: Readonly<Record<string, AclBearer>> = {
  '': { accessorId: 'a', isAnonymous: true },
  anonymous: { accessorId: 'a', isAnonymous: true },
  valid: { accessorId: 'v', isAnonymous: false },
  unchecked: { accessorId: '', isAnonymous: false, unknownBecause: 'no server answers' },
};

/** Access control that allows everything by default. */
const authorizer: Authorizer = {
  permissionsOf(token) {
    const bearer = BEARERS[token];
    if (bearer === undefined) throw denial('ACL not found');
    return Object.assign(() => true, { bearer });
  },
};

interface Call {
  readonly socket?: { readonly remoteAddress?: string; readonly [field: string]: unknown };
  readonly headers?: Readonly<Record<string, string>>;
  readonly config?: Partial<HttpConfig>;
  readonly authorizer?: Authorizer;
}

/** @returns the status, and the number of registrations that have reached the agent. */
async function register(kind: string, body: object, call: Call = {}): Promise<readonly unknown[]> {
  const { socket = REMOTE, headers = {} } = call;
  const local = createFakeLocal(call.authorizer);
  const config = { ...defaultConfig, enableScriptChecks: true, ...call.config };
  const parts = { config, local, clock: stillClock(), rng: seededRng(1), logger: silentLogger };
  const context = parts as unknown as AgentRouteContext;
  const routes = [...agentCheckRoutes(context), ...agentServiceRoutes(context)];
  const stream = Readable.from([Buffer.from(JSON.stringify(body))]);
  const message = Object.assign(stream, { method: 'PUT', headers, socket });
  const { status = 200 } = await new Dispatcher(context, { routes }).answer({
    message: message as unknown as IncomingMessage,
    target: splitTarget(`/v1/agent/${kind}/register`),
    callerAddress: socket.remoteAddress ?? '',
    signal: new AbortController().signal,
  });
  return [status, local.services.registrations.length + local.services.checkRegistrations.length];
}

const withToken = (token: string): Call => ({ authorizer, headers: { 'x-consul-token': token } });
const allowing = (network: string): Call => ({
  config: { http: { ...defaultConfig.http, allowWriteHttpFrom: [network] } },
});

test.each<[string, string, object]>([
  ['a check', 'check', SCRIPT],
  ['a check in a container', 'check', { ...SCRIPT, DockerContainerID: 'a' }],
  ['the check of a service', 'service', { Name: 'web', Check: SCRIPT }],
  ['one of its checks', 'service', { Name: 'web', Checks: [{ TTL: '5s' }, SCRIPT] }],
  ['a sidecar', 'service', { Name: 'web', Connect: { SidecarService: { Check: SCRIPT } } }],
])('a stranger runs no program by %s', async (_, kind, body) => {
  expect(await register(kind, body)).toEqual([403, 0]);
  expect(await register(kind, body, withToken('valid'))).toEqual([200, 1]);
});

test.each<[string, Call]>([
  ['at an agent in development mode', { config: { isDev: true } }],
  ['without a token, although the default policy allows it', { authorizer }],
  [
    'by the default token of the agent',
    { authorizer, config: { acl: { ...defaultConfig.acl, tokens: { default: 'valid' } } } },
  ],
  ['with the anonymous token', withToken('anonymous')],
  ['with an unknown token', withToken('other')],
  ['with a token that no server has checked', withToken('unchecked')],
  ['with a token while access control is off', { headers: { 'x-consul-token': 'valid' } }],
  ['that claims a local address in a header', { headers: { 'x-forwarded-for': '127.0.0.1' } }],
  ['over TLS without a certificate', { socket: { ...REMOTE, authorized: false } }],
  ['from outside of the networks that may write', allowing('10.0.0.0/8')],
  ['whose connection has lost its address', { socket: { localAddress: OWN } }],
  ['whose connection is closed', { socket: { destroyed: true } }],
])('a remote caller %s registers no script', async (_, call) => {
  expect(await register('check', SCRIPT, call)).toEqual([403, 0]);
});

test.each<[string, Call]>([
  ['on loopback', { socket: { remoteAddress: '127.0.0.1', localAddress: '127.0.0.2' } }],
  ['on the loopback of IPv6', { socket: { remoteAddress: '::1', localAddress: '::1' } }],
  ["at the agent's own address", { socket: { remoteAddress: OWN, localAddress: OWN } }],
  ['at a Unix socket', { socket: { destroyed: false } }],
  ['with a client certificate', { socket: { ...REMOTE, authorized: true } }],
  ['in a network that may write', allowing('192.0.2.0/24')],
])('a caller %s registers a script', async (_, call) => {
  expect(await register('check', SCRIPT, call)).toEqual([200, 1]);
});

test('a remote caller registers other checks without a token', async () => {
  const check = { Name: 'alive', TTL: '10s', Args: null };
  expect(await register('check', check)).toEqual([200, 1]);
  expect(await register('service', { Name: 'web', Check: check })).toEqual([200, 1]);
});

// Requests of a service without a local agent. Its first registration needs log format 10.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';

export const FORMAT_BEFORE_BLOCK = 9;
/** The test's own connections come from this address. */
export const AGENTLESS = { agentless: { callers: ['127.0.0.1/32'] } };

const REGISTER = '/v1/agent/service/register';
const INSTANCE = { Name: 'cart', Address: '10.1.0.10', Port: 80, Check: { TTL: '10m' } };

/** Sends a registration that is refused, and a heartbeat and a deregistration of an unknown instance. */
export async function askWithoutWriting(server) {
  const statusOf = async (path, body) => (await server.http(path, { method: 'PUT', body })).status;
  assert.equal(await statusOf(REGISTER, { ...INSTANCE, Address: '' }), 400);
  assert.equal(await statusOf('/v1/agent/check/pass/service:cart'), 404);
  assert.equal(await statusOf('/v1/agent/service/deregister/cart'), 404);
}

/** @returns the refusal of a registration while a server runs the old release. */
export async function refusalOfInstance(leader) {
  const { status, headers, text } = await leader.http(REGISTER, { method: 'PUT', body: INSTANCE });
  // The second is the answer if the leader itself runs the old release.
  const codes = ['UPGRADE_REQUIRED', 'UNSUPPORTED'];
  assert(codes.includes(headers.get('x-konsul-error')), `${status} ${text}`);
  return text;
}

/** Registers at one server, and sends heartbeats to each. `readers` run the old release. */
export async function registerFirstInstance(servers, readers) {
  await eventually('the leader knows of all upgrades', () => servers[0].put(REGISTER, INSTANCE));
  for (const server of servers) {
    for (const [verb, status] of Object.entries({ fail: 'critical', pass: 'passing' })) {
      await server.put(`/v1/agent/check/${verb}/service:cart`);
      for (const reader of readers) {
        await eventually(`${reader.name} sees the instance ${status}`, async () => {
          const checks = await reader.get('/v1/health/checks/cart?dc=dc1');
          const seen = checks.map(({ Node, Status }) => `${Node} ${Status}`);
          assert.deepEqual(seen, [`agentless-10-1-0-10 ${status}`]);
        });
      }
    }
  }
}

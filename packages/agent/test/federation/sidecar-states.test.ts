import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from './simulated-calls.js';

const NODE = 'dc1-client1';
const PROXY = 'web-sidecar-proxy';
const HEARTBEAT = `PUT agent/sidecar/${PROXY}`;
const passing = (CheckID: string) => ({ CheckID, Name: CheckID, TTL: '24h', Status: 'passing' });
const WEB = {
  Name: 'web',
  Port: 80,
  Check: passing('web'),
  Connect: { SidecarService: { Check: passing('proxy') } },
};

/** Registers `web` and its sidecar with the token of the proxy, at an agent that cannot read them. */
async function prepare({ federation, dc1 }: Scenario) {
  const createToken = async (body: object) => {
    const token = await dc1.ok<{ AccessorID: string; SecretID: string }>('PUT acl/token', body);
    const calls = dc1.as(token.SecretID);
    return {
      calls,
      secret: token.SecretID,
      end: () => dc1.ok(`DELETE acl/token/${token.AccessorID}`),
      /** Calls as a built-in proxy does, for longer than the agent remembers a token. */
      async run(durationMs = 40_000) {
        for (let atMs = 0; atMs < durationMs; atMs += 10_000) {
          await calls.ask(HEARTBEAT);
          await federation.sleep(10_000);
        }
      },
    };
  };
  const Rules = `node "${NODE}" { policy = "write" }`;
  const { ID } = await dc1.ok<{ ID: string }>('PUT acl/policy', { Name: 'agent', Rules });
  const agent = await createToken({ Policies: [{ ID }] });
  await dc1.ok('PUT agent/token/agent', { Token: agent.secret });
  const newToken = () => createToken({ ServiceIdentities: [{ ServiceName: 'web' }] });
  const first = await newToken();
  await first.calls.ok('PUT agent/service/register', WEB);
  const server = federation.agent('dc1-server1');
  const atServer = async <Answer>(path: string) =>
    (await server.request('GET', `/v1/${path}`)).json() as Answer;
  return {
    federation,
    dc1,
    agent,
    first,
    newToken,
    atServer,
    server,
    state: async () => (await atServer<api.InstanceSidecar[]>('internal/sidecars/web'))[0],
    /** The lengths of the lists of the mesh and of the service, by HTTP and by DNS. */
    lists: async () => [
      (await atServer<unknown[]>('health/connect/web?passing')).length,
      (await server.resolve('web.connect.consul')).answers.length,
      (await atServer<unknown[]>('health/service/web?passing')).length,
      (await server.resolve('web.service.consul')).answers.length,
    ],
    causes: async () => (await atServer<api.Explanation>('internal/explain/web')).Causes,
    async restart() {
      federation.world.crash(NODE, { type: 'process' });
      federation.world.restart(NODE);
      await federation.sleep(15_000);
    },
  };
}

function withSidecar(play: (parts: Awaited<ReturnType<typeof prepare>>) => Promise<void>) {
  const config = () => 'acl { enable_token_persistence = true }';
  return inFederation({ datacenters: ['dc1'], clientCount: 1, config }, async (scenario) =>
    play(await prepare(scenario)),
  );
}

test('a sidecar whose token ends leaves the mesh and returns with a new one, ten times', () =>
  withSidecar(async ({ first, newToken, state, lists, causes }) => {
    for (let round = 0, token = first; round < 10; round += 1, token = await newToken()) {
      await token.run(10_000);
      expect(await state()).toMatchObject({ Node: NODE, ServiceID: 'web', State: 'connected' });
      expect(await lists()).toEqual([1, 1, 1, 1]);
      await token.end();
      await token.run();
      const Reason = expect.stringMatching(/^its token is refused: .*ACL not found$/);
      expect(await state()).toMatchObject({ ProxyID: PROXY, State: 'closed', Reason });
      expect(await lists()).toEqual([0, 0, 1, 1]);
    }
    const Evidence = [expect.stringMatching(/refused/), expect.stringMatching(/^closed since/)];
    expect(await causes()).toMatchObject([
      { Cause: 'registration-refused' },
      { Cause: 'sidecar-closed', Subject: `${PROXY} on ${NODE}`, Evidence },
    ]);
  }));

test('a token that ends while the agent is down closes the sidecar, which outlasts a restart', () =>
  withSidecar(async ({ dc1, federation, first, restart, state, lists }) => {
    await first.run(10_000);
    await restart();
    await first.end();
    await first.run(10_000);
    const closed = await state();
    expect(closed?.State).toBe('closed');
    await restart();
    expect([await state(), await lists()]).toEqual([closed, [0, 0, 1, 1]]);
    await dc1.ok('PUT agent/service/register?replace-existing-checks=true', WEB);
    await federation.sleep(1000);
    expect(await lists()).toEqual([0, 0, 1, 1]);
    // Another program may have taken the place of a proxy that has not called for five minutes.
    await federation.sleep(300_000);
    expect([(await state())?.State, await lists()]).toEqual(['absent', [1, 1, 1, 1]]);
  }));

test('absence, and the refused calls of other tokens, change no list and write nothing', () =>
  withSidecar(async ({ federation, agent, first, server, state, lists, causes }) => {
    const index = async () =>
      (await server.request('GET', '/v1/health/connect/web')).headers['x-consul-index'];
    await first.run(10_000);
    const before = await index();
    await agent.run();
    const absent = await state();
    expect(absent).toMatchObject({ State: 'absent', Since: expect.stringMatching(/Z$/) });
    expect(await causes()).toMatchObject([
      { Cause: 'sidecar-absent', Evidence: [`absent since ${absent?.Since}`] },
    ]);
    expect([await lists(), await index()]).toEqual([[1, 1, 1, 1], before ?? 'no index']);
    await first.run(10_000);
    federation.world.crash(NODE, { type: 'process' });
    await federation.sleep(31_000);
    expect(await state()).toMatchObject({ State: 'unknown', Reason: expect.any(String) });
  }));

test('the states need the right to read the service, and can be asked for one node', () =>
  withSidecar(async ({ dc1, agent }) => {
    expect((await agent.calls.ask('GET internal/sidecars/web')).status).toBe(403);
    expect(await dc1.ok(`GET internal/sidecars/web?node=${NODE.toUpperCase()}`)).toHaveLength(1);
    expect(await dc1.ok('GET internal/sidecars/web?node=other')).toEqual([]);
  }));

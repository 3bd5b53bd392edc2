import { expect, test } from 'vitest';
import { inFederation, type Scenario } from './simulated-calls.js';

const NODE = 'dc1-client1';
const AGENT_TOKEN = '22222222-2222-4222-8222-222222222222';
const WEB = { Name: 'web', Check: { CheckID: 'c', TTL: '1h', Status: 'passing' } };

/** Registers `web` with its own token, at an agent whose token cannot even read it. */
async function prepare({ federation, dc1 }: Scenario, log: readonly string[]) {
  const createToken = async (Name: string, Rules: string, more: object = {}) => {
    const { ID } = await dc1.ok<{ ID: string }>('PUT acl/policy', { Name, Rules });
    const token = await dc1.ok<{ AccessorID: string; SecretID: string }>('PUT acl/token', {
      Policies: [{ ID }],
      ...more,
    });
    return {
      calls: dc1.as(token.SecretID),
      deleted: () => dc1.ok(`DELETE acl/token/${token.AccessorID}`),
      tightened: () => dc1.ok(`PUT acl/policy/${ID}`, { Name, Rules: '' }),
      repaired: () => dc1.ok(`PUT acl/policy/${ID}`, { Name, Rules }),
      expired: () => federation.sleep(181_000),
    };
  };
  const nodeWrite = `node "${NODE}" { policy = "write" }`;
  const agent = await createToken('agent', nodeWrite, { SecretID: AGENT_TOKEN });
  await dc1.ok('PUT agent/token/agent', { Token: AGENT_TOKEN });
  const web = await createToken('web', `service "web" { policy = "write" }\n${nodeWrite}`, {
    ExpirationTTL: '3m',
  });
  await web.calls.ok('PUT agent/service/register', WEB);
  const status = async (id = 'c') => {
    const path = `/v1/health/node/${NODE}`;
    const checks = (await federation.agent('dc1-server1').request('GET', path)).json();
    return (checks as Record<string, string>[]).find((check) => check['CheckID'] === id)?.[
      'Status'
    ];
  };
  return {
    ...{ federation, dc1, agent, web, status },
    async report(verb: string, id = 'c') {
      await dc1.ok(`PUT agent/check/${verb}/${id}`);
      return await status(id);
    },
    async restart(name: string) {
      federation.world.crash(name, { type: 'process' });
      federation.world.restart(name);
      await federation.sleep(15_000);
    },
    isRaised: (name: string) =>
      log
        .filter((line) => line.includes(name))
        .at(-1)
        ?.includes('has ended') === false,
  };
}

function withWeb(
  play: (parts: Awaited<ReturnType<typeof prepare>>) => Promise<void>,
): Promise<void> {
  const log: string[] = [];
  return inFederation(
    {
      datacenters: ['dc1'],
      clientCount: 1,
      config: () => 'acl { enable_token_persistence = true }',
      onLog: ({ name }, line) => void (name === NODE && log.push(line)),
    },
    async (scenario) => play(await prepare(scenario, log)),
  );
}

test.each(['deleted', 'expired', 'tightened'] as const)(
  'DNS follows a service whose token is %s',
  (end) =>
    withWeb(async ({ federation, dc1, web, report, isRaised }) => {
      const addresses = async () =>
        (await federation.agent('dc1-server1').resolve('web.service.consul')).answers;
      await web[end]();
      expect(await report('fail')).toBe('critical');
      expect(await addresses()).toEqual([]);
      expect(await report('pass')).toBe('passing');
      expect(await addresses()).toHaveLength(1);
      await federation.sleep(11_000);
      expect([isRaised('registration-refused'), isRaised('health-out-of-date')]).toEqual([
        true,
        false,
      ]);
      await dc1.ok('PUT agent/service/register', WEB);
      expect(isRaised('registration-refused')).toBe(false);
    }),
);

test('the last written status stays the limit through restarts and a restore, until the token works', () =>
  withWeb(async ({ federation, dc1, web, report, restart, status }) => {
    await report('warn');
    await web.tightened();
    expect(await report('fail')).toBe('critical');
    const body = (await dc1.ask('GET snapshot')).bytes;
    await restart(NODE);
    await restart('dc1-server1');
    expect(await report('pass')).toBe('warning');
    await dc1.ok('PUT snapshot', body);
    await federation.sleep(5000);
    expect(await status()).toBe('warning');
    await web.repaired();
    await federation.sleep(31_000);
    expect(await status()).toBe('passing');
  }));

test("a node's check and the end of maintenance outlast their token", () =>
  withWeb(async ({ dc1, web, report, status }) => {
    await web.calls.ok('PUT agent/check/register', { Name: 'disk', TTL: '1h', Status: 'passing' });
    await web.calls.ok('PUT agent/service/maintenance/web?enable=true');
    await web.deleted();
    expect(await report('fail', 'disk')).toBe('critical');
    await dc1.ok('PUT agent/service/maintenance/web?enable=false');
    expect(await status('_service_maintenance:web')).toBeUndefined();
  }));

test("an agent whose own token is deleted goes on with the service's, also after a restart", () =>
  withWeb(async ({ agent, report, restart }) => {
    await agent.deleted();
    await restart(NODE);
    expect(await report('fail')).toBe('critical');
  }));

test('without any token the health is out of date, and a refused removal is made up for', () =>
  withWeb(async ({ federation, dc1, agent, web, report, status, isRaised }) => {
    await web.deleted();
    await agent.tightened();
    expect(await report('fail')).toBe('passing');
    await dc1.ok('PUT agent/service/deregister/web');
    await federation.sleep(11_000);
    expect(isRaised('health-out-of-date')).toBe(true);
    await agent.repaired();
    await federation.sleep(31_000);
    expect([await status(), isRaised('health-out-of-date')]).toEqual([undefined, false]);
  }));

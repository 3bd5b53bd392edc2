// A removed datacenter keeps its copy of the tokens, so it would accept each one that reached it.
import { describe, expect, test } from 'vitest';
import { hostAt } from '../support/agent-commands.js';
import { inFederation, type Scenario } from './simulated-calls.js';

const WITHHELD = '"dc2" is outside the federation, so the token was not sent';
const datacenters = ['dc1', 'dc2', 'dc3'];

async function removeDc2({ dc1, dc2, until }: Scenario): Promise<void> {
  const { Epoch } = await dc1.ok<{ Epoch: number }>('GET operator/federation');
  await dc1.ok(`PUT operator/federation/remove?name=dc2&epoch=${Epoch}`);
  await until(async () => {
    const { Primary } = await dc2.ok<{ Primary: string }>('GET operator/federation');
    return Primary === '';
  });
}

describe.each(['wan', 'areas'] as const)('a datacenter that was removed (%s)', (topology) => {
  test('gets no token of the federation, and the members still do', () =>
    inFederation({ acl: true, topology, datacenters }, async (scenario) => {
      const { dc1, dc2, dc3 } = scenario;
      await dc2.ok('PUT kv/own', 'of dc2');
      await dc3.ok('PUT kv/own', 'of dc3');
      await dc1.ok('GET kv/own?dc=dc2');
      await removeDc2(scenario);
      await scenario.until(async () => (await dc3.ask('GET kv/own?dc=dc2')).status === 403);

      for (const line of [
        'GET kv/own?dc=dc2',
        'GET kv/?keys&dc=dc2',
        'PUT kv/own?dc=dc2',
        'GET catalog/services?dc=dc2',
        'GET acl/token/self?dc=dc2',
      ]) {
        const { status, text } = await dc1.ask(line);
        expect({ status, text }, line).toEqual({
          status: 403,
          text: expect.stringContaining(WITHHELD),
        });
        expect(text.includes('-token-in-overviews'), text).toBe(topology === 'areas');
      }
      await dc1.ok('GET kv/own?dc=dc3');
      await dc3.ok('GET catalog/services?dc=dc1');
    }));

  test('answers its own tokens, and can be federated again', () =>
    inFederation({ acl: true, topology }, async (scenario) => {
      const { dc1, dc2 } = scenario;
      await scenario.inSync();
      await removeDc2(scenario);
      const { SecretID } = await dc2.ok<{ SecretID: string }>('PUT acl/token', {
        Policies: [{ Name: 'global-management' }],
      });
      await dc1.as(SecretID).ok('PUT kv/a?dc=dc2', 'by its own token');

      const words = ['datacenter', 'federate', '-yes', '-primary=dc1', '-secondary=dc2'];
      const host = hostAt(scenario.federation.agent('dc1'));
      host.env = { KONSUL_HTTP_TOKEN: scenario.federation.token };
      expect(await host.run(...words)).toMatchObject({ code: 0 });
      await scenario.inSync();
      await dc1.ok('GET kv/a?dc=dc2');
    }));
});

test('an area with -token-in-overviews carries the tokens to a removed datacenter', () =>
  inFederation({ acl: true, topology: 'areas' }, async (scenario) => {
    const { dc1, dc2 } = scenario;
    await dc2.ok('PUT kv/own', 'of dc2');
    await removeDc2(scenario);
    const [area] = await dc1.ok<{ ID: string }[]>('GET operator/area');
    await dc1.ok(`PUT operator/area/${area?.ID}`, { TokenInOverviews: true });
    await dc1.ok('GET kv/own?dc=dc2');
  }));

test('a removed datacenter does not send its tokens to the primary that its file still names', () =>
  inFederation({ acl: true, topology: 'areas' }, async (scenario) => {
    await scenario.inSync();
    await removeDc2(scenario);
    const { status, text } = await scenario.dc2.ask('GET catalog/services?dc=dc1');
    expect({ status, text }).toEqual({
      status: 403,
      text: expect.stringContaining('"dc1" is outside the federation'),
    });
  }));

test('a removed datacenter gets no local token, and answers the anonymous one', () =>
  inFederation({ acl: true, topology: 'areas' }, async (scenario) => {
    const { dc1 } = scenario;
    await scenario.inSync();
    await removeDc2(scenario);
    const { SecretID } = await dc1.ok<{ SecretID: string }>('PUT acl/token', { Local: true });
    for (const line of ['GET acl/token/self?dc=dc2', 'POST acl/logout?dc=dc2'])
      expect((await dc1.as(SecretID).ask(line)).text, line).toContain(WITHHELD);
    for (const token of [SecretID, 'anonymous'])
      await dc1.as(token).ok('GET catalog/services?dc=dc2');
  }));

test('a secondary withholds a token that it has yet to receive, and passes on the tokens of others', () =>
  inFederation({ acl: true, topology: 'wan', datacenters }, async (scenario) => {
    const { dc1, dc2, dc3, federation } = scenario;
    const { world, namesIn } = federation;
    const newSecret = async (at: typeof dc1): Promise<string> => {
      const Policies = [{ Name: 'global-management' }];
      return (await at.ok<{ SecretID: string }>('PUT acl/token', { Policies })).SecretID;
    };
    await scenario.inSync();
    await dc2.ok('PUT kv/own', 'of dc2');
    await removeDc2(scenario);
    await scenario.until(async () => (await dc3.ask('GET kv/own?dc=dc2')).status === 403);
    const foreign = await newSecret(dc2);

    const latency = { type: 'uniform', minMs: 300, maxMs: 301 } as const;
    world.degrade({ latency }, { from: namesIn('dc1'), to: namesIn('dc3') });
    expect((await dc3.as(await newSecret(dc1)).ask('GET kv/own?dc=dc2')).text).toContain(WITHHELD);
    await dc3.as(foreign).ok('GET kv/own?dc=dc2');

    for (const name of namesIn('dc1')) world.crash(name, { type: 'process' });
    await dc3.as(foreign).ok('GET kv/own?dc=dc2');
  }));

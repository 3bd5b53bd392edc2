import type * as api from '@konsul/client/api';
import { writeFileAtomically } from '@konsul/runtime';
import { describe, expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { eraseDisk } from '../support/erase-disk.js';
import { type Elected, electedOf, VOTER, WITNESS, withElections } from './elected-federation.js';

/** dc3 is a witness, so that dc2 wins each election without dc1. */
function withSettingsOfDc2(settings: string, play: (elected: Elected) => Promise<void>) {
  const config = ({ datacenter }: { datacenter: string }): string =>
    `${datacenter === 'dc3' ? WITNESS : VOTER}\n${datacenter === 'dc2' ? settings : ''}`;
  return withElections({ config }, play);
}

async function electDc2({ crash, primaryOf }: Elected): Promise<void> {
  crash('dc1');
  await primaryOf('dc2');
}

/** Takes the built-in policy from the first token, and lets dc2 copy the global data anew. */
async function hideFirstToken({ federation, dc1, crash, until, status }: Elected): Promise<void> {
  const Rules = 'acl = "write" operator = "write" node_prefix "" { policy = "write" }';
  const { ID } = await dc1.ok<api.AclPolicy>('PUT acl/policy', { Name: 'admin', Rules });
  const { AccessorID } = await dc1.ok<api.AclToken>('GET acl/token/self');
  await dc1.ok(`PUT acl/token/${AccessorID}`, { Policies: [{ ID }] });
  const restart = crash('dc2');
  await eraseDisk(federation.world.disk('dc2-server1'));
  restart();
  await until(async () => (await status('dc2'))?.State === 'level');
}

describe('a primary that has never seen the first token makes no second one', () => {
  test('after an election, except with a reset file', () =>
    withSettingsOfDc2('', async (elected) => {
      await hideFirstToken(elected);
      await elected.federation.sleep(5000);
      await elected.untilVoters('dc1', 'dc2', 'dc3');
      await electDc2(elected);
      const { federation, dc2, status } = elected;
      const { text } = await dc2.as('').ask('PUT acl/bootstrap');
      const number = /reset index: ([1-9]\d*)/.exec(text)?.[1] ?? expect.fail(text);
      const disk = federation.world.disk('dc2-server1');
      await writeFileAtomically(disk, '/data', 'acl-bootstrap-reset', Buffer.from(number));
      const { SecretID } = await dc2.as('').ok<api.AclToken>('PUT acl/bootstrap');
      expect((await dc2.as('').ask('PUT acl/bootstrap')).status).toBe(403);
      const epoch = (await status('dc2'))?.Epoch;
      await dc2.as(SecretID).ok(`PUT operator/federation/promote?epoch=${epoch}`);
      expect((await status('dc2'))?.Home).toBe('dc2');
    }));

  test('after a switch', () =>
    inFederation({}, async (plain) => {
      const scenario = electedOf(plain);
      const { dc1, dc2, until, status } = scenario;
      await hideFirstToken(scenario);
      await dc1.ok('PUT operator/federation/switch?name=dc2&epoch=1');
      await until(async () => (await status('dc2'))?.State === 'open');
      expect((await dc2.as('').ask('PUT acl/bootstrap')).text).toMatch(/reset index: [1-9]/);
    }));
});

test('an elected primary does not write its own config_entries.bootstrap until it is the home', () =>
  withSettingsOfDc2(
    'config_entries { bootstrap = [{ kind = "service-defaults", name = "web", protocol = "http" }] }',
    async (elected) => {
      const { dc2, federation, status } = elected;
      await electDc2(elected);
      await federation.sleep(65_000);
      expect((await dc2.ask('GET config/service-defaults/web')).status).toBe(404);
      await dc2.ok(`PUT operator/federation/promote?epoch=${(await status('dc2'))?.Epoch}`);
      await federation.sleep(65_000);
      await dc2.ok('GET config/service-defaults/web');
    },
  ));

test('a token with rights in the home alone learns the result of its writes elsewhere', () =>
  withSettingsOfDc2('', async (elected) => {
    const { dc1, dc2 } = elected;
    await dc1.ok('PUT acl/policy', { Name: 'home', Rules: 'acl = "write"', Datacenters: ['dc1'] });
    const body = { Policies: [{ Name: 'home' }] };
    const manager = dc2.as((await dc1.ok<api.AclToken>('PUT acl/token?durable', body)).SecretID);
    await electDc2(elected);
    const { SecretID } = await manager.ok<api.AclToken>('PUT acl/token', body);
    expect(await dc2.as(SecretID).ok('GET acl/token/self')).toMatchObject(body);
    expect(await manager.ok('PUT acl/policy', { Name: 'p' })).toMatchObject({ Name: 'p' });
    expect((await manager.ask('GET acl/tokens')).status).toBe(403);
  }));

test('a hand-over after a cancelled switch leaves the home where it is', () =>
  withSettingsOfDc2('', async ({ federation, dc1, status, until, primaryOf, untilVoters }) => {
    const heal = federation.world.block(federation.namesIn('dc2'), federation.namesIn('dc1'));
    await dc1.ok('PUT operator/federation/switch?name=dc2&epoch=1');
    await until(async () => (await status('dc1'))?.State === 'open');
    heal();
    await federation.sleep(3000);
    await untilVoters('dc1', 'dc2', 'dc3');
    expect(await status('dc1')).toMatchObject({ Primary: 'dc1', State: 'open' });

    const running = federation.agent('dc1').running ?? expect.fail();
    const { config } = running;
    const globalData = { ...config.globalData, witness: true };
    await running.reload({ ...config, globalData, settings: { ...config.settings, globalData } });
    await primaryOf('dc2');
    expect((await status('dc2'))?.Home).toBe('dc1');
  }));

import { describe, expect, test } from 'vitest';
import { hostAt } from '../support/agent-commands.js';
import { type Elected, VOTER, WITNESS, withElections } from './elected-federation.js';

const FOUR = { datacenters: ['dc1', 'dc2', 'dc3', 'dc4'], voters: ['dc1', 'dc2', 'dc3'] };
const threeVoters = {
  ...FOUR,
  config: ({ datacenter }: { datacenter: string }) => (datacenter === 'dc4' ? '' : VOTER),
};

async function act({ at, status }: Elected, name: string, action: string) {
  return at(name).ask(`PUT operator/federation/${action}&epoch=${(await status(name))?.Epoch}`);
}

async function promoteAlone(elected: Elected, name: string): Promise<void> {
  await act(elected, name, 'promote?without=majority');
  expect((await act(elected, name, 'promote?without=silent')).json()).toMatchObject({
    Primary: name,
    State: 'open',
  });
}

describe('the removal of a datacenter', () => {
  test('succeeds only once it would survive the primary', () =>
    withElections(threeVoters, async (elected) => {
      const { crash, primaryOf, status } = elected;
      const answer = await act(elected, 'dc1', 'remove?name=dc4');
      crash('dc1');
      expect(answer.json()).toMatchObject({ State: 'open' });
      expect((await status(await primaryOf('dc2', 'dc3')))?.Members).toEqual(FOUR.voters);
    }));

  test('fails with NOT_DURABLE if no majority hears of it, also for a caller in another datacenter', () =>
    withElections(threeVoters, async (elected) => {
      const { at, crash, status } = elected;
      const epoch = (await status('dc1'))?.Epoch;
      crash('dc2', 'dc3');
      const answer = await at('dc4').ask(
        `PUT operator/federation/remove?dc=dc1&name=dc4&epoch=${epoch}`,
      );
      expect(answer.headers['x-konsul-error']).toBe('NOT_DURABLE');
    }));

  test('is not called refused by the command line once it has taken effect', () =>
    withElections(threeVoters, async ({ crash, federation }) => {
      crash('dc2', 'dc3');
      const host = hostAt(federation.agent('dc1'));
      const { code, stderr } = await host.run('datacenter', 'remove', '-yes', 'dc4');
      expect(code).toBe(1);
      expect(stderr).toMatch(/^Error: remove is not confirmed: .*has taken effect/);
    }));
});

describe('a promotion without a majority', () => {
  /** dc1 is lost with a removal that only it holds, and dc2 is gone for good. */
  async function promoteBesideRemoval(elected: Elected, removed: string): Promise<void> {
    const heal = elected.cutOff('dc1');
    await act(elected, 'dc1', `remove?name=${removed}`);
    elected.crash('dc2');
    await promoteAlone(elected, 'dc3');
    await elected.dc3.ok('PUT kv/global/a', 'promoted');
    heal();
  }

  test('outlasts a former primary that returns with a removal, and takes the removal over', () =>
    withElections(threeVoters, async (elected) => {
      const { dc1, status, until } = elected;
      await promoteBesideRemoval(elected, 'dc4');
      await until(async () => (await dc1.key('global/a'))?.value === 'promoted');
      expect(await status('dc3')).toMatchObject({ State: 'open', Members: FOUR.voters });
      await until(async () => (await status('dc4'))?.Role === 'none');
      await dc1.ok('PUT kv/global/b', 'x');
    }));

  test('must be repeated at a former primary that has removed the promoted datacenter', () =>
    withElections(threeVoters, async (elected) => {
      const { at, status, until } = elected;
      await promoteBesideRemoval(elected, 'dc3');
      await until(async () => (await status('dc3'))?.Role === 'none');
      await until(async () => (await status('dc4'))?.Primary === 'dc1');
      expect(await status('dc1')).toMatchObject({ State: 'closed' });
      await promoteAlone(elected, 'dc1');
      await at('dc4').ok('PUT kv/global/b', 'x');
    }));

  test('of a witness ends once elections resume, since the witness hands its role on', () =>
    withElections(
      { config: ({ datacenter }) => (datacenter === 'dc3' ? WITNESS : VOTER) },
      async (elected) => {
        const { at, dc3, crash, primaryOf, status, until, untilVoters } = elected;
        const restart = crash('dc1', 'dc2');
        await promoteAlone(elected, 'dc3');
        await dc3.ok('PUT kv/global/a', 'alone');
        restart();
        await until(async () => (await status('dc1'))?.Primary === 'dc3');
        await untilVoters('dc1', 'dc2', 'dc3');
        expect((await at(await primaryOf('dc1', 'dc2')).key('global/a'))?.value).toBe('alone');
      },
    ));
});

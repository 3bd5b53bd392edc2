import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { federationWrite } from '../../src/features/global/federation/endpoints.js';
import { writtenFormat } from '../../src/store/log-format.js';
import { globalMethod, proofAt } from '../federation/login-proofs.js';
import { type DatacenterCalls, WRITE_PATHS } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import type { WritePath } from '../support/write-paths.js';
import { type Elected, VOTER, WITNESS, withElections } from './elected-federation.js';

const ALL = ['dc1', 'dc2', 'dc3'];
const MANAGER = `acl = "write" operator = "write" key_prefix "" { policy = "write" }
  session_prefix "" { policy = "write" } service_prefix "" { policy = "write" intentions = "write" }
  query_prefix "" { policy = "write" }`;

/** dc3 is a witness, so that dc2 wins each election without dc1. */
function withHome(
  more: (datacenter: string) => string,
  play: (elected: Elected) => Promise<void>,
  path?: WritePath,
) {
  const config = ({ datacenter }: { datacenter: string }): string =>
    `${datacenter === 'dc3' ? WITNESS : VOTER}\n${more(datacenter)}`;
  return withElections({ config, path }, play);
}

const plain = (): string => '';

async function untilAll({ until, status }: Elected, primary: string, home: string): Promise<void> {
  await until(async () =>
    (await Promise.all(ALL.map(status))).every(
      (one) => one?.Primary === primary && ['open', 'level'].includes(one.State),
    ),
  );
  expect((await Promise.all(ALL.map(status))).map((one) => one?.Home)).toEqual(ALL.map(() => home));
}

/** Cuts the primary off until the other one of dc1 and dc2 is elected, and lets it return. */
async function elect(elected: Elected, next: 'dc1' | 'dc2', home = 'dc1'): Promise<void> {
  await elected.untilVoters(...ALL);
  const heal = elected.cutOff(next === 'dc1' ? 'dc2' : 'dc1');
  await elected.primaryOf(next);
  heal();
  await untilAll(elected, next, home);
}

/** Creates tokens that may manage everything, as far as their scopes go. */
async function managersOf({ at, dc1, federation }: Elected): Promise<Record<string, string>> {
  const tokenAt = async (calls: DatacenterCalls, Name: string, Local: boolean) =>
    (await calls.ok<api.AclToken>('PUT acl/token', { Local, Policies: [{ Name }] })).SecretID;
  await dc1.ok('PUT acl/policy', { Name: 'all', Rules: MANAGER });
  const tokens: Record<string, string> = { global: await tokenAt(dc1, 'all', false) };
  await federation.sleep(1000);
  for (const name of ['dc1', 'dc2']) {
    await dc1.ok('PUT acl/policy', { Name: name, Rules: MANAGER, Datacenters: [name] });
    tokens[`limited to ${name}`] = await tokenAt(dc1, name, false);
    tokens[`local to ${name}`] = await tokenAt(at(name), 'all', true);
  }
  await federation.sleep(1000);
  return tokens;
}

const HOLDER = '7d3f6d7e-8c28-4f30-9e2c-2d4d805dab33';
let count = 0;

/** Requests that need rights on global data. Each says whether it was allowed. */
const REQUESTS: Record<string, (calls: DatacenterCalls) => Promise<boolean>> = {
  key: (calls) => isAllowed(calls, 'PUT kv/global/a', 'x'),
  transaction: (calls) => isAllowed(calls, 'PUT txn', [{ KV: { Verb: 'set', Key: 'global/t' } }]),
  token: (calls) =>
    isAllowed(calls, 'PUT acl/token', { Policies: [{ Name: 'global-management' }] }),
  policy: (calls) => isAllowed(calls, 'PUT acl/policy', { Name: `p${++count}`, Rules: MANAGER }),
  intention: (calls) =>
    isAllowed(calls, 'PUT connect/intentions/exact?source=a&destination=b', { Action: 'allow' }),
  lock: (calls) => isAllowed(calls, `PUT global/lock/global/${++count}?acquire=${HOLDER}&ttl=1s`),
  backup: (calls) => isAllowed(calls, 'GET snapshot'),
  'set-aside': (calls) => isAllowed(calls, 'GET operator/federation/set-aside'),
  promotion: (calls) => isAllowed(calls, 'GET operator/federation/check?action=promote'),
  async secrets(calls) {
    const { status, text } = await calls.ask('GET acl/tokens');
    const tokens = status === 200 ? (JSON.parse(text) as api.AclToken[]) : [];
    return tokens.some(({ Local, SecretID }) => !Local && SecretID !== '<hidden>');
  },
};

async function isAllowed(calls: DatacenterCalls, line: string, body?: string | object) {
  const { status, text } = await calls.ask(line, body);
  if (status !== 200) expect(text, line).toMatch(/Permission denied|ACL not found/);
  return status === 200;
}

/** The requests that are allowed, by token and by the datacenter that gets them. */
async function rightsOf({ at }: Elected, tokens: Record<string, string>) {
  const rights: Record<string, string> = {};
  for (const [title, token] of Object.entries(tokens)) {
    for (const name of ALL) {
      const allowed: string[] = [];
      for (const [kind, send] of Object.entries(REQUESTS)) {
        if (await send(at(name).as(token))) allowed.push(kind);
      }
      if (allowed.length > 0) rights[`${title}, at ${name}`] = allowed.join();
    }
  }
  return rights;
}

const EVERYTHING = Object.keys(REQUESTS).join();

describe('an election', () => {
  test.each(WRITE_PATHS)('changes the rights of no token (%s)', (path) =>
    withHome(
      plain,
      async (elected) => {
        const tokens = await managersOf(elected);
        const before = await rightsOf(elected, tokens);
        expect(before).toMatchObject({
          'local to dc1, at dc1': EVERYTHING,
          'limited to dc1, at dc1': EVERYTHING,
          'global, at dc2': EVERYTHING,
        });
        expect(Object.keys(before).join()).not.toContain('to dc2');
        await elect(elected, 'dc2');
        expect(await rightsOf(elected, tokens)).toEqual(before);
      },
      path,
    ),
  );

  test("gives the winner's administrators no lock, no new member, no method and no first token", () => {
    const secret = '6c2e5c6d-7b17-4e2f-8d1b-1c3c7f4c9022';
    const own = `acl { tokens { initial_management = "${secret}" } }`;
    return withHome(
      (datacenter) => (datacenter === 'dc2' ? own : ''),
      async (elected) => {
        const { dc2, federation } = elected;
        const tokens = await managersOf(elected);
        const local = dc2.as(tokens['local to dc2'] ?? '');
        await elect(elected, 'dc2');
        await elected.dc3.ok('PUT agent/token/replication', { Token: tokens['limited to dc2'] });
        expect((await elected.dc3.ask('GET operator/federation/preview?name=dc2')).text).toContain(
          "lacks permission 'acl:write'",
        );
        const { ID } = await local.ok<{ ID: string }>('PUT session/create', {});
        expect((await local.ask(`PUT kv/global/job?acquire=${ID}`, 'x')).status).toBe(403);
        const lock = [{ KV: { Verb: 'lock', Key: 'global/job', Session: ID } }];
        expect((await local.ask('PUT txn', lock)).text).toContain('Permission denied');
        expect((await local.ask('PUT acl/auth-method', globalMethod)).text).toContain(
          'can only be used in the home of the federation, which is "dc1"',
        );
        await federation.sleep(15_000);
        expect((await dc2.as(secret).ask('GET acl/token/self')).status).toBe(403);
      },
    );
  });

  test("does not replace the home's default policy by the winner's, nor raise the log format", () =>
    withHome(
      (datacenter) => (datacenter === 'dc2' ? 'acl { default_policy = "allow" }' : ''),
      async (elected) => {
        const anybody = elected.dc2.as('');
        expect((await anybody.ask('PUT kv/global/a', 'x')).status).toBe(403);
        await elect(elected, 'dc2');
        expect((await anybody.ask('PUT kv/global/a', 'x')).status).toBe(403);
        await anybody.ok('PUT kv/a', 'x');
        expect(writtenFormat(await elected.dc2.state())).toBe(4);
      },
    ));

  test('leaves logins at the home their global tokens, and the history its authors', () =>
    withHome(plain, async (elected) => {
      const { dc1, dc2, federation } = elected;
      await dc1.ok('PUT acl/auth-method', globalMethod);
      await dc1.ok('PUT acl/binding-rule', {
        AuthMethod: 'ci',
        BindType: 'service',
        BindName: 'a',
      });
      const local = dc1.as((await managersOf(elected))['local to dc1'] ?? '');
      const logIn = () =>
        dc1.as('').ok<api.AclToken>('POST acl/login', {
          AuthMethod: 'ci',
          BearerToken: proofAt(federation.world.clock.wallMs()),
        });
      await elect(elected, 'dc2');
      const { Local, SecretID } = await logIn();
      expect(Local).toBe(false);
      expect(await dc2.as(SecretID).ok('GET acl/token/self')).toMatchObject({ AuthMethod: 'ci' });
      await dc1.as(SecretID).ok('POST acl/logout');

      await local.ok('PUT kv/global/a', 'x');
      const { AccessorID } = await local.ok<api.AclToken>('GET acl/token/self');
      expect((await dc1.ask('GET global/history/global/a')).text).toContain(AccessorID);
    }));
});

describe('the home', () => {
  const run = async ({ federation }: Elected, name: string, line: string, token?: string) => {
    const words = [...line.split(' '), ...(token ? [`-token=${token}`] : [])];
    const { code, stdout, stderr } = await hostAt(federation.agent(name)).run(...words);
    return { exitCode: code, text: stdout + stderr };
  };

  test.each(['promote', 'switch dc2'])(
    'moves to the elected primary by "%s", and stays through its loss',
    (command) =>
      withHome(plain, async (elected) => {
        const tokens = await managersOf(elected);
        await elect(elected, 'dc2');
        expect((await run(elected, 'dc3', 'datacenter list')).text).toContain(
          'The primary is dc2; permissions on global data still come from the home, dc1.',
        );
        const line = `datacenter ${command.replace(/( |$)/, ' -yes$1')}`;
        expect((await run(elected, 'dc2', line, tokens['local to dc2'])).exitCode).toBe(1);
        expect(await run(elected, 'dc2', line)).toMatchObject({
          exitCode: 0,
          text: expect.stringContaining('The home has moved from dc1 to dc2.'),
        });
        await elect(elected, 'dc1', 'dc2');
        const rights = await rightsOf(elected, tokens);
        expect(rights['local to dc2, at dc2']).toBe(EVERYTHING);
        expect(Object.keys(rights).join()).not.toContain('to dc1');
      }),
  );

  test('moves with a switch, and takes its role back by a local token', () =>
    withHome(plain, async (elected) => {
      const tokens = await managersOf(elected);
      expect((await run(elected, 'dc1', 'datacenter switch -yes dc2')).text).toContain(
        'dc2 becomes the home in place of dc1',
      );
      await untilAll(elected, 'dc2', 'dc2');
      await elect(elected, 'dc1', 'dc2');
      const promoted = await run(elected, 'dc2', 'datacenter promote -yes', tokens['local to dc2']);
      expect(promoted.exitCode, promoted.text).toBe(0);
      await untilAll(elected, 'dc2', 'dc2');
      expect((await run(elected, 'dc1', 'datacenter list')).text).toContain(
        'The primary is at its home, dc2.',
      );
    }));

  test('passes to the primary when it is removed', () =>
    withHome(plain, async (elected) => {
      const local = elected.dc2.as((await managersOf(elected))['local to dc2'] ?? '');
      elected.crash('dc1');
      await elected.primaryOf('dc2');
      const { exitCode, text } = await run(elected, 'dc2', 'datacenter remove -yes dc1');
      expect(exitCode, text).toBe(0);
      expect(text).toContain('The home has moved from dc1 to dc2.');
      await local.ok('PUT kv/global/a', 'x');
      expect((await elected.status('dc3'))?.Home).toBe('dc2');
    }));

  test('is not called moved before a majority has heard of it', () =>
    withHome(plain, async (elected) => {
      await elect(elected, 'dc2');
      const epoch = (await elected.status('dc2'))?.Epoch;
      elected.cutOff('dc2');
      const answer = await elected.dc2.ask(`PUT operator/federation/promote?epoch=${epoch}`);
      expect(answer.headers['x-konsul-error']).toBe('NOT_DURABLE');
    }));

  test('stays through restarts, the restore of an older backup and the end of the elections', () =>
    withHome(plain, async (elected) => {
      const { dc1, dc2, crash, status, federation, until } = elected;
      const backup = (await dc1.ask('GET snapshot')).bytes;
      await dc1.ok(`PUT operator/federation/switch?name=dc2&epoch=${(await status('dc1'))?.Epoch}`);
      await untilAll(elected, 'dc2', 'dc2');
      await dc1.ok('PUT snapshot', backup);
      expect((await status('dc1'))?.Home).toBe('dc2');
      await untilAll(elected, 'dc2', 'dc2');
      await elect(elected, 'dc1', 'dc2');
      // The removal needs the vote of dc2, which has only just returned.
      await elected.untilVoters(...ALL);
      await dc1.ok(`PUT operator/federation/remove?name=dc3&epoch=${(await status('dc1'))?.Epoch}`);
      await until(async () => (await status('dc2'))?.Election === undefined);
      crash('dc1', 'dc2')();
      await federation.sleep(20_000);
      for (const calls of [dc1, dc2]) {
        expect(await calls.ok('GET operator/federation')).toMatchObject({
          Primary: 'dc1',
          Home: 'dc2',
        });
      }
    }));

  test('is the only datacenter whose word the primary takes for a caller', () =>
    withHome(plain, async (elected) => {
      await elect(elected, 'dc2');
      const send = (from: string) => {
        const call = { from, command: new Uint8Array(0), seals: [], isWriteBack: true };
        const { requester } = elected.federation.agent('dc3').running ?? {};
        return requester?.serve(
          federationWrite,
          { ...call, vouchedFor: '' },
          { datacenter: 'dc2' },
        );
      };
      await expect(send('dc3')).rejects.toThrow("lacks permission 'acl:write'");
      await expect(send('dc1')).rejects.toThrow('comes from no member');
    }));
});

describe('return_home_after', () => {
  test('returns the primary once the home has been stable for that long, also under steady writes', () =>
    withHome(
      () => 'global_data { return_home_after = "30s" }',
      async (elected) => {
        const { dc2, federation, cutOff, status } = elected;
        await elect(elected, 'dc2');
        await federation.sleep(20_000);
        const heal = cutOff('dc1');
        await federation.sleep(7000);
        heal();
        await federation.sleep(25_000);
        expect((await status('dc2'))?.Primary).toBe('dc2');

        const writes: Promise<unknown>[] = [];
        for (let number = 0; (await status('dc2'))?.Primary === 'dc2'; number += 1) {
          expect(number).toBeLessThan(500);
          writes.push(dc2.ok(`PUT kv/global/steady/${number}`, 'x'));
          await federation.sleep(40);
        }
        await Promise.all(writes);
        await untilAll(elected, 'dc1', 'dc1');
        expect(await elected.dc1.ok('GET kv/global/steady/?keys')).toHaveLength(writes.length);
      },
    ));
});

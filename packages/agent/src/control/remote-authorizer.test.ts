import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import type { LookupSettings } from '../features/access/acl/known-tokens.js';
import type { RuleSet } from '../features/access/acl/rules/rule-set.js';
import type { TokenRights, TokenRightsRequest } from '../features/access/acl/token-rights.js';
import { refusalFor } from '../kit/access-rules.js';
import type { AclDemand } from '../request/access-rule.js';
import { RequestError } from '../request/request-error.js';
import type { ReadOptions, Requester } from '../request/requester.js';
import { RemoteAuthorizer } from './remote-authorizer.js';

type Answer = readonly TokenRights[] | Error;

const onWeb: AclDemand = { resource: 'service', name: 'web', access: 'write' };
const found: Answer = [
  { accessorId: 'a-1', expirationTimeMs: 0, rules: ['service "web" { policy = "write" }'] },
];

let clock: VirtualClock;
let settings: LookupSettings;
let asked: { readonly secretId: string; readonly datacenter: string | undefined }[];
let answer: (options: ReadOptions) => Answer | Promise<Answer>;
let authorizer: RemoteAuthorizer;

beforeEach(() => {
  clock = new VirtualClock();
  settings = { downPolicy: 'extend-cache', defaultPolicy: 'deny', ttlMs: 30_000 };
  asked = [];
  answer = () => found;
  const read = async (
    _: unknown,
    { secretId }: TokenRightsRequest,
    options: ReadOptions,
  ): Promise<unknown> => {
    asked.push({ secretId, datacenter: options.datacenter });
    const value = await answer(options);
    if (value instanceof Error) throw value;
    return { value };
  };
  authorizer = new RemoteAuthorizer({
    requester: { read } as unknown as Requester,
    datacenter: 'dc2',
    primaryDatacenter: 'dc1',
    settings: () => settings,
    clock,
    logger: silentLogger,
  });
});

const down = new RequestError('NO_SERVERS', 'No known Consul servers');
const notFound = new RequestError('DENIED', 'rpc error making call: ACL not found');

describe('an agent without a copy of the state', () => {
  test('asks the servers about a token once for as long as their answer is valid', async () => {
    for (let at = 0; at < 3; at += 1) {
      const may = await authorizer.permissionsOf('s');
      expect(may(onWeb)).toBe(true);
      expect(may({ ...onWeb, name: 'db' })).toBe(false);
      expect(may.bearer).toEqual({ accessorId: 'a-1', isAnonymous: false });
    }
    expect(asked).toEqual([{ secretId: 's', datacenter: 'dc2' }]);
    clock.advanceBy(30_000);
    await authorizer.permissionsOf('s');
    expect(asked).toHaveLength(2);
  });

  test('compiles a policy once for all tokens, and keeps their identities apart', async () => {
    const policy = 'key_prefix "app/" { policy = "read" }';
    answer = ({ token }) => [
      {
        accessorId: `a-${token}`,
        expirationTimeMs: 0,
        rules: [policy, `service "${token}" { policy = "write" }`],
      },
    ];
    const web = await authorizer.permissionsOf('web');
    const db = await authorizer.permissionsOf('db');
    expect(new Set([web, db].flatMap(({ rules }) => (rules as RuleSet).parts)).size).toBe(3);
    expect([web(onWeb), db(onWeb)]).toEqual([true, false]);
    expect(db({ resource: 'key', name: 'app/x', access: 'read' })).toBe(true);
  });

  test('asks once for all callers that come at the same time, and refuses none of them', async () => {
    let give: (value: Answer) => void = () => undefined;
    answer = () =>
      new Promise((resolve) => {
        give = resolve;
      });
    const permissions = Promise.all(
      Array.from({ length: 50 }, () => authorizer.permissionsOf('s')),
    );
    give(found);
    expect((await permissions).every((may) => may(onWeb))).toBe(true);
    expect(asked).toHaveLength(1);
  });

  test('asks the primary about a token that only the primary has', async () => {
    answer = ({ datacenter }) => (datacenter === 'dc1' ? found : []);
    expect((await authorizer.permissionsOf('s'))(onWeb)).toBe(true);
    expect(asked.map(({ datacenter }) => datacenter)).toEqual(['dc2', 'dc1']);
  });

  test('does not refuse a new token because a server is behind: it asks the leader', async () => {
    answer = ({ consistency }) => (consistency === 'stale' ? notFound : found);
    expect((await authorizer.permissionsOf('s'))(onWeb)).toBe(true);
    answer = ({ consistency }) => (consistency === 'stale' ? notFound : down);
    await expect(authorizer.permissionsOf('other')).rejects.toMatchObject({ code: 'DENIED' });
  });

  test("refuses a deleted token as soon as it hears of the deletion, and forgets the token's rights", async () => {
    await authorizer.permissionsOf('s');
    clock.advanceBy(30_000);
    answer = () => notFound;
    await expect(authorizer.permissionsOf('s')).rejects.toMatchObject({ code: 'DENIED' });
    answer = () => down;
    expect((await authorizer.permissionsOf('s'))(onWeb)).toBe(false);
  });

  test('uses the answers that it remembers while it reaches no server', async () => {
    await authorizer.permissionsOf('s');
    answer = () => down;
    clock.advanceBy(3_600_000);
    expect((await authorizer.permissionsOf('s'))(onWeb)).toBe(true);
    const foreign = await authorizer.permissionsOf('other');
    expect(foreign(onWeb)).toBe(false);
    expect(refusalFor([onWeb], foreign)).toBe(
      'Permission denied: no server says what the token may do, and nothing is allowed until one ' +
        'does: No known Consul servers',
    );
    settings = { ...settings, downPolicy: 'allow' };
    expect((await authorizer.permissionsOf('other'))(onWeb)).toBe(true);
    const onAcl: AclDemand = { resource: 'acl', name: '', access: 'read' };
    expect((await authorizer.permissionsOf('other'))(onAcl)).toBe(false);
  });

  test('waits for servers that hang, but no longer than its limit', async () => {
    await authorizer.permissionsOf('s');
    clock.advanceBy(30_000);
    let give: (value: Answer) => void = () => undefined;
    answer = () =>
      new Promise((resolve) => {
        give = resolve;
      });
    const permissions = authorizer.permissionsOf('s');
    clock.advanceBy(1000);
    expect((await permissions)(onWeb)).toBe(true);
    // The servers' answer arrives late, after the cached rights were used. It says that the token
    // does not exist, so the next request must be denied.
    answer = () => notFound;
    give(notFound);
    await new Promise((resolve) => setImmediate(resolve));
    await expect(authorizer.permissionsOf('s')).rejects.toMatchObject({ code: 'DENIED' });
  });

  test('that hears that access control is off believes that for half a minute', async () => {
    answer = () => new RequestError('DENIED', 'ACL support disabled', { reason: 'DISABLED' });
    expect((await authorizer.permissionsOf(''))(onWeb)).toBe(true);
    answer = () => notFound;
    clock.advanceBy(29_999);
    const may = await authorizer.permissionsOf('s');
    expect(may(onWeb)).toBe(true);
    expect(may.bearer).toBeUndefined();
    clock.advanceBy(1);
    await expect(authorizer.permissionsOf('s')).rejects.toMatchObject({ code: 'DENIED' });
  });
});

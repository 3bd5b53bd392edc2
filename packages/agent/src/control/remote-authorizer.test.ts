import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { errorOfOlderAgent } from '../../test/support/older-errors.js';
import type { LookupSettings } from '../features/access/acl/known-tokens.js';
import type { TokenRights, TokenRightsRequest } from '../features/access/acl/token-rights.js';
import { type AclDemand, refusalFor } from '../request/access-rule.js';
import type { ReadOptions, RequestGateway } from '../request/gateway.js';
import { RequestError } from '../request/request-error.js';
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
    gateway: { read } as unknown as RequestGateway,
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
      const may = await authorizer.verdictOf('s');
      expect(may(onWeb)).toBe(true);
      expect(may({ ...onWeb, name: 'db' })).toBe(false);
      expect(may.bearer).toEqual({ accessorId: 'a-1', isAnonymous: false });
    }
    expect(asked).toEqual([{ secretId: 's', datacenter: 'dc2' }]);
    clock.advanceBy(30_000);
    await authorizer.verdictOf('s');
    expect(asked).toHaveLength(2);
  });

  test('asks once for all callers that come at the same time, and refuses none of them', async () => {
    let give: (value: Answer) => void = () => undefined;
    answer = () =>
      new Promise((resolve) => {
        give = resolve;
      });
    const verdicts = Promise.all(Array.from({ length: 50 }, () => authorizer.verdictOf('s')));
    give(found);
    expect((await verdicts).every((may) => may(onWeb))).toBe(true);
    expect(asked).toHaveLength(1);
  });

  test('asks the primary about a token that only the primary has', async () => {
    answer = ({ datacenter }) => (datacenter === 'dc1' ? found : []);
    expect((await authorizer.verdictOf('s'))(onWeb)).toBe(true);
    expect(asked.map(({ datacenter }) => datacenter)).toEqual(['dc2', 'dc1']);
  });

  test('does not refuse a new token because a server is behind: it asks the leader', async () => {
    answer = ({ consistency }) => (consistency === 'stale' ? notFound : found);
    expect((await authorizer.verdictOf('s'))(onWeb)).toBe(true);
    answer = ({ consistency }) => (consistency === 'stale' ? notFound : down);
    await expect(authorizer.verdictOf('other')).rejects.toMatchObject({ code: 'DENIED' });
  });

  test("refuses a deleted token as soon as it hears of the deletion, and forgets the token's rights", async () => {
    await authorizer.verdictOf('s');
    clock.advanceBy(30_000);
    answer = () => notFound;
    await expect(authorizer.verdictOf('s')).rejects.toMatchObject({ code: 'DENIED' });
    answer = () => down;
    expect((await authorizer.verdictOf('s'))(onWeb)).toBe(false);
  });

  test('uses the answers that it remembers while it reaches no server', async () => {
    await authorizer.verdictOf('s');
    answer = () => down;
    clock.advanceBy(3_600_000);
    expect((await authorizer.verdictOf('s'))(onWeb)).toBe(true);
    const stranger = await authorizer.verdictOf('other');
    expect(stranger(onWeb)).toBe(false);
    expect(refusalFor([onWeb], stranger)).toBe(
      'Permission denied: no server says what the token may do, and nothing is allowed until one ' +
        'does: No known Consul servers',
    );
    settings = { ...settings, downPolicy: 'allow' };
    expect((await authorizer.verdictOf('other'))(onWeb)).toBe(true);
    const onAcl: AclDemand = { resource: 'acl', name: '', access: 'read' };
    expect((await authorizer.verdictOf('other'))(onAcl)).toBe(false);
  });

  test('waits for servers that hang, but no longer than its limit', async () => {
    await authorizer.verdictOf('s');
    clock.advanceBy(30_000);
    let give: (value: Answer) => void = () => undefined;
    answer = () =>
      new Promise((resolve) => {
        give = resolve;
      });
    const verdict = authorizer.verdictOf('s');
    clock.advanceBy(1000);
    expect((await verdict)(onWeb)).toBe(true);
    // The servers' answer arrives late, after the cached rights were used. It says that the token
    // does not exist, so the next request must be denied.
    answer = () => notFound;
    give(notFound);
    await new Promise((resolve) => setImmediate(resolve));
    await expect(authorizer.verdictOf('s')).rejects.toMatchObject({ code: 'DENIED' });
  });

  test('that hears that access control is off believes that for half a minute', async () => {
    answer = () => errorOfOlderAgent('DENIED', 'rpc error making call: ACL support disabled');
    expect((await authorizer.verdictOf(''))(onWeb)).toBe(true);
    answer = () => notFound;
    clock.advanceBy(29_999);
    const may = await authorizer.verdictOf('s');
    expect(may(onWeb)).toBe(true);
    expect(may.bearer).toBeUndefined();
    clock.advanceBy(1);
    await expect(authorizer.verdictOf('s')).rejects.toMatchObject({ code: 'DENIED' });
  });
});

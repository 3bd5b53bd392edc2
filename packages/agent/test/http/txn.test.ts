import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createSessionCommand } from '../../src/features/data/sessions/commands.js';
import { entryOf } from '../../src/store/command-set.js';
import { type HttpAnswer, HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

const base64 = (text: string): string => Buffer.from(text).toString('base64');

function kv(Verb: string, Key: string, fields: Readonly<Record<string, unknown>> = {}): unknown {
  return { KV: { Verb, Key, ...fields } };
}

function set(key: string, value: string): unknown {
  return kv('set', key, { Value: base64(value) });
}

const run = (...operations: readonly unknown[]): Promise<HttpAnswer> =>
  api.put('/v1/txn', operations);

/** Why each operation failed, by its position in the transaction. */
async function errorsOf(...operations: readonly unknown[]): Promise<Record<number, string>> {
  const answer = await run(...operations);
  expect(answer.status, answer.body).toBe(409);
  const { Results, Errors } = parse(answer) as {
    Results: unknown;
    Errors: { OpIndex: number; What: string }[];
  };
  expect(Results).toBeNull();
  return Object.fromEntries(Errors.map(({ OpIndex, What }) => [OpIndex, What]));
}

async function keys(): Promise<unknown> {
  return parse(await api.get('/v1/kv/?keys'));
}

describe('a transaction of keys', () => {
  test('returns the results in the order of its operations, without the written values', async () => {
    const answer = await run(
      set('a', '1'),
      kv('get', 'a'),
      set('a/b', '2'),
      kv('delete', 'x'),
      kv('check-not-exists', 'x'),
      kv('get-tree', 'a'),
    );
    expect(answer).toMatchObject({ status: 200 });
    const pair = { LockIndex: 0, Flags: 0, CreateIndex: 1, ModifyIndex: 1 };
    const one = { KV: { ...pair, Key: 'a', Value: base64('1') } };
    expect(parse(answer)).toEqual({
      Results: [
        { KV: { ...pair, Key: 'a', Value: null } },
        one,
        { KV: { ...pair, Key: 'a/b', Value: null } },
        one,
        { KV: { ...pair, Key: 'a/b', Value: base64('2') } },
      ],
      Errors: null,
    });
  });

  test('changes nothing if one operation fails, and gives the reason for each', async () => {
    await run(set('a', '1'));
    const held = 'current session "" != "s"';
    expect(
      await errorsOf(
        set('b', '2'),
        kv('cas', 'a', { Value: '', Index: 7 }),
        kv('get', 'none'),
        kv('check-index', 'a', { Index: 2 }),
        kv('check-index', 'none', { Index: 2 }),
        kv('check-session', 'a', { Session: 's' }),
        kv('check-not-exists', 'a'),
        kv('delete-cas', 'a', { Index: 9 }),
        kv('bogus', 'a'),
        set('', '1'),
        kv('delete', ''),
      ),
    ).toEqual({
      1: 'failed to set key "a", index is stale',
      2: 'key "none" doesn\'t exist',
      3: 'failed index check for key "a", current modify index 1 != 2',
      4: 'failed to check index, key "none" doesn\'t exist',
      5: `failed session check for key "a", ${held}`,
      6: 'key "a" exists',
      7: 'failed to delete key "a", index is stale',
      8: 'unknown KV verb "bogus"',
      9: 'Must provide key',
      10: 'Must provide key',
    });
    expect(await keys()).toEqual(['a']);
  });

  test('sees its own changes, in whole trees too', async () => {
    await run(set('t/1', 'x'), set('t/2', 'x'), set('u', 'x'));
    expect(await run(kv('delete-tree', 't/'), kv('check-not-exists', 't/1'))).toMatchObject({
      status: 200,
    });
    expect(await keys()).toEqual(['u']);
    expect(await errorsOf(kv('delete', 'u'), kv('get', 'u'))).toEqual({
      1: 'key "u" doesn\'t exist',
    });
    expect(await keys()).toEqual(['u']);
  });

  test('can take and release locks, with the session that it ends', async () => {
    await run({ Node: { Verb: 'set', Node: { Node: 'n', Address: '10.0.0.1' } } });
    const blank = { name: '', node: 'n', nodeChecks: [], serviceChecks: [], olderChecks: [] };
    const holder = api.requester.holderOf('dc1');
    for (const id of ['s1', 's2']) {
      const session = { ...blank, id, lockDelayNs: 1e9, isDeletingKeys: false, ttl: '' };
      holder.apply(entryOf(createSessionCommand, session), holder.appliedIndex + 1);
    }
    const s1 = { Session: 's1' };
    expect(parse(await run(kv('lock', 'a', s1), kv('check-session', 'a', s1)))).toMatchObject({
      Results: [{ KV: { Key: 'a', LockIndex: 1, ...s1 } }, { KV: s1 }],
    });
    const s2 = { Session: 's2' };
    expect(await errorsOf(kv('lock', 'a', s2), kv('unlock', 'a', s2), kv('lock', 'b'))).toEqual({
      0: 'failed to lock key "a", lock is already held',
      1: 'failed to unlock key "a", lock isn\'t held, or is held by another session',
      2: 'missing session',
    });
    await run({ Session: { Verb: 'delete', Session: { ID: 's1' } } });
    expect(await errorsOf(kv('lock', 'a', s2))).toEqual({
      0: 'failed to lock key "a" due to lock delay',
    });
  });

  test('keeps all 64 bits of flags', async () => {
    const body = '[{"KV":{"Verb":"set","Key":"a","Flags":18446744073709551615}}]';
    const answer = await api.put('/v1/txn', body);
    expect(answer.body).toContain('"Flags":18446744073709551615,');
    expect((await api.get('/v1/kv/a')).body).toContain('"Flags":18446744073709551615,');
  });
});

describe('a transaction with reads only', () => {
  test('is a read with the usual consistency modes, and without an index to wait for', async () => {
    await run(set('a', '1'));
    const answer = await api.put('/v1/txn?stale', [kv('get', 'a'), kv('get-or-empty', 'none')]);
    expect(api.requester.lastOptions).toMatchObject({ consistency: 'stale' });
    expect(answer.headers).toMatchObject({
      'X-Consul-Knownleader': 'true',
      'X-Consul-Lastcontact': '0',
    });
    expect(answer.headers).not.toHaveProperty('X-Consul-Index');
    expect(parse(answer)).toMatchObject({
      Results: [{ KV: { Key: 'a', Value: base64('1') } }, { KV: { Key: 'none', Value: null } }],
      Errors: null,
      KnownLeader: true,
    });
    expect(await errorsOf(kv('get', 'a'), kv('get', 'none'))).toEqual({
      1: 'key "none" doesn\'t exist',
    });
    expect(await api.put('/v1/txn?stale&consistent', [kv('get', 'a')])).toMatchObject({
      status: 400,
    });
  });

  test('without operations returns an empty answer', async () => {
    expect(parse(await run())).toMatchObject({ Results: [], Errors: null });
  });
});

describe('a transaction of the catalogue', () => {
  const node = { Node: { Verb: 'set', Node: { Node: 'n', Address: '10.0.0.1' } } };
  const service = {
    Service: { Verb: 'set', Node: 'n', Service: { ID: 'w1', Service: 'web', Port: 80 } },
  };
  const check = {
    Check: {
      Verb: 'set',
      Check: {
        Node: 'n',
        CheckID: 'c',
        ServiceID: 'w1',
        Status: 'passing',
        Definition: { GRPC: 'db.example:50051', GRPCUseTLS: true },
      },
    },
  };

  test('registers a node, a service and a check, and returns them', async () => {
    expect(parse(await run(node, service, check))).toMatchObject({
      Results: [
        { Node: { Node: 'n', Address: '10.0.0.1', Datacenter: 'dc1', ModifyIndex: 1 } },
        { Service: { ID: 'w1', Service: 'web', Port: 80, ModifyIndex: 1 } },
        { Check: { CheckID: 'c', ServiceName: 'web', Status: 'passing', ModifyIndex: 1 } },
      ],
    });
    expect(parse(await api.get('/v1/health/service/web'))).toMatchObject([
      { Checks: [{ Type: 'grpc', Definition: { GRPC: 'db.example:50051', GRPCUseTLS: true } }] },
    ]);
  });

  test.each([
    ['http', { HTTP: 'http://127.0.0.1' }],
    ['tcp', { TCP: '127.0.0.1:80' }],
    ['ttl', { TTL: '10s' }],
    ['alias', { AliasService: 'web' }],
    ['script', { ScriptArgs: ['true'] }],
    ['docker', { ScriptArgs: ['true'], DockerContainerID: 'a' }],
    ['os_service', { OSService: 'sshd' }],
    ['', {}],
  ])('a check is of the type that its definition says: %j', async (Type, Definition) => {
    const given = { Node: 'n', CheckID: 'c', Status: 'passing', Definition };
    const answer = await run(node, { Check: { Verb: 'set', Check: given } });
    expect(parse(answer)).toMatchObject({ Results: [{}, { Check: { Type, ServiceTags: null } }] });
  });

  test('compares the index inside the object', async () => {
    await run(node, service, check);
    const stale = { ModifyIndex: 9 };
    expect(
      await errorsOf(
        { Node: { Verb: 'cas', Node: { Node: 'n', Address: '10.0.0.2', ...stale } } },
        { Service: { Verb: 'delete-cas', Node: 'n', Service: { ID: 'w1', ...stale } } },
        { Check: { Verb: 'cas', Check: { Node: 'n', CheckID: 'c', ...stale } } },
        { Check: { Verb: 'get', Check: { Node: 'n', CheckID: 'none' } } },
        { Node: { Verb: 'lock', Node: { Node: 'n' } } },
        { Service: { Verb: 'set', Node: 'none', Service: { Service: 'web' } } },
      ),
    ).toEqual({
      0: 'failed to set node "n", index is stale',
      1: 'failed to delete service "w1" on node "n", index is stale',
      2: 'failed to set check "c" on node "n", index is stale',
      3: 'check "none" on node "n" doesn\'t exist',
      4: 'unknown Node verb "lock"',
      5: 'Missing node registration',
    });
    const removal = { Node: { Verb: 'delete-cas', Node: { Node: 'n', ModifyIndex: 1 } } };
    expect(parse(await run(removal))).toEqual({ Results: [], Errors: null });
    expect(parse(await api.get('/v1/catalog/nodes'))).toEqual([]);
  });
});

describe('an invalid transaction', () => {
  test.each([
    ['[', 'Failed to parse body: unexpected EOF'],
    [
      '[{"KV":{"Verb":"get","Key":"a"}},{"KV":{"Verb":"set","Key":"a","Value":"%"}}]',
      'Failed to parse body: operation 1: Value is not base64',
    ],
    ['[{}]', 'needs exactly one of KV, Node, Service, Check and Session, has none'],
    ['[{"KV":{},"Node":{}}]', 'has KV and Node'],
    ['[{"Service":{"Verb":"get"}}]', 'operation 0: does not say what it is about'],
  ])('%s is refused with the reason', async (body, reason) => {
    const answer = await api.put('/v1/txn', body);
    expect(answer).toMatchObject({ status: 400 });
    expect(answer.body).toContain(reason);
  });

  test('with too many operations or too long values is refused', async () => {
    const many = Array.from({ length: 129 }, () => kv('get', 'a'));
    expect(await run(...many)).toMatchObject({
      status: 413,
      body: 'Transaction contains too many operations (129 > 128)',
    });
    const own = await new HttpHarness({
      config: {
        limits: { httpMaxConnectionsPerClient: 9, kvMaxValueBytes: 3, txnMaxRequestBytes: 99 },
      },
    }).start();
    expect(await own.put('/v1/txn', [set('a', 'four')])).toMatchObject({
      status: 413,
      body: 'Value for key "a" is too large (4 > 3 bytes)',
    });
    const answer = await own.put('/v1/txn', [set('a', 'x'.repeat(99))]);
    expect(answer).toMatchObject({ status: 413 });
    expect(answer.body).toMatch(/too large, max size: 99 bytes\. See txn_max_req_len/);
    await own.stop();
  });
});

test('a read-only transaction returns a tree of any size, but repeats at most 16 MiB', async () => {
  const keys = Array.from({ length: 40 }, (_, at) => `big/${at}`);
  for (const key of keys) await run(set(key, 'x'.repeat(300_000)));
  const tree = kv('get-tree', 'big/');
  const statusOf = async (...operations: unknown[]) => (await run(...operations)).status;
  expect(await statusOf(tree, tree, kv('get-tree', 'other/'))).toBe(200);
  expect(await statusOf(...keys.map((key) => kv('get', key)), tree)).toBe(200);
  expect(parse(await run(tree, kv('get-tree', 'big'), kv('get-tree', '')))).toMatchObject({
    Results: null,
    Errors: [{ OpIndex: 1, What: expect.stringContaining('read each key once') }],
  });
  expect(await statusOf(...Array(64).fill(tree))).toBe(409);
  expect(await statusOf(...Array(64).fill(kv('get', 'big/0')))).toBe(409);
});

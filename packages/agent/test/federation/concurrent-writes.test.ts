import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { emptyToken } from '../../src/features/acl/built-in.js';
import { policyCreate, roleCreate, tokenCreate } from '../../src/features/acl/write-endpoints.js';
import { configGet } from '../../src/features/config-entries/endpoints.js';
import { settingOf } from '../../src/features/intentions/commands.js';
import { intentionApply } from '../../src/features/intentions/endpoints.js';
import { kvApply, kvGet } from '../../src/features/kv/endpoints.js';
import { txnApply } from '../../src/features/transactions/endpoints.js';
import { FederatedDatacenters, ROOT } from '../support/federated-datacenters.js';

let both: FederatedDatacenters;

beforeEach(async () => {
  const open = { defaultPolicy: 'allow' } as const;
  both = await new FederatedDatacenters({ dc1: open, dc2: open }).start();
});
afterEach(() => both.stop());

const CALLERS = [1, 2, 3, 4, 5, 6];
const idOf = (caller: number): string => `${String(caller).repeat(8)}-1111-4111-8111-111111111111`;
const pairOf = (key: string) => ({ key, value: new Uint8Array(1), flags: 0n });
const set = (key: string) => both.of('dc1').path.write(kvApply, { type: 'kv-set', ...pairOf(key) });
const get = async (key: string) => (await both.of('dc1').path.read(kvGet, { key })).value;

describe.each(['dc1', 'dc2'] as const)('callers in %s', (datacenter) => {
  const path = () => both.of(datacenter).path;

  test('all store their intentions for one destination', async () => {
    const deny = (caller: number) =>
      path().write(
        intentionApply,
        settingOf({
          source: `s${caller}`,
          destination: 'db',
          action: 'deny',
          permissions: [],
          description: '',
          id: '',
          meta: {},
        }),
      );
    await Promise.all(CALLERS.map(deny));
    const { value } = await path().read(configGet, { kind: 'service-intentions', name: 'db' });
    expect(value[0]?.content['Sources']).toHaveLength(CALLERS.length);
  });

  test('cannot take one name or secret twice', async () => {
    const root = { token: ROOT };
    const named = { name: 'same', description: '', rules: '', datacenters: [] };
    const links = {
      policies: [],
      serviceIdentities: [],
      nodeIdentities: [],
      templatedPolicies: [],
    };
    for (const create of [
      (id: string) => path().write(policyCreate, { ...named, id }, root),
      (id: string) => path().write(roleCreate, { ...named, ...links, id }, root),
      (id: string) =>
        path().write(tokenCreate, { ...emptyToken, accessorId: id, secretId: idOf(9) }, root),
    ]) {
      const outcomes = await Promise.allSettled(CALLERS.map((caller) => create(idOf(caller))));
      const errors = outcomes.flatMap((one) => ('reason' in one ? [String(one.reason)] : []));
      expect(errors).toEqual(CALLERS.slice(1).map(() => expect.stringMatching(/already/)));
    }
  });

  test('that take all keys of a queue get each key once, and destroy none unread', async () => {
    const kv = {
      ...pairOf('global/queue/'),
      lockIndex: 0,
      createIndex: 0,
      modifyIndex: 0,
      session: '',
    };
    const operations = ['get-tree', 'delete-tree'].map((verb) => ({
      verb,
      kv,
      sessionId: '',
      node: undefined,
      service: undefined,
      check: undefined,
    }));
    const take = async (): Promise<string[]> => {
      const items = await path().write(txnApply, { operations, datacenter });
      return items.flatMap((item) => item.kv?.key ?? []);
    };
    const keys = ['a', 'b', 'c'].map((name) => `global/queue/${name}`);
    await set(keys[0] as string);
    await both.level();
    const adding = Promise.all(keys.slice(1).map(set));
    const taken = await Promise.all(CALLERS.map(take));
    await adding;
    await both.level();
    expect([...taken.flat(), ...(await take())].sort()).toEqual(keys);
  });

  test('are not told that a key was deleted, if it was created just before', async () => {
    await both.level();
    await set('global/new');
    const deletion = { type: 'kv-delete-cas', key: 'global/new', expectedIndex: 1 } as const;
    expect(await path().write(kvApply, deletion)).toBe(false);
    expect(await get('global/new')).toBeDefined();
  });
});

import {
  type FederationRecord,
  itemKinds,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import { commandCodec, messageCodec, sealedCodec } from '@konsul/replicator/wire/internal';
import { describe, expect, test, vi } from 'vitest';
import { aclAuthorizer } from '../../src/features/access/acl/authorizer.js';
import {
  anonymousToken,
  builtInPolicies,
  emptyToken,
} from '../../src/features/access/acl/built-in.js';
import {
  globalTokenKey,
  policyDefinitionCodec,
  policyKey,
  policyTable,
} from '../../src/features/access/acl/table.js';
import {
  globalLockApply,
  globalLockDecide,
} from '../../src/features/data/global-locks/endpoints.js';
import { kvApply, kvGet } from '../../src/features/data/kv/endpoints.js';
import { txnApply } from '../../src/features/data/transactions/endpoints.js';
import {
  federationAct,
  federationCall,
  federationSetAside,
  federationWrite,
  federationWriteBack,
} from '../../src/features/global/federation/endpoints.js';
import { globalPermissions } from '../../src/features/global/federation/global-rights.js';
import { federationExecute } from '../../src/features/global/federation/requests/endpoint.js';
import { globalRequestCodec } from '../../src/features/global/federation/requests/messages.js';
import { voucherFor } from '../../src/features/global/federation/write-rights.js';
import { planRevocations } from '../../src/features/governance/revocations/plan.js';
import type { AccessRule, AclPermissions } from '../../src/request/access-rule.js';
import { readWatched } from '../../src/request/cache/watched-read.js';
import { sentRequest } from '../support/global-requests.js';
import { keyWrite } from '../support/primary-log.js';
import { callOf, Datacenter, homeAt, kvSet, rights, SECRET } from './datacenter.js';

const idOf = (digit: number): string => `${digit}0000000-0000-4000-8000-000000000000`;
const [GLOBAL, LOCAL, ACCESSOR] = [idOf(1), idOf(2), idOf(3)];
const POLICY = {
  id: idOf(5),
  name: 'p',
  description: '',
  rules: 'key "global/a" { policy = "write" }',
  datacenters: [],
};
const WRITE = { resource: 'key', name: 'global/a', access: 'write' } as const;

/** A member with a global and a local token, whose policy counts in `datacenters`. */
function member(record: Partial<FederationRecord>, datacenters: string[] = []) {
  const holder = new Datacenter();
  holder.run({ type: 'acl-built-ins', policies: builtInPolicies, tokens: [anonymousToken] });
  holder.run({ type: 'acl-policy-create', ...POLICY, datacenters });
  const token = {
    type: 'acl-token-create',
    ...emptyToken,
    policies: [{ id: POLICY.id, name: '' }],
  } as const;
  holder.run({ ...token, accessorId: ACCESSOR, secretId: GLOBAL });
  holder.run({ ...token, accessorId: idOf(4), secretId: LOCAL, isLocal: true });
  holder.act({ type: 'found', secret: SECRET });
  holder.setRecord({ members: ['dc1', 'dc2', 'dc3'], ...record });
  const authorizer = (defaultPolicy: 'allow' | 'deny' = 'deny') =>
    aclAuthorizer({ datacenter: 'dc1', defaultPolicy, state: () => holder.state, wallMs: () => 0 });
  return { holder, authorizer };
}

function commandOf(...operations: WriteOperation[]): Uint8Array {
  const action = { type: 'write', claim: undefined, id: 'x', operations } as const;
  return commandCodec.encode({ action, random: '2'.repeat(16), pool: [] });
}

describe('at an elected primary whose home is dc2', () => {
  const { state } = new Datacenter(homeAt('dc2'));
  const all = rights(() => true);
  const onlyHere = rights(() => true, { globally: () => rights(() => false) });
  const allows = ({ rule }: { rule: object }, request: object, may: AclPermissions): boolean =>
    (rule as AccessRule<object, never>).authorise(request, state, may) === undefined;
  const executed = (endpoint: object, request: object) => ({
    command: globalRequestCodec.encode(sentRequest(endpoint as never, request, { state, id: 'a' })),
  });
  const lock = { action: 'acquire', key: 'global/a' };
  const kv = {
    verb: 'set',
    key: 'global/a',
    value: new Uint8Array(),
    flags: 0n,
    session: '',
    lockIndex: 0,
    createIndex: 0,
    modifyIndex: 0,
  };
  const join = (isPreview: boolean) => ({
    message: sealedCodec.encode({
      content: messageCodec.encode({ type: 'join', isPreview }),
      seals: [],
    }),
  });
  const FORWARDED: [string, { rule: object }, object][] = [
    ['a write', federationWrite, { command: commandOf(keyWrite('global/a', '1')) }],
    ['a deletion', federationWrite, { command: commandOf(keyWrite('global/a', undefined)) }],
    ['a request', federationExecute, executed(kvApply, kvSet('global/a'))],
    [
      'a transaction',
      federationExecute,
      executed(txnApply, { operations: [{ verb: 'set', kv }], datacenter: 'dc1' }),
    ],
    ['a forwarded lock', globalLockDecide, { request: lock }],
  ];

  test.each([
    ...FORWARDED,
    ['a lock', globalLockApply, lock],
    ['a join', federationCall, join(false)],
    ['the preview of a join', federationCall, join(true)],
    ['the list of items that were set aside', federationSetAside, {}],
    ['a write-back', federationWriteBack, {}],
    ['a switch without a proof', federationAct, { action: 'switch', datacenter: 'dc2' }],
    [
      'a switch to another member',
      federationAct,
      { action: 'switch', datacenter: 'dc3', seals: [] },
    ],
    ['a removal', federationAct, { action: 'remove', datacenter: 'dc2', seals: [] }],
  ] as typeof FORWARDED)('%s needs the right to write in the home', (_, endpoint, request) => {
    const reading = rights(({ access }) => access === 'read');
    expect([all, onlyHere, reading].map((may) => allows(endpoint, request, may))).toEqual([
      true,
      false,
      false,
    ]);
  });

  test.each(FORWARDED)('only the home can vouch for %s', (_, endpoint, request) => {
    const calls = [
      { from: 'dc2', vouchedFor: '' },
      { from: 'dc3', vouchedFor: '' },
      { from: 'dc1', vouchedFor: '' },
      { from: 'dc2' },
    ];
    expect(calls.map((call) => allows(endpoint, { ...request, ...call }, onlyHere))).toEqual([
      true,
      false,
      false,
      false,
    ]);
  });

  test('the right to one key allows no other write of items', () => {
    const may = rights(({ name, isPrefix }) => name === 'global/a' && isPrefix !== true);
    const own = keyWrite('global/a', '1');
    expect(allows(federationWrite, { command: commandOf(own) }, may)).toBe(true);
    expect(allows(federationWrite, { command: commandOf(own), isWriteBack: true }, may)).toBe(
      false,
    );
    const trees = ['global/a', ''].map((prefix) => ({ type: 'delete-prefix', prefix }) as const);
    for (const other of [keyWrite('global/b', '1'), keyWrite('unknown/a', '1'), ...trees])
      expect(allows(federationWrite, { command: commandOf(own, other) }, may)).toBe(false);
  });

  test.each([
    ['a global token', GLOBAL, [], true],
    ['a local token', LOCAL, [], false],
    ['a policy for the primary alone', GLOBAL, ['dc1'], false],
  ])('%s may write global data as the home sees it', (_, token, datacenters, isAllowed) => {
    const may = member(homeAt('dc2'), datacenters).authorizer().permissionsOf(token);
    expect([may(WRITE), globalPermissions(may)(WRITE)]).toEqual([true, isAllowed]);
  });

  test("the home's default policy denies", () => {
    const may = member(homeAt('dc2', 'deny')).authorizer('allow').permissionsOf('');
    expect([may(WRITE), globalPermissions(may)(WRITE)]).toEqual([true, false]);
  });
});

test('a local token stays in its datacenter, and the home vouches for no global one', () => {
  const { holder, authorizer } = member({ ...homeAt('dc1'), primary: 'dc2' });
  expect([GLOBAL, LOCAL].map((token) => authorizer().tokenAbroad?.(token))).toEqual([GLOBAL, '']);
  expect([GLOBAL, LOCAL].map((token) => authorizer().permissionsIn?.(token, 'dc2')(WRITE))).toEqual(
    [true, false],
  );
  expect([GLOBAL, LOCAL].map((token) => voucherFor(holder.state, 'dc1', token))).toEqual([
    undefined,
    idOf(4),
  ]);
});

test('during the first copy, a token needs its policies, and any secret may be a token', () => {
  const { holder, authorizer } = member({ primary: 'dc2' });
  expect([GLOBAL, LOCAL, 'other'].map((token) => authorizer().mayBeOwn?.(token))).toEqual([
    true,
    true,
    false,
  ]);
  holder.setRole({ line: [] });
  holder.edit((transaction) => transaction.table(policyTable).delete(policyKey(POLICY.id)));
  expect(() => authorizer().permissionsOf(GLOBAL)).toThrow('yet to set up');
  expect(authorizer().mayBeOwn?.('other')).toBe(true);
});

test("a member's own log changes no global data", () => {
  const { holder } = member({ primary: 'dc2' });
  expect(() => holder.run({ type: 'acl-policy-update', ...POLICY })).toThrow('primary');
  expect(() => holder.run(kvSet('global/a'))).toThrow('primary');
});

describe('a change that was lost with a former primary', () => {
  const policyWith = (rules: string) => ({
    key: policyKey(POLICY.id),
    value: policyDefinitionCodec.encode({ ...POLICY, rules }),
  });

  function planOf(item: { key: string; value: Uint8Array | undefined }, lag = 0) {
    const { holder } = member({});
    const version = holder.write({
      type: 'set',
      kind: itemKinds.aclPolicy,
      ...policyWith(POLICY.rules),
    }).version!;
    const report = {
      applied: [{ ...version, index: version.index - lag }],
      items: [{ newSources: [], ...item }],
    };
    const steps = planRevocations(holder.state, report, {
      datacenters: ['dc1'],
      defaultPolicy: 'deny',
    });
    for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
  }

  test('is repeated if it takes a right away', () => {
    const expected = { index: expect.any(Number) };
    expect(planOf(policyWith(''))).toMatchObject([{ type: 'set', expected }]);
    expect(planOf({ key: globalTokenKey(ACCESSOR), value: undefined })).toMatchObject([
      { type: 'delete', expected },
    ]);
  });

  test('gives no right, and undoes no later grant', () => {
    expect(planOf(policyWith('key "global/b" { policy = "write" }'))).toEqual([]);
    expect(planOf(policyWith(''), 1)).toEqual([]);
  });
});

test.each([policyKey(POLICY.id), globalTokenKey(ACCESSOR)])(
  'a cached answer ends with the deletion of %j',
  (key) => {
    const { holder, authorizer } = member({});
    const call = callOf(kvGet, { key: 'global/a' }, { token: GLOBAL });
    const { watch } = readWatched(kvGet as never, call, { role: holder, ...authorizer() } as never);
    const report = vi.spyOn(watch.validity, 'report');
    holder.write({ type: 'delete', key });
    expect(report).toHaveBeenCalledWith('changed');
  },
);

import { beforeEach, describe, expect, test } from 'vitest';
import { isCollected } from '../../../../test/support/is-collected.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { emptyToken } from './built-in.js';
import { rulesOfToken } from './caller-rules.js';
import { KnownRules } from './known-rules.js';
import type { AclToken } from './model.js';
import { type CompiledRules, compileText } from './rules/compiled-rules.js';
import { RuleSet } from './rules/rule-set.js';

const SHARED = '11111111-1111-4111-8111-111111111111';
const OTHER = '22222222-2222-4222-8222-222222222222';
const ROLE = '33333333-3333-4333-8333-333333333333';

let log: StateLog;

const keyRule = (name: string, level = 'read'): string => `key "${name}" { policy = "${level}" }`;

function putPolicy(type: 'create' | 'update', id: string, rules: string): void {
  log.apply({ type: `acl-policy-${type}`, id, name: id, description: '', rules, datacenters: [] });
}

function putRole(type: 'create' | 'update', policyIds: readonly string[]): void {
  const policies = policyIds.map((id) => ({ id, name: '' }));
  const grants = { policies, serviceIdentities: [], nodeIdentities: [], templatedPolicies: [] };
  log.apply({ type: `acl-role-${type}`, id: ROLE, name: 'role', description: '', ...grants });
}

function tokenOf(serviceName: string, grants: Partial<AclToken> = {}): AclToken {
  return {
    ...emptyToken,
    createIndex: 1,
    modifyIndex: 1,
    policies: [{ id: SHARED, name: '' }],
    serviceIdentities: [{ serviceName, datacenters: [] }],
    ...grants,
  };
}

const rulesOf = (token: AclToken, datacenter = 'dc1'): RuleSet =>
  rulesOfToken(log.state, token, datacenter) as RuleSet;
const reads = (token: AclToken, name: string): boolean | undefined =>
  rulesOf(token).decide({ resource: 'key', name, access: 'read' });

describe('the rules of tokens', () => {
  beforeEach(() => {
    log = new StateLog();
    putPolicy('create', SHARED, keyRule('a'));
    putPolicy('create', OTHER, keyRule('b'));
  });

  test('share each compiled policy and identity, in all datacenters', () => {
    const tokens = ['web', 'web', 'db'].map((name) => tokenOf(name));
    const sets = tokens.flatMap((token) => [rulesOf(token), rulesOf(token, 'dc2')]);
    expect(new Set(sets.flatMap(({ parts }) => parts)).size).toBe(3);
  });

  test('have few parts, even with more identities than fit into one text', () => {
    const names = Array.from({ length: 1000 }, (_, at) => `service-${at}`);
    const serviceIdentities = names.map((serviceName) => ({ serviceName, datacenters: [] }));
    const nodeIdentities = [{ nodeName: 'n1', datacenter: 'dc1' }];
    const rules = rulesOf(tokenOf('', { serviceIdentities, nodeIdentities }));
    const writes = (name: string) => rules.decide({ resource: 'service', name, access: 'write' });
    expect(rules.parts.length).toBeLessThan(5);
    expect([...names, 'other'].filter(writes)).toEqual(names);
    expect(rules.decide({ resource: 'node', name: 'n1', access: 'write' })).toBe(true);
  });

  test('stay the same object while other policies and roles change', () => {
    const token = tokenOf('web');
    const before = rulesOf(token);
    putPolicy('update', OTHER, keyRule('c'));
    expect(rulesOf(token)).toBe(before);
    putRole('create', [OTHER]);
    expect(rulesOf(token)).toBe(before);
  });

  test('follow their own policies and roles, and keep the compiled identity', () => {
    putRole('create', []);
    const token = tokenOf('web', { roles: [{ id: ROLE, name: '' }] });
    const identity = rulesOf(token).parts.at(-1);
    putPolicy('update', SHARED, keyRule('a', 'deny'));
    expect([reads(token, 'a'), reads(token, 'b')]).toEqual([false, undefined]);
    putRole('update', [OTHER]);
    expect(reads(token, 'b')).toBe(true);
    log.apply({ type: 'acl-policy-delete', id: OTHER });
    expect(reads(token, 'b')).toBeUndefined();
    expect(rulesOf(token).parts.at(-1)).toBe(identity);
  });

  test('include a new denial that follows all their former rules', () => {
    putRole('create', []);
    putPolicy('update', OTHER, keyRule('a', 'deny'));
    const token = tokenOf('', { serviceIdentities: [], roles: [{ id: ROLE, name: '' }] });
    expect(reads(token, 'a')).toBe(true);
    putRole('update', [OTHER]);
    expect(reads(token, 'a')).toBe(false);
  });

  test('are those of the state that is asked about, also of a former one', () => {
    const token = tokenOf('web');
    const former = log.state;
    putPolicy('update', SHARED, keyRule('a', 'deny'));
    expect(reads(token, 'a')).toBe(false);
    const demand = { resource: 'key', name: 'a', access: 'read' } as const;
    expect(rulesOfToken(former, token, 'dc1')?.decide(demand)).toBe(true);
    expect(reads(token, 'a')).toBe(false);
  });
});

test('idle tokens keep replaced policies in memory only up to the bound', async () => {
  const known = new KnownRules(20_000);
  const remember = (token: AclToken, version: number): WeakRef<CompiledRules> => {
    const part = compileText(keyRule(`version-${version}`)) as CompiledRules;
    known.set(token, 'dc1', { policies: undefined, roles: undefined, rules: RuleSet.of([part]) });
    return new WeakRef(part);
  };
  const [busy, idle] = [tokenOf('busy'), tokenOf('idle')];
  remember(busy, 0);
  const replaced = remember(idle, 1);
  for (let version = 2; version < 22; version += 1) {
    remember(tokenOf('other'), version);
    expect(known.get(busy, 'dc1')).toBeDefined();
  }
  expect(await isCollected(replaced)).toBe(true);
  expect(known.get(idle, 'dc1')).toBeUndefined();
});

test.each([
  [256, false],
  [4096, true],
])('with a heap of %i MiB, the first of 45,000 tokens is remembered: %s', (mebibytes, isKnown) => {
  const known = new KnownRules();
  known.growTo(mebibytes * 1024 * 1024);
  const [first, other] = [tokenOf('first'), tokenOf('other')];
  const entry = { policies: undefined, roles: undefined, rules: undefined };
  for (let at = 0; at < 45_000; at += 1) known.set(at === 0 ? first : other, 'dc1', entry);
  expect(known.get(first, 'dc1') !== undefined).toBe(isKnown);
});

import { describe, expect, it } from 'vitest';
import type { AclDemand } from '../../../../request/access-rule.js';
import { readRules } from './read-rules.js';
import type { AclRule } from './rule.js';
import { RuleSet } from './rule-set.js';

function rulesOf(text: string): readonly AclRule[] {
  const read = readRules(text);
  if (read.type === 'problem') throw new Error(read.reason);
  return read.rules;
}

function decide(
  policies: readonly string[],
  right: string,
  name = '',
  isPrefix = false,
): boolean | undefined {
  const [resource, access] = right.split(':') as [AclDemand['resource'], AclDemand['access']];
  return new RuleSet(policies.flatMap(rulesOf)).decide({ resource, access, name, isPrefix });
}

const keys = `
  key_prefix "" { policy = "write" }
  key_prefix "a/" { policy = "read" }
  key "a/b" { policy = "write" }`;

describe('the rules of a token', () => {
  it.each([
    ['key:write', 'a/x', false],
    ['key:write', 'a/b', true],
    ['key:read', 'a/x', true],
    ['key:list', 'a/x', false],
    ['key:write', 'A/x', true],
    ['node:read', 'a', undefined],
  ])('follow only the most specific rule: %s on %s is %s', (right, name, answer) => {
    expect(decide([keys], right, name)).toBe(answer);
  });

  it.each([
    [[keys], 'a/', false],
    [[keys], 'c/', true],
    [[keys], '', false],
    [['key_prefix "a/" { policy = "write" }'], 'a/', true],
    [['key_prefix "a/" { policy = "write" }'], 'a', undefined],
    [['key_prefix "a/" { policy = "write" }'], '', undefined],
    [['key "a/b" { policy = "read" }'], 'a/', false],
  ])(
    'allow deleting a tree only if they allow all of it: %j, all below %j: %s',
    (policies, prefix, answer) => {
      expect(decide(policies, 'key:write', prefix, true)).toBe(answer);
    },
  );

  it('are merged by name: deny wins over write, list and read; a rule for the exact name wins over a prefix', () => {
    const read = 'service "web" { policy = "read" }';
    const write = 'service "web" { policy = "write" }';
    const deny = 'service "web" { policy = "deny" }';
    const denyAll = 'service_prefix "" { policy = "deny" }';
    expect(decide([read, write], 'service:write', 'web')).toBe(true);
    expect(decide([write, deny, read], 'service:read', 'web')).toBe(false);
    expect(decide([denyAll, write], 'service:write', 'web')).toBe(true);
    expect(decide([denyAll, write], 'service:write', 'api')).toBe(false);
  });

  it("allow reading a service's intentions with any right on the service, and writing them only with a rule for intentions", () => {
    const write = 'service "web" { policy = "write" }';
    expect(decide([write], 'intention:read', 'web')).toBe(true);
    expect(decide([write], 'intention:write', 'web')).toBe(false);
    const intentions = 'service "web" { policy = "read" intentions = "write" }';
    expect(decide([write, intentions], 'intention:write', 'web')).toBe(true);
    // Intentions are merged separately from the service's access level: the denied service keeps
    // the intention rights that another policy grants.
    const deny = 'service "web" { policy = "deny" }';
    expect(decide([deny, intentions], 'intention:write', 'web')).toBe(true);
    expect(decide([deny], 'intention:read', 'web')).toBe(false);
  });

  it('with a right on any name allow calls that require no more than that', () => {
    const anywhere = (...policies: readonly string[]): boolean | undefined =>
      new RuleSet(policies.flatMap(rulesOf)).decide({
        resource: 'intention',
        name: '*',
        access: 'read',
        isAny: true,
      });
    const denyAll = 'service_prefix "" { policy = "deny" }';
    expect(anywhere('service "web" { policy = "read" }', denyAll)).toBe(true);
    expect(anywhere(denyAll)).toBe(false);
    expect(anywhere('service "web" { policy = "deny" }')).toBeUndefined();
  });

  it('for operators also allow mesh and peerings if no rule names these, but never the keyring', () => {
    const operator = 'operator = "write"';
    expect(decide([operator], 'mesh:write')).toBe(true);
    expect(decide([operator], 'peering:write')).toBe(true);
    expect(decide([operator], 'keyring:read')).toBeUndefined();
    expect(decide([operator, 'mesh = "read"'], 'mesh:write')).toBe(false);
    expect(decide([], 'mesh:read')).toBeUndefined();
  });

  it('compare keys by their bytes, in the form of the request', () => {
    const set = new RuleSet(rulesOf('key_prefix "straße/" { policy = "read" }'));
    const name = Buffer.from('straße/1').toString('latin1');
    expect(set.decide({ resource: 'key', access: 'read', name })).toBe(true);
  });
});

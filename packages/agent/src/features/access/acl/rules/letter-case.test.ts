import { expect, test } from 'vitest';
import type { AclDemand } from '../../../../request/access-rule.js';
import { readRules } from './read-rules.js';
import { RuleSet } from './rule-set.js';

/** Decides by rules such as `service_prefix::write service:db:deny`. */
function decide(rules: string, wanted: string): boolean | undefined {
  const text = rules.replace(/(\w+):(\S*):(\w+)/g, '$1 "$2" { policy = "$3" }\n');
  const read = readRules(text);
  if (read.type !== 'rules') throw new Error(read.reason);
  const [resource, name, access] = wanted.split(':');
  return new RuleSet(read.rules).decide({ resource, name, access } as AclDemand);
}

test.each([
  ['service_prefix::write service:db:deny', 'service:DB:write'],
  ['service_prefix::write service:DB:read', 'service:db:write'],
  ['service_prefix::write service_prefix:db-:deny', 'service:Db-1:write'],
  ['service:DB:write service:db:read', 'service:DB:write'],
  ['service:db:deny', 'service:DB:write'],
  ['service:db:deny', 'intention:DB:write'],
  ['node_prefix::write node:vault:read', 'node:Vault:write'],
  ['session_prefix::write session:vault:deny', 'session:Vault:write'],
  ['query_prefix::write query:db:deny', 'query:DB:write'],
])('%s refuses %s', (rules, wanted) => {
  expect(decide(rules, wanted)).toBe(false);
});

test.each([
  ['service_prefix::read service:Web:write', 'service:Web:write', true],
  ['service_prefix:web:read service:web-A:write', 'service:web-A:write', true],
  ['service_prefix:DB:deny service:DB-1:write service:db-1:write', 'service:db-1:write', true],
  ['service_prefix::write service:db:deny', 'service:DB:read', true],
  ['service_prefix::write service:db:deny', 'service:DB2:write', true],
  ['service:db:write', 'service:DB:write', undefined],
  ['key_prefix::write key:db:deny', 'key:DB:write', true],
])('%s keeps its answer to %s', (rules, wanted, answer) => {
  expect(decide(rules, wanted)).toBe(answer);
});

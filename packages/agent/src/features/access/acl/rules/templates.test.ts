import { describe, expect, it } from 'vitest';
import type { AclDemand } from '../../../../request/access-rule.js';
import { readRules } from './read-rules.js';
import { RuleSet } from './rule-set.js';
import { rulesOnEverything } from './rule-text.js';
import {
  findTemplate,
  nodeIdentityRules,
  policyTemplates,
  serviceIdentityRules,
} from './templates.js';

function mayBy(text: string): (right: string, name?: string) => boolean {
  const read = readRules(text);
  if (read.type === 'problem') throw new Error(read.reason);
  expect(read.unknown).toEqual([]);
  const rules = new RuleSet(read.rules);
  return (right, name = '') => {
    const [resource, access] = right.split(':') as [AclDemand['resource'], AclDemand['access']];
    return rules.decide({ resource, access, name }) ?? false;
  };
}

describe('the rules of a template', () => {
  it('let a service register itself and its sidecar, and see the others', () => {
    const may = mayBy(serviceIdentityRules('web'));
    expect(may('service:write', 'web')).toBe(true);
    expect(may('service:write', 'web-sidecar-proxy')).toBe(true);
    expect(may('service:write', 'web2')).toBe(false);
    expect(may('service:read', 'db')).toBe(true);
    expect(may('node:read', 'n1')).toBe(true);
    expect(may('node:write', 'n1')).toBe(false);
    expect(may('key:read', 'a')).toBe(false);
  });

  it('let a node register itself', () => {
    const may = mayBy(nodeIdentityRules('n1'));
    expect(may('node:write', 'n1')).toBe(true);
    expect(may('node:read', 'n2')).toBe(false);
    expect(may('service:read', 'web')).toBe(true);
  });

  it('can be parsed completely, for every template', () => {
    for (const template of policyTemplates) {
      const may = mayBy(template.rulesOf('web'));
      expect(may('service:read', 'db')).toBe(true);
      expect(may('operator:write')).toBe(false);
      expect(findTemplate(template.name.toUpperCase())).toBe(template);
    }
    expect(findTemplate('service')).toBeUndefined();
  });

  it('allow everything, or reading everything', () => {
    const scalars = ['acl', 'keyring', 'mesh', 'operator', 'peering'];
    const named = ['agent', 'event', 'intention', 'key', 'node', 'query', 'service', 'session'];
    const all = mayBy(rulesOnEverything('write'));
    const reading = mayBy(rulesOnEverything('read'));
    for (const resource of [...scalars, ...named]) {
      const name = named.includes(resource) ? 'a' : '';
      expect([resource, all(`${resource}:write`, name)]).toEqual([resource, true]);
      expect([resource, reading(`${resource}:read`, name)]).toEqual([resource, true]);
      expect([resource, reading(`${resource}:write`, name)]).toEqual([resource, false]);
    }
  });
});

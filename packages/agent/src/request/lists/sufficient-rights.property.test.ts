import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { StateLog } from '../../../test/support/state-log.js';
import { permissionsFrom } from '../../features/access/acl/bearer-permissions.js';
import { RuleSet } from '../../features/access/acl/rules/rule-set.js';
import { residencyOf } from '../../features/residency.js';
import { listOf } from '../../kit/access-rules.js';
import { toByteString } from '../../store/byte-string.js';
import type { AclDemand } from '../access-rule.js';
import { SufficientRights } from './sufficient-rights.js';

/** The umlauts share their first byte, and the faces their first UTF-16 unit. */
const letter = fc.constantFrom('a', 'A', 'ä', 'ö', '😀', '😁', '-sidecar-proxy');
const name = fc.string({ unit: letter, maxLength: 2 });
const scenes = fc.record({
  stem: fc.constantFrom('', 'a', 'global/'),
  parts: fc.array(fc.array(name, { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 2 }),
  rules: fc.array(
    fc.record({ name, isPrefix: fc.boolean(), level: fc.constantFrom('read', 'deny') }),
    { maxLength: 4 },
  ),
  defaultPolicy: fc.constantFrom('allow', 'deny'),
  route: fc.constantFrom<string[][]>([], ['us']),
});

test.each(['node', 'service', 'key'] as const)(
  'the sufficient rights on a list include the right on each %s',
  async (resource) => {
    const log = new StateLog();
    const content = { Datacenters: ['eu'], Services: ['a'], KeyPrefixes: ['ä', 'a😀', 'g'] };
    const entry = { kind: 'region', name: 'eu', content };
    log.apply({ type: 'config-set', entry, isConditional: false, expectedIndex: 0 });
    const rule = listOf<AclDemand>((demand, may) => may(demand));
    const bearer = { accessorId: 'a', isAnonymous: false };
    const demandOf = (text: string): AclDemand => ({
      resource,
      access: 'read',
      name: resource === 'key' ? toByteString(text) : text,
    });
    let grantedCount = 0;
    const property = fc.property(scenes, ({ stem, parts, rules, defaultPolicy, route }) => {
      const set = new RuleSet(
        rules.map((one) => ({ ...one, word: resource, name: stem + one.name })),
      );
      const granted = permissionsFrom({ rules: set, defaultPolicy, bearer });
      const may = residencyOf(log.state, 'eu')!.restrict(granted, route);
      const items = parts.map((names) => names.map((one) => demandOf(stem + one)));
      const rights = new SufficientRights();
      for (const demand of items.flatMap((part) => SufficientRights.of(rule, part).demands))
        rights.add(demand);
      if (!rights.demands.every(may)) return true;
      if (rights.demands[0]?.isPrefix === true) grantedCount += 1;
      return items.flat().every(may);
    });
    await fc.assert(property, { numRuns: 2000 });
    expect(grantedCount).toBeGreaterThan(50);
  },
);

import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { aclCommand } from '../../../../test/acl-arbitraries.js';
import { encodeCommand } from '../../../../test/support/commands.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { policiesOf, rolesOf, tokensOf } from './lookup.js';
import { policyTable, roleTable, tokenTable } from './table.js';

function valuesOf<Value>(tree: { entries(): Iterable<{ value: Value }> }): readonly Value[] {
  return Array.from(tree.entries(), ({ value }) => value);
}

describe('policies, roles and tokens', () => {
  test.prop([fc.array(aclCommand, { maxLength: 25 })])(
    'are found by name and by secret after any sequence of commands',
    (commands) => {
      let state: State = emptyState(stateSchema);
      commands.forEach((command, at) => {
        state = applyCommand(state, encodeCommand(command), at + 1).state;
      });
      const policies = valuesOf(treeOf(state, policyTable));
      const roles = valuesOf(treeOf(state, roleTable));
      for (const { name, id } of policies) {
        expect(policiesOf(state).byName(name)?.id).toBe(id);
      }
      for (const { name, id } of roles) {
        expect(rolesOf(state).byName(name)?.id).toBe(id);
      }
      const tokens = valuesOf(treeOf(state, tokenTable));
      for (const token of tokens) {
        const found = tokensOf(state).bySecret(token.secretId);
        expect(found?.accessorId).toBe(token.accessorId);
        for (const link of [...token.policies, ...token.roles]) expect(link.name).toBe('');
      }
      const expiring = valuesOf(treeOf(state, tokenTable, 'expiry'));
      const times = expiring.map(({ expirationTimeMs }) => expirationTimeMs);
      expect(times).toEqual([...times].sort((left, right) => left - right));
      expect(times.length).toBe(tokens.filter((one) => one.expirationTimeMs > 0).length);
    },
  );
});

import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { aclCommand } from '../../../../test/acl-arbitraries.js';
import { encodeCommand } from '../../../../test/support/commands.js';
import { tableKey } from '../../../store/byte-string.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { authMethodTable, bindingRuleTable, methodKey } from './table.js';

describe('binding rules', () => {
  test.prop([fc.array(aclCommand, { maxLength: 25 })])(
    'are found by their method, which exists, after any sequence of commands',
    (commands) => {
      let state: State = emptyState(stateSchema);
      commands.forEach((command, at) => {
        state = applyCommand(state, encodeCommand(command), at + 1).state;
      });
      const byMethod = treeOf(state, bindingRuleTable, 'method');
      for (const { value } of treeOf(state, bindingRuleTable).entries()) {
        const { authMethod, id } = value;
        expect(treeOf(state, authMethodTable).get(tableKey(authMethod))).toBeDefined();
        expect(byMethod.get(methodKey(authMethod, id))).toBe(value);
      }
      expect(byMethod.size).toBe(treeOf(state, bindingRuleTable).size);
    },
  );
});

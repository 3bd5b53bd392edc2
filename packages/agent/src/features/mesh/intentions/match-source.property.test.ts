import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { type Command, encodeCommand } from '../../../../test/support/commands.js';
import { allOf } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import { StateHolder } from '../../../store/state-holder.js';
import { stateSchema } from '../../state-machine.js';
import { configTable } from '../config-entries/table.js';
import { intentionMatch } from './endpoints.js';
import { actingIntentionsOf, concerns, INTENTIONS_KIND, type Intention, inOrder } from './model.js';

const name = fc.constantFrom('web', 'Web', 'web-1', 'db', 'köln', '*');
const source = fc.record(
  { Name: name, Action: fc.constantFrom('allow', 'deny'), Peer: fc.constantFrom('', 'other') },
  { requiredKeys: ['Name', 'Action'] },
);
const content = fc.record(
  { Sources: fc.array(source, { maxLength: 4 }), JWT: fc.constant({ Providers: ['one'] }) },
  { requiredKeys: ['Sources'] },
);
const command = fc.tuple(name, content).map(
  ([destination, fields]): Command => ({
    type: 'config-set',
    entry: { kind: INTENTIONS_KIND, name: destination, content: fields },
    isConditional: false,
    expectedIndex: 0,
  }),
);

function searchAll(state: State, names: readonly string[]): readonly Intention[] {
  const entries = [...treeOf(state, configTable).entries()];
  const all = entries.flatMap(({ value }) => actingIntentionsOf(value));
  return inOrder(all.filter((one) => names.some((given) => concerns(one, 'source', given))));
}

test.prop([fc.array(command, { maxLength: 8 }), fc.array(name, { minLength: 1, maxLength: 3 })])(
  'a match by source equals a search through all intentions, and its watch sees each change',
  (commands, names) => {
    const holder = new StateHolder(stateSchema);
    for (const [at, one] of commands.entries()) {
      const watch = holder.createWatchSet();
      const request = { by: 'source', names };
      const before = allOf(intentionMatch.read(holder.state, request, watch).value);
      expect(before).toEqual(searchAll(holder.state, names));
      let hasFired = false;
      watch.onFire(() => {
        hasFired = true;
      });
      expect(holder.apply(encodeCommand(one), at + 1).type).not.toBe('failure');
      if (!hasFired) expect(searchAll(holder.state, names)).toEqual(before);
    }
  },
);

import { silentLogger } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { OutcomeHash } from '../src/core/outcome-hash.js';
import { Codec } from '../src/node/codec.js';
import { hostOf } from '../src/node/host.js';
import { openMachine } from '../src/node/state/machine-storage.js';
import { ReplicatedState } from '../src/node/state/replicated-state.js';
import { encodeCommand, encodeEntry, encodeLine, SEND_AGAIN } from '../src/wire/command-codec.js';
import { encodePlain } from '../src/wire/json.js';
import { listMachine } from './simulated-cluster.js';

function entryOf(index, term) {
  const line = encodeLine(
    index,
    undefined,
    encodeCommand(undefined, encodePlain({ add: 'a' }), false),
  );
  const head = { group: '', sender: 'run', floor: index };
  return { index, term, data: Buffer.from(encodeEntry(head, line, 0)) };
}

// A replay gives hundreds of small commands at once, and their large answers would fill the heap.
test.each([
  [undefined, [SEND_AGAIN, SEND_AGAIN]],
  [2, [SEND_AGAIN, '[1]']],
])('only the leader of its term keeps the answer of an entry: leading %s', async (term, kept) => {
  const machine = listMachine();
  const host = hostOf({ logger: silentLogger }, () => 0);
  const hooks = { leadingTerm: () => term, hasCaughtUp: () => true, isSkipped: () => false };
  const [parts, hash] = [{ host, hooks, codec: new Codec(host) }, new OutcomeHash()];
  const { stateMachine } = new ReplicatedState(
    await openMachine(machine, hash, parts),
    hash,
    parts,
  );
  expect(await stateMachine.apply([entryOf(1, 1), entryOf(2, 2)])).toEqual(kept);
  expect(machine.items).toEqual(['a', 'a']);
});

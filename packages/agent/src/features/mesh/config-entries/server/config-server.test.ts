import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import type { CommandResult } from '../../../../store/command-failure.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { deleteEntry, setEntry } from '../commands.js';
import { configTable, entryKey, type JsonObject } from '../table.js';
import { FirstEntries } from './config-server.js';

const KIND = 'service-intentions';
const configured = { kind: KIND, name: '*', sources: [{ name: '*', action: 'deny' }] };

let holder: StateHolder;
let index: number;
let isRefusing: boolean;
let clock: VirtualClock;

beforeEach(() => {
  holder = new StateHolder(stateSchema);
  index = 0;
  isRefusing = false;
  clock = new VirtualClock();
});

async function propose(command: Uint8Array): Promise<CommandResult> {
  if (isRefusing) throw new Error('a server reads less');
  index += 1;
  return holder.apply(command, index);
}

function entriesIn(datacenter: string, primaryDatacenter?: string): FirstEntries {
  return new FirstEntries({
    config: {
      datacenter,
      configEntries: { bootstrap: [configured] },
      settings: { primaryDatacenter },
    },
    consensus: { propose },
    holder,
    writeGlobally: () => Promise.reject(new Error('there is no federation')),
    clock,
    rng: seededRng(1),
    logger: silentLogger,
  });
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const found = (): JsonObject | undefined =>
  treeOf(holder.state, configTable).get(entryKey(KIND, '*'))?.content;

test('a new leader writes the missing entries, and no others', async () => {
  const entries = entriesIn('dc1');
  entries.begin();
  await settled();
  expect(found()).toEqual({ Sources: [{ Name: '*', Action: 'deny' }] });

  const content = { Sources: [{ Name: '*', Action: 'allow' }] };
  const always = { isConditional: false, expectedIndex: 0 };
  await propose(entryOf(setEntry, { entry: { kind: KIND, name: '*', content }, ...always }));
  entries.end();
  entries.begin();
  await settled();
  expect(found()).toEqual(content);

  await propose(entryOf(deleteEntry, { kind: KIND, name: '*', ...always }));
  clock.advanceBy(600_000);
  await settled();
  expect(found()).toBeUndefined();
  entries.stop();
});

test('an entry that was refused is written again later', async () => {
  const entries = entriesIn('dc1');
  isRefusing = true;
  entries.begin();
  await settled();
  expect(found()).toBeUndefined();
  isRefusing = false;
  clock.advanceBy(1000);
  await settled();
  expect(found()).toBeDefined();
  entries.stop();
});

test('a datacenter whose primary is another one writes no entries', async () => {
  const entries = entriesIn('dc2', 'dc1');
  entries.begin();
  await settled();
  expect(found()).toBeUndefined();
  entries.stop();
});

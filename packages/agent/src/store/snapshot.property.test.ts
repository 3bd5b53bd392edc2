import { fc, test } from '@fast-check/vitest';
import { describe, expect, it } from 'vitest';
import { anyCommand } from '../../test/command-arbitraries.js';
import type { Command } from '../../test/support/commands.js';
import { encodeCommand } from '../../test/support/commands.js';
import { applyCommand, stateSchema } from '../features/state-machine.js';
import { encodeSnapshot, hashState } from './snapshot.js';
import { SnapshotReader } from './snapshot-reader.js';
import { emptyState, type State } from './state.js';

function stateAfter(commands: readonly Command[], first = 1): State {
  return commands.reduce(
    (state, command, at) => applyCommand(state, encodeCommand(command), at + first).state,
    emptyState(stateSchema),
  );
}

function contents(state: State): unknown {
  const trees = Object.entries(state.trees).map(([name, tree]) => [name, [...tree.entries()]]);
  return { trees, tableIndexes: state.tableIndexes };
}

function bytesOf(state: State): Uint8Array {
  return Buffer.concat([...encodeSnapshot(stateSchema, state)]);
}

function read(chunks: Iterable<Uint8Array>): ReturnType<SnapshotReader['finish']> {
  const reader = new SnapshotReader(stateSchema);
  for (const chunk of chunks) reader.push(chunk);
  return reader.finish();
}

function isState(outcome: ReturnType<typeof read>): outcome is State {
  return 'trees' in outcome;
}

const history = fc.array(anyCommand, { maxLength: 30 });

describe('a snapshot', () => {
  test.prop([history, fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: 50 })])(
    'restores the state from which it was made, however it is cut into chunks',
    (commands, chunkBytes, cut) => {
      const state = stateAfter(commands);
      const bytes = Buffer.concat([...encodeSnapshot(stateSchema, state, { chunkBytes })]);
      const chunks: Uint8Array[] = [];
      for (let at = 0; at < bytes.length; at += cut) chunks.push(bytes.subarray(at, at + cut));
      const restored = read(chunks);
      if (!isState(restored)) throw new Error(restored.message);
      expect(contents(restored)).toEqual(contents(state));
      expect(hashState(stateSchema, restored)).toBe(hashState(stateSchema, state));
      expect(bytesOf(restored)).toEqual(Buffer.from(bytesOf(state)));
    },
  );

  test.prop([history, fc.nat(), fc.nat(255)])(
    'that is only checked keeps no rows, and is refused exactly when a restore refuses it',
    (commands, at, flip) => {
      const bytes = bytesOf(stateAfter(commands));
      const damaged = bytes.map((byte, place) =>
        place === at % bytes.length ? byte ^ flip : byte,
      );
      for (const given of [bytes, damaged]) {
        const checker = new SnapshotReader(stateSchema, { isOnlyChecking: true });
        checker.push(given);
        const restored = read([given]);
        expect(checker.finish()).toEqual(isState(restored) ? { ...restored, trees: {} } : restored);
      }
    },
  );

  test.prop([history, history])(
    'gives the same state after further commands as a server that applied all commands',
    (before, after) => {
      const seen = stateAfter(before);
      const restored = read(encodeSnapshot(stateSchema, seen));
      if (!isState(restored)) throw new Error(restored.message);
      const goOn = (state: State): State =>
        after.reduce(
          (held, command, at) => applyCommand(held, encodeCommand(command), at + 100).state,
          state,
        );
      expect(hashState(stateSchema, goOn(restored))).toBe(hashState(stateSchema, goOn(seen)));
    },
  );

  test.prop([history, history])(
    'shows the state of one moment, although later commands are applied meanwhile',
    (before, after) => {
      const state = stateAfter(before);
      const whole = bytesOf(state);
      const chunks: Uint8Array[] = [];
      const pending = encodeSnapshot(stateSchema, state, { chunkBytes: 1 });
      let held = state;
      for (const [at, command] of after.entries()) {
        const next = pending.next();
        if (!next.done) chunks.push(next.value);
        held = applyCommand(held, encodeCommand(command), at + 100).state;
      }
      for (const chunk of pending) chunks.push(chunk);
      expect(Buffer.concat(chunks)).toEqual(Buffer.from(whole));
    },
  );

  test.prop([history, fc.nat(), fc.integer({ min: 1, max: 255 })])(
    'that was damaged is refused',
    (commands, at, flip) => {
      const bytes = bytesOf(stateAfter(commands));
      const place = at % bytes.length;
      bytes[place] = (bytes[place] ?? 0) ^ flip;
      expect(isState(read([bytes]))).toBe(false);
    },
  );

  test.prop([history, fc.nat()])('that was cut off is refused', (commands, at) => {
    const bytes = bytesOf(stateAfter(commands));
    expect(isState(read([bytes.subarray(0, at % bytes.length)]))).toBe(false);
  });

  test.prop([fc.uint8Array({ maxLength: 100 })])('with random bytes is refused', (bytes) => {
    expect(isState(read([bytes]))).toBe(false);
  });
});

describe('a snapshot reader', () => {
  it('refuses a record that is too large before it reserves memory for it', () => {
    const reader = new SnapshotReader(stateSchema, { recordBytesMax: 1000 });
    const header = new Uint8Array([0xff, 0xff, 0xff, 0x7f]);
    expect(reader.push(header)).toMatchObject({ code: 'RECORD_TOO_LARGE' });
    expect(reader.push(new Uint8Array(1))).toMatchObject({ code: 'RECORD_TOO_LARGE' });
    expect(reader.finish()).toMatchObject({ code: 'RECORD_TOO_LARGE' });
  });

  it('refuses data after the end of the snapshot', () => {
    const bytes = bytesOf(emptyState(stateSchema));
    expect(read([bytes, bytes])).toMatchObject({ code: 'MALFORMED' });
    expect(read([bytes, new Uint8Array(1)])).toMatchObject({ code: 'INCOMPLETE' });
  });
});

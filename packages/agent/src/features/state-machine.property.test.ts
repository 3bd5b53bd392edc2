import { fc, test } from '@fast-check/vitest';
import { describe, expect, it } from 'vitest';
import { anyCommand } from '../../test/command-arbitraries.js';
import { decodeCommand, encodeCommand } from '../../test/support/commands.js';
import { encodeAs } from '../../test/support/first-release.js';
import { UnknownCommandError } from '../store/apply-entry.js';
import { isMalformed } from '../store/codec.js';
import { entryCodec } from '../store/command-set.js';
import { emptyState, treeOf } from '../store/state.js';
import { LOG_FORMAT } from '../version.js';
import { deleteKvCommand, setKvCommand } from './data/kv/commands.js';
import { kvTable } from './data/kv/table.js';
import { applyCommand, stateSchema } from './state-machine.js';

describe('commands of the log', () => {
  test.prop([anyCommand])('are decoded as they were encoded', (command) => {
    const decoded = decodeCommand(encodeCommand(command));
    expect(decoded).toMatchObject(command);
    // The first round trip fills in missing fields. A second round trip must change nothing.
    if (!isMalformed(decoded) && decoded.type !== 'unknown') {
      expect(decodeCommand(encodeCommand(decoded))).toEqual(decoded);
    }
  });

  test.prop([anyCommand, fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { maxLength: 4 })])(
    'never throw when they are damaged, unless they then look like commands of a later release',
    (command, damages) => {
      const bytes = new Uint8Array(encodeCommand(command));
      for (const [at, value] of damages) bytes[at % bytes.length] = value;
      const decoded = decodeCommand(bytes);
      if (!isMalformed(decoded) && decoded.type === 'unknown') return;
      const { state, result } = applyCommand(emptyState(stateSchema), bytes, 7);
      if (isMalformed(decoded)) expect(result).toMatchObject({ code: 'MALFORMED' });
      expect(state).toBeDefined();
    },
  );

  it('do not share memory with the bytes that they were read from', () => {
    const bytes = encodeCommand({
      type: 'kv-set',
      key: 'k',
      value: new Uint8Array([1, 2, 3]),
      flags: 0n,
    });
    const { state } = applyCommand(emptyState(stateSchema), bytes, 1);
    bytes.fill(0);
    expect(treeOf(state, kvTable).get('k')?.value).toEqual(new Uint8Array([1, 2, 3]));
  });

  it('with an unknown status are refused', () => {
    const bytes = encodeAs('Command', {
      version: 1,
      register: { node: { node: 'a', address: 'b' }, checks: [{ checkId: 'c', status: 'bad' }] },
    });
    const { result } = applyCommand(emptyState(stateSchema), bytes, 1);
    expect(result).toEqual({
      type: 'failure',
      code: 'MALFORMED',
      message: "Invalid check status: 'bad'",
    });
  });

  it('are accepted only by the endpoint that they belong to', () => {
    const codec = entryCodec(setKvCommand, deleteKvCommand);
    const own = encodeCommand({ type: 'kv-delete', key: 'k' });
    const foreign = encodeCommand({ type: 'area-delete', id: 'a' });
    expect(codec.decode(own)).toEqual({ type: 'kv-delete', key: 'k' });
    expect(codec.decode(foreign)).toMatchObject({ type: 'malformed' });
  });
});

describe('a command of a later release', () => {
  it.each([
    ['a newer format', { version: LOG_FORMAT + 1, kv: { operation: 1 } }],
    ['an unknown body', { version: 1 }],
    ['an unknown operation', { version: 1, kv: { operation: 99 } }],
  ])('stops the server if it must not be left out: %s', (_case, message) => {
    const bytes = encodeAs('Command', message);
    expect(() => applyCommand(emptyState(stateSchema), bytes, 9)).toThrow(UnknownCommandError);
  });

  it('is skipped if it says that this does no harm', () => {
    const state = emptyState(stateSchema);
    const bytes = encodeAs('Command', { version: 2, isIgnorable: true });
    const applied = applyCommand(state, bytes, 9);
    expect(applied).toEqual({ state, result: { type: 'ignored' }, touched: [] });
  });
});

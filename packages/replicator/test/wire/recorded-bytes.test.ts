import { readFileSync, writeFileSync } from 'node:fs';
import type { Codec } from '@konsul/rpc/protobuf';
import { describe, expect, it } from 'vitest';
import { commandCodec } from '../../src/wire/command-codec.js';
import { messageCodec } from '../../src/wire/message-codec.js';
import { roleCodec } from '../../src/wire/role-codec.js';
import { actions, messages, states } from './samples.js';

// Every release must be able to read these recorded bytes. RECORD=1 records new samples. If the
// bytes of a recorded sample change, the wire format is broken.
const file = new URL('../fixtures/recorded-bytes.json', import.meta.url);
const recorded = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>;

interface Sample {
  readonly name: string;
  readonly codec: Codec<unknown>;
  readonly value: unknown;
}

const samplesOf = <T>(codec: Codec<T>, values: Readonly<Record<string, T>>): Sample[] =>
  Object.entries(values).map(([name, value]) => ({
    name,
    codec: codec as unknown as Codec<unknown>,
    value,
  }));

const commands = Object.fromEntries(
  Object.entries(actions).map(([name, action]) => [
    `command-${name}`,
    { action, random: '00000000000000aa', pool: ['dc1', 'dc2'] },
  ]),
);

const samples: readonly Sample[] = [
  ...samplesOf(messageCodec, messages),
  ...samplesOf(commandCodec, commands),
  ...samplesOf(roleCodec, states),
];

if (process.env['RECORD'] !== undefined) {
  for (const { name, codec, value } of samples) {
    recorded[name] ??= Buffer.from(codec.encode(value)).toString('base64');
  }
  writeFileSync(file, `${JSON.stringify(recorded, null, 2)}\n`);
}

describe('recorded bytes', () => {
  it.each(samples)(
    '$name is decoded from them, and encoded in the same way',
    ({ name, codec, value }) => {
      const bytes = new Uint8Array(Buffer.from(recorded[name] ?? '', 'base64'));
      expect(codec.decode(bytes)).toEqual(value);
      expect(Buffer.from(codec.encode(value)).toString('base64')).toBe(recorded[name]);
    },
  );

  it('have a sample each', () => {
    expect(Object.keys(recorded).sort()).toEqual(samples.map(({ name }) => name).sort());
  });
});

import { describe, expect, it } from 'vitest';
import { serverMember } from '../../test/support/pool-members.js';
import { type Command, defineCommand } from '../store/command.js';
import { entryOf } from '../store/command-set.js';
import { flag, messageCodec } from '../store/message.js';
import {
  admissionBlocker,
  entryBlocker,
  learnFormats,
  logFormatBlocker,
  type ServerFormats,
} from './format-gate.js';

interface Lamp {
  readonly isOn: boolean;
  readonly isGreen: boolean;
}

/** A command whose field `isGreen` is newer than the format that every peer reads. */
const lamp: Command<'lamp', Lamp> = defineCommand({
  type: 'lamp',
  number: 99,
  body: messageCodec({ isOn: flag(1), isGreen: flag(2) }),
  format: ({ isGreen }) => (isGreen ? 11 : 1),
  reduce: () => undefined,
});

const old = entryOf(lamp, { isOn: true, isGreen: false });
const recent = entryOf(lamp, { isOn: true, isGreen: true });
const group = {
  voters: ['a', 'b', 'c'].map((name) => ({ id: `id-${name}`, address: `${name}:8300` })),
  votersOutgoing: [],
  learners: [],
};
const blocker = (
  entry: Uint8Array,
  formats: ServerFormats,
  writtenFormat = 1,
): string | undefined => entryBlocker(entry, { writtenFormat, servers: group, formats });
const member = (name: string, logFormat: number): ReturnType<typeof serverMember> =>
  serverMember(name, { logFormat });

describe('a log entry that older servers would misread', () => {
  it('is refused while a server of the group cannot read its format, and the refusal names that server', () => {
    const formats = learnFormats(new Map(), [member('a', 11), member('b', 11), member('c', 10)]);
    expect(blocker(old, formats)).toBeUndefined();
    expect(blocker(recent, formats)).toMatch(/format 11; .*: c \(10\)$/);
    const upgraded = learnFormats(formats, [member('c', 11)]);
    expect(blocker(recent, upgraded)).toBeUndefined();
  });

  it('is not delayed by a member that falsely claims to be one of the servers', () => {
    const formats = learnFormats(new Map(), [member('a', 11), member('b', 11), member('c', 11)]);
    const impostor = { ...member('b', 9), name: 'evil' };
    const isCredible = ({ name }: { name: string }): boolean => name !== 'evil';
    const after = learnFormats(formats, [impostor, member('b', 11)], isCredible);
    expect(blocker(recent, after)).toBeUndefined();
    const alone = learnFormats(formats, [impostor], isCredible);
    expect(blocker(recent, alone)).toBeUndefined();
    const away = { ...member('b', 11), status: 'failed' } as const;
    const gone = learnFormats(formats, [away, { ...impostor, status: 'left' }], isCredible);
    expect(blocker(recent, gone)).toBeUndefined();
  });

  it('waits for an offline server, by the format that it last announced, or until it announces one', () => {
    const formats = learnFormats(new Map(), [member('a', 11), member('b', 11)]);
    expect(blocker(recent, formats)).toMatch(/not heard from yet: c:8300$/);
    const heard = learnFormats(learnFormats(formats, [member('c', 10)]), []);
    expect(blocker(recent, heard)).toMatch(/: c \(10\)$/);
  });

  it('is accepted without further checks if the log already has entries of its format', () => {
    const formats = learnFormats(new Map(), [member('a', 11), member('b', 11)]);
    expect(blocker(recent, formats, 10)).toMatch(/not heard from yet: c:8300$/);
    expect(blocker(recent, formats, 11)).toBeUndefined();
  });

  it('depends on the format of the living server, not on that of its former name', () => {
    const renamed = serverMember('new', { id: 'id-c', logFormat: 11 });
    const former = { ...member('c', 10), status: 'left' as const };
    const formats = learnFormats(new Map(), [member('a', 11), member('b', 11), renamed, former]);
    expect(blocker(recent, formats)).toBeUndefined();
  });

  it('of a format that every peer reads waits for no server', () => {
    const readers = { writtenFormat: 1, servers: group, formats: new Map() };
    expect(logFormatBlocker(10, readers)).toBeUndefined();
    expect(logFormatBlocker(11, readers)).toMatch(/not heard from yet/);
  });

  it('does not depend on servers outside the group', () => {
    const members = [member('a', 11), member('b', 11), member('c', 11), member('d', 9)];
    expect(blocker(recent, learnFormats(new Map(), members))).toBeUndefined();
  });
});

it('a server that cannot read the entries already written is not admitted', () => {
  expect(admissionBlocker({ name: 'a', format: 2 }, 2)).toBeUndefined();
  expect(admissionBlocker({ name: 'a', format: 1 }, 2)).toMatch(/server a reads log format 1/);
});

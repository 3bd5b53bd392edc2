import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { BackupDecoder, encodeBackup, UnreadableBackup } from './backup-format.js';

const HEAD = { cluster: 'a', takenAtMs: 1, machine: 'disk', index: 7, fencingToken: 3 } as const;

async function* snapshot() {
  yield Buffer.from('one ');
  yield Buffer.from('two');
}

const sectionOf = (name, data = snapshot()) => ({ name, machine: 'disk', index: 7, term: 3, data });

const chunks = [];
for await (const chunk of encodeBackup({ cluster: 'a', takenAtMs: 1 }, [sectionOf('state')]))
  chunks.push(chunk);
const whole = Buffer.concat(chunks);

function decode(...parts) {
  const decoder = new BackupDecoder();
  const data = Buffer.concat(parts.flatMap((part) => decoder.push(part))).toString();
  return { data, ...decoder.end() };
}

test('a backup is read wherever its bytes are split', () => {
  const due = { data: 'one two', bytes: whole.length, ...HEAD };
  for (let at = 0; at <= whole.length; at += 1)
    expect(decode(whole.subarray(0, at), whole.subarray(at))).toMatchObject(due);
});

test('every cut and every changed byte is noticed', () => {
  for (let at = 1; at < whole.length; at += 1) {
    expect(() => decode(whole.subarray(0, at))).toThrow(`it is cut off after ${at} bytes`);
    const changed = Buffer.from(whole);
    changed[at] ^= 1;
    expect(() => decode(changed)).toThrow(UnreadableBackup);
  }
});

test.each([
  ['it is empty', Buffer.alloc(0)],
  ['compressed with gzip', gzipSync(whole)],
  ['not a backup', Buffer.from('SQLite format 3\0')],
  ['a newer release', Buffer.from('konsul-cluster backup 12\n')],
  ['more bytes follow its end', Buffer.concat([whole, whole])],
])('the refusal names the cause: %s', (cause, bytes) => {
  expect(() => decode(bytes)).toThrow(cause);
});

import {
  chmod,
  chown,
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { replacePrivateFile } from './private-file.js';

let directory = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-private-'));
});

afterEach(async () => {
  await chmod(directory, 0o700);
  await rm(directory, { recursive: true, force: true });
});

test('a file is replaced with permissions for its owner only, and no other file is left', async () => {
  const path = join(directory, 'keys');
  await writeFile(path, 'a longer old text', { mode: 0o644 });
  await replacePrivateFile(path, 'new');
  expect(await readFile(path, 'utf8')).toBe('new');
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect(await readdir(directory)).toEqual(['keys']);
});

test('the target of a link is replaced or created, and the link stays', async () => {
  const path = join(directory, 'keys');
  await symlink(path, join(directory, 'link'));
  for (const text of ['first', 'second']) {
    await replacePrivateFile(join(directory, 'link'), text);
    expect(await readFile(path, 'utf8')).toBe(text);
  }
  expect((await lstat(join(directory, 'link'))).isSymbolicLink()).toBe(true);
  expect(await readdir(directory)).toEqual(['keys', 'link']);
});

test('a link that another user has created is not followed', async () => {
  const path = join(directory, 'keys');
  await writeFile(join(directory, 'precious'), 'kept');
  await symlink(join(directory, 'precious'), `${path}.${process.pid}.new`);
  await replacePrivateFile(path, 'new');
  expect(await readFile(join(directory, 'precious'), 'utf8')).toBe('kept');
  expect(await readdir(directory)).toEqual(['keys', 'precious']);
});

test('if a file cannot be replaced, it stays unchanged and no other file is left', async () => {
  const path = join(directory, 'keys');
  await mkdir(path);
  await expect(replacePrivateFile(path, 'new')).rejects.toThrow('EISDIR');
  await expect(replacePrivateFile(join(path, 'no', 'keys'), 'new')).rejects.toThrow('ENOENT');
  expect(await readdir(directory)).toEqual(['keys']);
});

/** Runs the function without the rights of the superuser. */
async function asOtherUser(act: () => Promise<void>): Promise<void> {
  const isSuperuser = process.geteuid?.() === 0;
  if (isSuperuser) process.seteuid?.(65_534);
  try {
    await act();
  } finally {
    if (isSuperuser) process.seteuid?.(0);
  }
}

/** A file with this mode in a directory that is not writable. */
async function fixedFile(mode: number): Promise<string> {
  const path = join(directory, 'keys');
  await writeFile(path, 'a longer old text');
  await chmod(path, mode);
  await chmod(directory, 0o555);
  return path;
}

test.runIf(process.platform !== 'win32')(
  'a file in a read-only directory is overwritten in place',
  async () => {
    const path = await fixedFile(0o660);
    await asOtherUser(() => replacePrivateFile(path, 'new'));
    expect(await readFile(path, 'utf8')).toBe('new');
    expect(await readdir(directory)).toEqual(['keys']);
  },
);

test.runIf(process.geteuid?.() === 0)(
  "nothing is written to another user's file that everybody can read",
  async () => {
    const path = await fixedFile(0o666);
    await asOtherUser(() =>
      expect(replacePrivateFile(path, 'new')).rejects.toMatchObject({ code: 'EPERM' }),
    );
    expect(await readFile(path, 'utf8')).toBe('a longer old text');
  },
);

test.runIf(process.geteuid?.() === 0)('a file keeps its owner', async () => {
  const path = join(directory, 'keys');
  await writeFile(path, 'old');
  await chown(path, 65_534, 65_534);
  await replacePrivateFile(path, 'new');
  expect(await stat(path)).toMatchObject({ uid: 65_534, gid: 65_534 });
});

import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { readNamedFile } from './read-named-file.js';

test('a folder in place of a file is named in the error', async () => {
  const path = tmpdir();
  await expect(readNamedFile(path)).rejects.toMatchObject({
    path,
    message: `EISDIR: illegal operation on a directory, read '${path}'`,
  });
});

import { expect, test } from 'vitest';
import { outdatedOf } from './file-tags.js';

const server = { role: 'consul', dc: 'dc1', port: '8300' };

test.each<[Record<string, string>, string | undefined]>([
  [server, undefined],
  [{ role: 'node' }, 'outdated'],
  [{ role: 'node', reads_files: '1' }, undefined],
])('a living member with the tags %j counts as %s', (tags, expected) => {
  const endpoint = { host: '127.0.0.1', port: 8301 };
  expect(outdatedOf({ name: 'a', endpoint, status: 'alive', tags })).toBe(expected);
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { networkTables } from './machine-addresses.js';

test('a huge routing table is left out, and the other tables are read whole', () => {
  const directory = mkdtempSync(join(tmpdir(), 'konsul-tables-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const ipv6 = 'a line\n'.repeat(20_000);
  writeFileSync(join(directory, 'if_inet6'), ipv6);
  writeFileSync(join(directory, 'fib_trie'), 'small');
  expect(networkTables(directory)).toEqual({ trie: 'small', routes: '', ipv6 });

  writeFileSync(join(directory, 'fib_trie'), Buffer.alloc(2 * 1024 * 1024, 'x'));
  writeFileSync(join(directory, 'route'), 'of no use without the trie');
  const { trie, routes } = networkTables(directory);
  expect([trie.length, routes]).toEqual([0, '']);
});

import { expect, test } from 'vitest';
import type { Command, CommandTree } from './command.js';
import { commandHelp, examplesOf, groupedHelp } from './help.js';

const put: Command<never> = {
  usage: 'KEY',
  help: 'Sets a key.',
  flags: [
    { name: 'token', kind: 'value', help: 'A token.', section: 'Connection' },
    { name: 'force', kind: 'boolean', help: 'Do it.' },
  ],
  run: async () => 0,
};
const tree: CommandTree<never> = {
  go: { synopsis: 'Goes', load: async () => put },
  kv: { synopsis: 'Keys', children: { put: { synopsis: 'Sets', load: async () => put } } },
};

test('groups keep their order, share one column, and may name subcommands', () => {
  const groups = [
    { title: 'Data', commands: ['kv put', 'kv'] },
    { title: 'Others', commands: ['go'] },
  ];
  expect(groupedHelp('box', tree, groups)).toContain(
    '\n\nData:\n    kv put  Sets\n    kv      Keys\n\nOthers:\n    go      Goes\n\n',
  );
});

test('a command shows its examples, its own flags, and then the shared ones', () => {
  expect(commandHelp('box kv put', put, ['box go', 'box kv put a']).split('\n\n')).toEqual([
    'Usage: box kv put KEY',
    '  Sets a key.',
    'Examples:\n  box kv put a',
    'Options:\n  -force  Do it.',
    'Connection:\n  -token=<value>  A token.\n',
  ]);
});

test('an example belongs to a command only by whole words', () => {
  expect(examplesOf('box go', ['box go', 'box gone', 'box go far'])).toEqual([
    'box go',
    'box go far',
  ]);
});

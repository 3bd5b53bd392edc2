import { expect, test } from 'vitest';
import { commandTree } from '../../command-tree.js';
import { candidatesOf } from './candidates.js';

async function completionsOf(line: string): Promise<readonly string[]> {
  return (await candidatesOf(commandTree, line.split(' '))).map(([word]) => word);
}

test.each([
  ['mem', ['members']],
  ['operator area j', ['join']],
  ['help kv ge', ['get']],
  ['completion ', ['bash', 'fish', 'zsh']],
  ['kv get -rec', ['-recurse']],
  ['kv get app/x --datac', ['--datacenter=']],
  ['lock -name job locks/a -time', ['-timeout=']],
])('"%s" is completed', async (line, expected) => {
  expect(await completionsOf(line)).toEqual(expected);
});

test.each([
  ['an argument', 'kv get '],
  ['the value of a flag', 'kv get -token -'],
  ['a flag of another program', 'lock locks/a backup.sh -'],
  ['a word behind --', 'kv put -- -'],
  ['a hidden flag', 'completion bash -w'],
  ['an unknown command', 'constructor '],
])('%s is left to the shell', async (_name, line) => {
  expect(await completionsOf(line)).toEqual([]);
});

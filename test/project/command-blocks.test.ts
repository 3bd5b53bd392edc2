import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { readText } from '../support/checkout.js';
import {
  allCommandBlocks,
  allDocuments,
  commandBlocksOf,
  inlineCommandsOf,
  jobReferences,
  zshProblems,
} from '../support/command-blocks.js';

const blocks = allCommandBlocks();
const documents = [...new Set(blocks.map(({ document }) => document))];

test.each(documents)('commands in %s have the same effect in bash and in zsh', (document) => {
  const problems = blocks
    .filter((block) => block.document === document)
    .flatMap(({ line, text }) => zshProblems(text).map((problem) => `line ${line}: ${problem}`));
  expect(problems).toEqual([]);
});

test('commands in sentences have the same effect in both, and no command depends on job numbers', () => {
  const problems = allDocuments().flatMap((path) => {
    const text = readText(path);
    const found = [...jobReferences(text), ...inlineCommandsOf(text).flatMap(zshProblems)];
    return found.map((problem) => `${path}: ${problem}`);
  });
  expect(problems).toEqual([]);
});

test('no command lets npx download a package with the name of one of our programs', () => {
  const commands = [
    ...blocks.map(({ text }) => text),
    ...allDocuments().flatMap((path) => inlineCommandsOf(readText(path))),
  ];
  const bare = commands.flatMap(
    (text) => text.match(/npx (?!--no-install)(-\S+ )*konsul\S* .*/g) ?? [],
  );
  expect(bare).toEqual([]);
});

test('commands and references to jobs are found in a sentence', () => {
  const text = '`kill -9 %1` ends `one`, as does `kill $one`. `kill $(jobs -p)` ends all.';
  expect(jobReferences(text)).toEqual(['kill -9 %1', '$(jobs -p)']);
  expect(inlineCommandsOf(text)).toEqual(['kill -9 %1', 'kill $one', 'kill $(jobs -p)']);
});

// The shells to test with, if installed. macOS comes with zsh; on Debian, `test/interop/run-debian.sh`
// installs it.
const shells = ['bash', 'zsh'].filter((shell) => spawnSync(shell, ['-c', ':']).status === 0);

test('every block can be parsed by the shells of this machine', () => {
  const refused = shells.flatMap((shell) =>
    blocks.flatMap(({ document, line, text }) => {
      const { status, stderr } = spawnSync(shell, ['-n'], { input: text, encoding: 'utf8' });
      return status === 0 ? [] : [`${shell}: ${document}:${line}: ${stderr}`];
    }),
  );
  expect(refused).toEqual([]);
});

test.each([
  ['npm install   # builds as well', 'remark'],
  ["# don't\nnpm install", 'remark'],
  ['curl http://127.0.0.1:8500/v1/kv/greeting?raw', 'unquoted ?'],
  ['ls *.tgz', 'unquoted *'],
  ['echo a[1]', 'unquoted ['],
  ['echo "wow!now"', 'unquoted !'],
  ['echo =ls', 'word that begins with ='],
  ["echo 'a", "open '"],
])('%s is found', (text, problem) => {
  expect(zshProblems(text)).toEqual([expect.stringContaining(problem)]);
});

test.each([
  "curl 'http://127.0.0.1:8500/v1/kv/greeting?raw'",
  'curl -d "a*?#b" http://127.0.0.1/#part',
  "cat > a.txt <<'END'\nwhat? # don't\nEND\nls",
  '[ -f a ] && echo $? $# \\* $!',
  'konsul agent -tag=role=web',
  `echo $${'{a#b}'}`,
])('%s is left alone', (text) => {
  expect(zshProblems(text)).toEqual([]);
});

test('blocks are found at any depth, without their indentation', () => {
  const text = '- a\n\n  ```sh\n  ls\n    -l\n  ```\n\n```\nnot this\n```\n';
  expect(commandBlocksOf('a.md', text)).toEqual([
    { document: 'a.md', line: 4, text: 'ls\n  -l\n' },
  ]);
});

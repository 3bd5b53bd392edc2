import { expect, test } from 'vitest';
import { hasUserText, userTextOf } from '../../tools/glossary/user-text.mjs';
import { findWords } from '../../tools/glossary/words.mjs';
import { readText } from '../support/checkout.js';

const writtenIn = (path: string, content: string) =>
  userTextOf(path, content).flatMap(({ text }) => findWords(text).map(({ written }) => written));

const MISTAKES = [
  ['catalogue', 'Catalogues hold services.'],
  ['rights', 'The token lacks the rights.'],
  ['rights', 'It needs the right to write.'],
  ['rights', 'The error names the missing right.'],
  ['first token', 'Save the first\ntoken.'],
  ['first token', 'It prints the first management token.'],
  ['first token', 'It creates the first tokens.'],
  ['cure', 'A restart cures it.'],
  ['cure', 'A restart has cured it.'],
  ['authority', "The authority's key is missing."],
  ['authority', 'Trust both authorities.'],
  ['time limit', 'The time limit is over.'],
  ['time limit', 'Raise both time limits.'],
  ['to found', 'This server cannot found a datacenter.'],
  ['to found', 'The group was founded twice.'],
  ['to found', 'The first server founds the group.'],
  ['to found', 'Empty the directory to found a group.'],
  ['level', 'A secondary keeps level with the primary.'],
  ['level', 'Wait until dc2 is level.'],
  ['level', 'It was last level a minute ago.'],
  ['a text', 'The name must be a text'],
  ['a text', 'The key is an empty text.'],
  ['a text', 'Its claim is no text.'],
  ['a text', 'Give a list of texts.'],
];

test.each(MISTAKES)('finds "%s" in "%s"', (word, sentence) => {
  expect(findWords(sentence).map((finding) => finding.word)).toEqual([word]);
});

test('checks each word of the glossary in CONTRIBUTING', () => {
  const section = readText('CONTRIBUTING.md').split('## The glossary')[1]?.split('\n## ')[0] ?? '';
  const listed = [...section.matchAll(/^\| `(.+?)` \|/gm)].map(([, word]) => word);
  expect(listed).toEqual([...new Set(MISTAKES.map(([word]) => word))]);
});

test.each([
  'Raise the log level, at the top level.',
  'No server was found. It found none.',
  'The right value is on the right.',
  'A certificate authority (CA) signs it, and the authority section names it.',
  'Open a text file in a text editor.',
  'The last level of the tree is no text file.',
  'Run `npm run bench -- catalogue`.',
  'Use -authority=ca.pem, tls.authority, rights.json or /v1/catalogue.',
  'A secure and well-founded current value.',
  '  Cure: Start the agent.',
  'All rights reserved.',
  'Clients match error texts.',
])('passes "%s"', (sentence) => {
  expect(findWords(sentence)).toEqual([]);
});

test('reads the messages of a program, and not its names, keys or comments', () => {
  const source = [
    '// The rights of a token.',
    "const rights = { kind: 'catalogue', help: 'Lists the catalogue.' };",
    `fail(\`ü $\{rights.kind} needs a time limit\`);`,
    '// glossary-ignore: older releases match it.',
    "fail('no first token');",
  ].join('\n');
  expect(writtenIn('packages/a/src/b.ts', source)).toEqual(['catalogue', 'time limit']);
});

test('an exception needs a reason', () => {
  const source = "// glossary-ignore\nfail('no first token');";
  expect(writtenIn('packages/a/src/b.ts', source)).toEqual(['first token']);
});

test.each([
  ['docs/a.md', '```js\nlet one;\n```\n<!-- rights -->\n`a long name`\ncure'],
  ['packages/a/src/b.ts', "let one;\nlet two;\n\n\n\nfail('a cure');"],
])('gives the line of a word in %s', (path, content) => {
  const lines = userTextOf(path, content).flatMap(({ text, start }) =>
    findWords(text).map(({ index }) => content.slice(0, start + index).split('\n').length),
  );
  expect(lines).toEqual([6]);
});

test('reads the labels of the web interface', () => {
  const page = 'const page = <p title="Rights" className="cure">The {name} catalogue</p>;';
  expect(writtenIn('packages/agent/ui/src/a.tsx', page)).toEqual(['Rights', 'catalogue']);
});

test('reads the prose of a document and the output that it shows, and not its code', () => {
  const page = '[The cure](rights) is:\n```js\nlet rights;\n```\n```text\nan authority\n```\n';
  expect(writtenIn('docs/a.md', page)).toEqual(['cure', 'authority']);
});

test('reads sources, documents and deployments, and no tests', () => {
  const deployed = ['deploy/helm/values.yaml', 'deploy/helm/NOTES.txt', 'deploy/a.mjs'];
  const read = ['packages/a/src/b.ts', 'examples/a.mjs', 'README.md', ...deployed];
  const others = ['packages/a/src/b.test.ts', 'packages/a/test/b.ts', 'test/fixtures/a.md'];
  expect([...read, ...others].filter(hasUserText)).toEqual(read);
});

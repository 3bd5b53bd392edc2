import { expect, test } from 'vitest';
import { parseConfigText } from './document.js';
import { loadConfig } from './load-config.js';
import { FakeConfigHost } from './testing/fake-config-host.js';

const parse = (text: string): Promise<unknown> =>
  parseConfigText({ source: 'file', text, format: 'hcl' });

test.each(['\r', '\r\n'])('HCL with the line end %j is read like any other', async (end) => {
  const text = '# first {\na = 1 // second\nb = <<EOT\nline\nEOT\n';
  expect(await parse(text.replaceAll('\n', end))).toEqual({ a: 1, b: 'line\n' });
  await expect(parse(`a = 1${end}b = ?`)).rejects.toThrow('line 2, column 5');
});

test.each([
  ['// web\n{ "a": 1 }', 'line 1 column 1'],
  ['/* web */ { "a": 1 }', 'line 1 column 1'],
  ['{\r  "a": 1 # one\r}', 'line 2 column 10'],
])('the error for JSON with a comment names the comment: %j', async (text, place) => {
  await expect(parse(text)).rejects.toThrow(`file: JSON allows no comments (${place})`);
});

test('a file of a directory that is skipped for its ending gets a warning', async () => {
  const names = ['WEB.JSON', 'db.hcl.txt', 'notes.txt', 'old.json.bak', 'read.json'];
  const host = new FakeConfigHost(Object.fromEntries(names.map((name) => [`/k/${name}`, '{}'])));
  const { warnings } = await loadConfig({ isDev: true, paths: ['/k'] }, { host });
  expect(warnings.filter((warning) => warning.includes('skipped'))).toEqual(
    ['WEB.JSON', 'db.hcl.txt'].map(
      (name) =>
        `/k/${name}: is skipped, since its name does not end in .json or .hcl, in lower case`,
    ),
  );
});

// Checks the text that users read against the glossary in CONTRIBUTING.md. Arguments select files
// or folders.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { hasUserText, userTextOf } from './user-text.mjs';
import { findWords } from './words.mjs';

process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
const listing = [
  'ls-files',
  '-z',
  '--cached',
  '--others',
  '--exclude-standard',
  ...process.argv.slice(2),
];
const paths = execFileSync('git', listing, { encoding: 'utf8' }).split('\0');

for (const path of paths.filter(hasUserText).filter(existsSync)) {
  const content = readFileSync(path, 'utf8');
  for (const { text, start } of userTextOf(path, content)) {
    for (const { written, better, index } of findWords(text)) {
      const line = content.slice(0, start + index).split('\n').length;
      console.error(`${path}:${line}: write "${better}" for "${written.replace(/\s+/g, ' ')}"`);
      process.exitCode = 1;
    }
  }
}
if (process.exitCode) console.error('See "The glossary" in CONTRIBUTING.md.');

import { examplesOf, parseArguments } from '@konsul/runtime/command-line/internal';
import { expect, test } from 'vitest';
import { commandTree } from './command-tree.js';
import { examples } from './examples.js';
import { helpGroups } from './help-groups.js';
import { allCommands } from './testing/all-commands.js';
import { FakeHost } from './testing/fake-host.js';

const commands = await allCommands();

function wordsOf(line: string): string[] {
  return (line.match(/(?:[^\s']|'[^']*')+/g) ?? []).map((word) => word.replaceAll("'", ''));
}

test('every command is in one group, and the groups name only commands', async () => {
  const entries = helpGroups.flatMap((group) => group.commands);
  const top = entries.filter((entry) => !entry.includes(' '));
  expect(top.sort()).toEqual(Object.keys(commandTree).sort());
  const { stdout } = await new FakeHost().run('-help');
  for (const entry of entries) expect(stdout).toMatch(new RegExp(`^    ${entry}  +[A-Z]`, 'm'));
  expect(stdout).toContain('\n\nFederation:\n    datacenter ');
});

test.each(examples)('the example "%s" fits the flags of its command', (example) => {
  const [found, ...others] = commands.filter(({ name }) => examplesOf(name, [example]).length > 0);
  if (found === undefined) return expect.unreachable('no such command');
  expect(others).toEqual([]);
  const { flags, dataAt, programAt } = found.command;
  const argv = wordsOf(example.slice(found.name.length));
  const rules = { areFlagsMixed: true, dataAt, programAt };
  expect(parseArguments(argv, flags, expect.unreachable, rules).isHelpAsked).toBe(false);
});

const WITHOUT_AGENT = /^konsul (agent|connect proxy|demo|keygen|secure|tls|validate|version)\b/;

test.each(examples.filter((example) => !WITHOUT_AGENT.test(example)))(
  'the example "%s" has the arguments that its command requires',
  async (example) => {
    const host = new FakeHost();
    const { stderr } = await host.run(...wordsOf(example).slice(1));
    // The files that the examples name do not exist here.
    expect(stderr.replace(/^.*(ENOENT|no such file).*$/s, '')).not.toContain('For help:');
  },
);

test('every top-level command but the two for special setups has an example', () => {
  const without = Object.keys(commandTree).filter(
    (word) => examplesOf(`konsul ${word}`, examples).length === 0,
  );
  expect(without).toEqual(['completion', 'gateway']);
});

test('the help of a command shows its examples, and its own flags before the shared ones', async () => {
  const { stdout } = await new FakeHost().run('kv', 'get', '-help');
  expect(stdout).toContain('Examples:\n  konsul kv get app/greeting\n');
  expect(stdout).not.toContain('konsul kv put');
  expect(stdout).toMatch(/\nOptions:\n.*-recurse.*\nConnection options:\n.*-http-addr/s);
  expect((await new FakeHost().run('service', '-help')).stdout).not.toContain('konsul services');
});

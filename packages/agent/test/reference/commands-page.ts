import { examplesOf, type FlagSpec } from '@konsul/runtime/command-line/internal';
import { clientFlags, serverFlags } from '../../src/cli/client-flags.js';
import { outputFlags } from '../../src/cli/commands/acl/output.js';
import { examples } from '../../src/cli/examples.js';
import { type HelpGroup, helpGroups } from '../../src/cli/help-groups.js';
import { allCommands, type NamedCommand } from '../../src/cli/testing/all-commands.js';
import { agentFlags } from '../../src/config/agent-flags.js';
import { defaultOfKey } from './configuration-page.js';
import { code, table } from './markdown.js';

const INTRODUCTION = `# Commands of the agent

Every command of \`konsul\`, in the groups of \`konsul -help\`. \`npm run docs:reference\` generates these pages from the
program.

Flags begin with one dash or two. A flag's value follows after \`=\` or as the next word. A boolean flag needs no
value, and is off unless its description names another default; \`-flag=false\` turns it off.
\`konsul COMMAND -help\` shows a command's description, examples and flags in the terminal. The exit code is 0 on success.

Every command that lists something takes \`-format=json\`, and then prints only JSON to standard output, also for an empty
list. Most of them print the objects of the [HTTP API](http-bodies.md).

If a command finds nothing under a name, it suggests a similar name on standard error, from those that its token may
see. Keys are suggested only on a terminal.
`;

/** The index of all commands, and the flags that they share. */
export async function commandsPage(): Promise<string> {
  const sections = helpGroups.map(async (group) => {
    const page = `commands/${group.page}.md`;
    const rows = (await commandsOf(group)).map(({ name, synopsis }) => [
      `[${code(name)}](${page}#${name.replaceAll(' ', '-')})`,
      synopsis,
    ]);
    return [`## [${group.title}](${page})`, '', ...table(['command', 'what it does'], rows)];
  });
  return pageOf([
    INTRODUCTION,
    ...(await Promise.all(sections)).flat(),
    '## Connection flags',
    '',
    ...flagTable(clientFlags),
    'Without `-ca-file` and `-ca-path` (or `CONSUL_CACERT` and `CONSUL_CAPATH`), commands trust the CAs',
    'that the machine trusts. Commands follow the proxy variables `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, but never',
    'use a proxy for `localhost` or a loopback address.',
    '',
    '## Datacenter flags',
    '',
    ...flagTable(serverFlags.filter((flag) => !clientFlags.includes(flag))),
    '## Output flags',
    '',
    'The commands below `konsul acl` that show objects take these flags.',
    '',
    ...flagTable(outputFlags),
  ]);
}

/** The commands of a group with their usage, help, examples and flags. */
export async function commandGroupPage(group: HelpGroup): Promise<string> {
  return pageOf([
    `# Commands: ${group.title.toLowerCase()}`,
    '',
    '[The index](../commands.md) lists all commands and the flags that they share.',
    '',
    ...(await commandsOf(group)).flatMap(describe),
  ]);
}

function pageOf(lines: readonly string[]): string {
  return `${lines.join('\n').trimEnd()}\n`;
}

/** The commands of a group. Of two entries such as `acl` and `acl role`, the longer one has them. */
async function commandsOf(group: HelpGroup): Promise<readonly NamedCommand[]> {
  const entries = helpGroups.flatMap(({ commands }) => commands);
  const longestFirst = entries.sort((left, right) => right.length - left.length);
  const entryOf = ({ name }: NamedCommand): string | undefined =>
    longestFirst.find((entry) => `${name} `.startsWith(`konsul ${entry} `));
  const all = await allCommands();
  return group.commands.flatMap((entry) => all.filter((command) => entryOf(command) === entry));
}

function describe({ name, command: { usage, help, flags } }: NamedCommand): readonly string[] {
  const shown = flags.filter(({ isHidden }) => isHidden !== true);
  const own = shown.filter((flag) => !serverFlags.includes(flag) && !outputFlags.includes(flag));
  const keyed = own.filter((flag) => keyOf(flag) !== undefined && name === 'konsul agent');
  const plain = own.filter((flag) => !keyed.includes(flag));
  const calls = examplesOf(name, examples).map(code);
  const example = calls.length === 0 ? '' : ` For example: ${calls.join(', ')}.`;
  return [
    `## ${name}`,
    '',
    `${code(`${name} ${usage}`.trimEnd())}: ${help}${example}${sharedBy(shown)}`,
    '',
    ...(plain.length === 0 ? [] : flagTable(plain)),
    ...(keyed.length === 0 ? [] : keyTable(keyed)),
  ];
}

function sharedBy(flags: readonly FlagSpec[]): string {
  const shared = { connection: clientFlags, datacenter: serverFlags, output: outputFlags };
  const links = Object.entries(shared)
    .filter(([, all]) => all.every((flag) => flags.includes(flag)))
    .map(([kind]) => `[${kind} flags](../commands.md#${kind}-flags)`);
  return links.length === 0 ? '' : ` Takes ${new Intl.ListFormat('en-GB').format(links)}.`;
}

function flagTable(flags: readonly FlagSpec[]): readonly string[] {
  return table(
    ['flag', 'meaning'],
    flags.map((flag) => [nameOf(flag), flag.help]),
  );
}

/** A table of the flags that set a configuration key. Each has the default of its key. */
function keyTable(flags: readonly FlagSpec[]): readonly string[] {
  const rows = flags.map((flag) => {
    const key = keyOf(flag) ?? '';
    return [nameOf(flag), code(key), defaultOfKey(key), flag.help];
  });
  return [
    'These flags set [keys of the configuration](../configuration.md). A flag overrides the value in configuration files, except that a repeatable flag adds to the values in the files:',
    '',
    ...table(['flag', 'key', 'default', 'meaning'], rows),
  ];
}

function keyOf({ name }: FlagSpec): string | undefined {
  return agentFlags.find((flag) => flag.name === name)?.key;
}

function nameOf({ name, kind }: FlagSpec): string {
  if (kind === 'boolean') return code(`-${name}`);
  return `${code(`-${name}=VALUE`)}${kind === 'list' ? ', repeatable' : ''}`;
}

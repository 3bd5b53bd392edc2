import type { CommandNode, CommandTree, FlagSpec } from '@konsul/runtime/command-line';
import { clientFlags, serverFlags } from '../../src/cli/client-flags.js';
import type { CliCommand, CommandContext } from '../../src/cli/command.js';
import { commandTree } from '../../src/cli/command-tree.js';
import { agentFlags } from '../../src/config/agent-flags.js';
import { defaultOfKey } from './configuration-page.js';
import { code, table } from './markdown.js';

const INTRODUCTION = `# Commands of the agent

Every command of \`konsul\`. \`npm run docs:reference\` generates this page from the program.

Flags begin with one dash or two. A flag's value follows after \`=\` or as the next word. A boolean flag needs no
value, and is off unless its description names another default; \`-flag=false\` turns it off.
\`konsul COMMAND -help\` shows a command's description and flags in the terminal. The exit code is 0 on success.
`;

interface NamedCommand {
  readonly name: string;
  readonly synopsis: string;
  readonly command: CliCommand;
}

/** Every command with its usage, help and flags. */
export async function commandsPage(): Promise<string> {
  const commands = await load(commandTree, 'konsul');
  const ofServers = serverFlags.filter((flag) => !clientFlags.includes(flag));
  const overview = commands.map(({ name, synopsis }) => [
    `[${code(name)}](#${name.replaceAll(' ', '-')})`,
    synopsis,
  ]);
  const lines = [
    INTRODUCTION,
    ...table(['command', 'what it does'], overview),
    '## Connection flags',
    '',
    ...flagTable(clientFlags),
    'Without `-ca-file` and `-ca-path` (or `CONSUL_CACERT` and `CONSUL_CAPATH`), commands trust the certificate authorities',
    'that the machine trusts. Commands follow the proxy variables `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, but never',
    'use a proxy for `localhost` or a loopback address.',
    '',
    '## Datacenter flags',
    '',
    ...flagTable(ofServers),
    ...commands.flatMap(describe),
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}

async function load(tree: CommandTree<CommandContext>, above: string): Promise<NamedCommand[]> {
  const entries = Object.entries(tree).sort(([left], [right]) => (left < right ? -1 : 1));
  const found = entries.map(([word, node]) => loadNode(node, `${above} ${word}`));
  return (await Promise.all(found)).flat();
}

async function loadNode(node: CommandNode<CommandContext>, name: string): Promise<NamedCommand[]> {
  if ('children' in node) return load(node.children, name);
  return [{ name, synopsis: node.synopsis, command: await node.load() }];
}

function describe({ name, command: { usage, help, flags } }: NamedCommand): readonly string[] {
  const shown = flags.filter(({ isHidden }) => isHidden !== true);
  const own = shown.filter((flag) => !serverFlags.includes(flag));
  const keyed = own.filter((flag) => keyOf(flag) !== undefined && name === 'konsul agent');
  const plain = own.filter((flag) => !keyed.includes(flag));
  return [
    `## ${name}`,
    '',
    `${code(`${name} ${usage}`.trimEnd())}: ${help}${sharedBy(shown)}`,
    '',
    ...(plain.length === 0 ? [] : flagTable(plain)),
    ...(keyed.length === 0 ? [] : keyTable(keyed)),
  ];
}

function sharedBy(flags: readonly FlagSpec[]): string {
  const connection = '[connection flags](#connection-flags)';
  const datacenter = '[datacenter flags](#datacenter-flags)';
  const hasAll = (shared: readonly FlagSpec[]): boolean =>
    shared.every((flag) => flags.includes(flag));
  if (hasAll(serverFlags)) return ` Takes ${connection} and ${datacenter}.`;
  return hasAll(clientFlags) ? ` Takes ${connection}.` : '';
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
    'These flags set [keys of the configuration](agent-configuration.md). A flag overrides the value in configuration files, except that a repeatable flag adds to the values in the files:',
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

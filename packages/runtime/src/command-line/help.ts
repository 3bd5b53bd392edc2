import type { Command, CommandNode, CommandTree } from './command.js';
import type { FlagSpec } from './flag-spec.js';
import { formatTable } from './format-table.js';

/** A section in the help of a program. */
export interface CommandGroup {
  readonly title: string;
  /** Commands without the program's name, such as `kv` or `acl role`, in the order of the help. */
  readonly commands: readonly string[];
}

/** The examples that call a command, or a command of a group. @param name - such as `konsul kv`. */
export function examplesOf(name: string, examples: readonly string[]): readonly string[] {
  return examples.filter((example) => `${example} `.startsWith(`${name} `));
}

/** The help of one command: usage, description, examples and flags. */
export function commandHelp(
  name: string,
  { usage, help, flags }: Command<never>,
  examples: readonly string[],
): string {
  const sections = [...exampleSection(name, examples), ...flagSections(flags)];
  // A lone table of flags needs no heading.
  const shown =
    sections.length === 1 ? sections.map((text) => text.replace(/^Options:\n/, '')) : sections;
  return joined([`Usage: ${name} ${usage}`, `  ${help}`, ...shown]);
}

/** The help that lists the commands of a tree by the alphabet. */
export function treeHelp(
  name: string,
  tree: CommandTree<never>,
  examples: readonly string[],
): string {
  const all = { title: 'Commands', commands: Object.keys(tree).sort() };
  return joined([
    `Usage: ${name} <command> [options]`,
    ...groupSections(tree, [all]),
    ...exampleSection(name, examples),
  ]);
}

/** The help that lists the commands of a program by topic. */
export function groupedHelp(
  name: string,
  tree: CommandTree<never>,
  groups: readonly CommandGroup[],
): string {
  return joined([
    `Usage: ${name} <command> [options]`,
    ...groupSections(tree, groups),
    `For examples and flags: ${name} <command> -help`,
  ]);
}

function joined(sections: readonly string[]): string {
  return `${sections.join('\n\n')}\n`;
}

function groupSections(tree: CommandTree<never>, groups: readonly CommandGroup[]): string[] {
  const width = Math.max(...groups.flatMap(({ commands }) => commands.map(({ length }) => length)));
  return groups.map(({ title, commands }) => {
    const rows = commands.map((command) => [
      `    ${command.padEnd(width)}`,
      nodeAt(tree, command.split(' '))?.synopsis ?? '',
    ]);
    return `${title}:\n${formatTable(rows)}`;
  });
}

function nodeAt(
  tree: CommandTree<never>,
  [first = '', ...others]: readonly string[],
): CommandNode<never> | undefined {
  const node = tree[first];
  return others.length > 0 && node && 'children' in node ? nodeAt(node.children, others) : node;
}

function exampleSection(name: string, examples: readonly string[]): string[] {
  const lines = examplesOf(name, examples).map((example) => `  ${example}`);
  return lines.length === 0 ? [] : [['Examples:', ...lines].join('\n')];
}

/** The command's own flags, and then those of each section. */
function flagSections(flags: readonly FlagSpec[]): string[] {
  const shown = flags.filter(({ isHidden }) => isHidden !== true);
  const titles = new Set([undefined, ...shown.map(({ section }) => section)]);
  return [...titles].flatMap((title) => {
    const rows = shown
      .filter(({ section }) => section === title)
      .map(({ name, kind, help }) => [`  -${name}${kind === 'boolean' ? '' : '=<value>'}`, help]);
    return rows.length === 0 ? [] : [`${title ?? 'Options'}:\n${formatTable(rows)}`];
  });
}

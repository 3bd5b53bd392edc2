import type { CommandTree } from '@konsul/runtime/command-line';
import type { CliCommand, CommandContext } from '../command.js';
import { commandTree } from '../command-tree.js';

/** A command with its full name, such as `konsul kv put`. */
export interface NamedCommand {
  readonly name: string;
  readonly synopsis: string;
  readonly command: CliCommand;
}

/** Loads every command, in the order of the alphabet. */
export async function allCommands(
  tree: CommandTree<CommandContext> = commandTree,
  above = 'konsul',
): Promise<readonly NamedCommand[]> {
  const entries = Object.entries(tree).sort(([left], [right]) => (left < right ? -1 : 1));
  const found = entries.map(async ([word, node]) => {
    const name = `${above} ${word}`;
    if ('children' in node) return allCommands(node.children, name);
    return [{ name, synopsis: node.synopsis, command: await node.load() }];
  });
  return (await Promise.all(found)).flat();
}

import type { Command, CommandTree } from '@konsul/runtime/command-line';

/** A word that may follow on a command line, with a line that describes it. */
export type Candidate = readonly [word: string, description: string];

/**
 * The commands or flags that complete the last word of a command line. Loads at most one command.
 *
 * @param words - the words after the program's name. The last one is being typed, and may be empty.
 * @returns none where an argument or the value of a flag is expected.
 */
export async function candidatesOf(
  commands: CommandTree<never>,
  words: readonly string[],
): Promise<readonly Candidate[]> {
  const typed = words.at(-1) ?? '';
  const before = words.slice(words.length > 1 && words[0] === 'help' ? 1 : 0, -1);
  let tree = commands;
  for (const [at, word] of before.entries()) {
    const node = Object.hasOwn(tree, word) ? tree[word] : undefined;
    if (node === undefined) return [];
    if ('load' in node) {
      return typed.startsWith('-') ? flagsOf(await node.load(), before.slice(at + 1), typed) : [];
    }
    tree = node.children;
  }
  return startingWith(
    typed,
    Object.entries(tree).map(([name, { synopsis }]) => [name, synopsis]),
  );
}

function flagsOf(
  { flags, programAt = Number.POSITIVE_INFINITY }: Command<never>,
  given: readonly string[],
  typed: string,
): readonly Candidate[] {
  const takesValue = (word = ''): boolean =>
    flags.some(({ name, kind }) => kind !== 'boolean' && [`-${name}`, `--${name}`].includes(word));
  const positionals = given.filter(
    (word, at) => !word.startsWith('-') && !takesValue(given[at - 1]),
  );
  // Offer no flags after `--` or after the name of another program: flags there do not belong to
  // this command.
  if (given.includes('--') || positionals.length > programAt || takesValue(given.at(-1))) return [];
  const dashes = typed.startsWith('--') ? '--' : '-';
  const shown = flags.filter(({ isHidden }) => isHidden !== true);
  return startingWith(typed, [
    ...shown.map(
      ({ name, kind, help }): Candidate => [
        `${dashes}${name}${kind === 'boolean' ? '' : '='}`,
        help,
      ],
    ),
    [`${dashes}help`, 'Show the help.'],
  ]);
}

function startingWith(typed: string, candidates: readonly Candidate[]): readonly Candidate[] {
  return candidates
    .filter(([word]) => word.startsWith(typed))
    .sort(([left], [right]) => (left < right ? -1 : 1));
}

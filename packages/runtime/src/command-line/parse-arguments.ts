import { suggestion } from '../core/nearest-word.js';
import type { FlagSpec } from './flag-spec.js';
import type { GivenFlag } from './flag-values.js';

/** The parsed arguments after a command's name. */
export interface ParsedArguments {
  /** All values of each flag, in order; `true` or `false` for boolean flags. */
  readonly values: ReadonlyMap<string, readonly string[]>;
  /** The same flags in the order in which they were typed. */
  readonly given: readonly GivenFlag[];
  readonly positionals: readonly string[];
  readonly isHelpAsked: boolean;
}

/** The texts that Go reads as a boolean. Source: documentation of Go's strconv.ParseBool. */
const BOOLEANS: ReadonlyMap<string, string> = new Map([
  ...['1', 't', 'T', 'TRUE', 'true', 'True'].map((text) => [text, 'true'] as const),
  ...['0', 'f', 'F', 'FALSE', 'false', 'False'].map((text) => [text, 'false'] as const),
]);

const HELP = /^--?(h|help)$/;

/** How flags and other arguments may be mixed. */
export interface WordRules {
  /**
   * Whether flags may also follow other arguments. Default false: the first other argument ends the
   * flags.
   */
  readonly areFlagsMixed?: boolean;
  /** Position (from 0) of an argument that may begin with a dash without being a flag. */
  readonly dataAt?: number | undefined;
  /**
   * Position (from 0) of the first argument that belongs to another program. All later arguments
   * belong to that program too, even flags and `-help`.
   */
  readonly programAt?: number | undefined;
}

/**
 * Reads flags as Go's flag package does: one dash or two, `-name value` or `-name=value`. A boolean
 * is turned off only by `-name=false`. Flags end at the first other word, at a lone `-`, at a
 * negative number that is not a flag's name, or after `--`. `-h` and `-help` ask for help even
 * after other words, unless `--` comes before them or a flag has that name.
 *
 * @param rules - for commands that allow flags after other words.
 * @param fail - throws the program's error with the given text: for an unknown flag (the text
 * suggests the most similar one), a missing value, or an invalid boolean.
 *
 * Source: documentation of Go's flag package; Consul and Serf also accept `-help` after other
 * words.
 */
export function parseArguments(
  argv: readonly string[],
  flags: readonly FlagSpec[],
  fail: (problem: string) => never,
  { areFlagsMixed = false, dataAt, programAt }: WordRules = {},
): ParsedArguments {
  const specs = new Map(flags.map((flag) => [flag.name, flag]));
  const given: GivenFlag[] = [];
  const words: string[] = [];
  let isHelpAsked = false;
  const add = (name: string, text: string): void => void given.push({ name, text });
  let index = 0;
  for (; index < argv.length; index += 1) {
    const word = argv[index] ?? '';
    const match = /^--?([^-=][^=]*)(?:=([\s\S]*))?$/.exec(word);
    const [, name = '', text] = match ?? [];
    const spec = specs.get(name);
    const isNumber = spec === undefined && /^-[\d.]/.test(word);
    const isData = words.length > 0 && words.length === dataAt && word !== '--';
    if (match === null || isNumber || isData) {
      if (!areFlagsMixed || word === '--' || words.length === programAt) break;
      words.push(word);
      continue;
    }
    if (spec === undefined && /^(h|help)$/.test(name)) isHelpAsked = true;
    else if (spec === undefined) fail(unknownFlag(name, specs.keys()));
    else if (spec.kind === 'boolean') {
      const read = BOOLEANS.get(text ?? 'true');
      add(name, read ?? fail(`invalid boolean value "${text}" for -${name}`));
    } else if (text !== undefined) add(name, text);
    else {
      index += 1;
      add(name, argv[index] ?? fail(`flag needs an argument: -${name}`));
    }
  }
  const values = byName(given);
  if (argv[index] === '--') {
    const positionals = [...words, ...argv.slice(index + 1)];
    return { values, given, positionals, isHelpAsked };
  }
  const positionals = [...words, ...argv.slice(index)];
  // `kv delete KEY -help` must show the help and not delete KEY, even though `-help` follows
  // another argument.
  isHelpAsked ||= asksForHelp(positionals.slice(0, programAt), specs);
  return { values, given, positionals, isHelpAsked };
}

function asksForHelp(words: readonly string[], specs: ReadonlyMap<string, FlagSpec>): boolean {
  const end = words.indexOf('--');
  return words.slice(0, end < 0 ? words.length : end).some((word) => {
    const name = HELP.exec(word)?.[1];
    return name !== undefined && !specs.has(name);
  });
}

function byName(given: readonly GivenFlag[]): ReadonlyMap<string, readonly string[]> {
  const values = new Map<string, string[]>();
  for (const { name, text } of given) {
    const former = values.get(name);
    if (former === undefined) values.set(name, [text]);
    else former.push(text);
  }
  return values;
}

/** The error text of Go's flag package, followed by the name of a similar flag. */
function unknownFlag(name: string, known: Iterable<string>): string {
  const hint = suggestion(name, known, (word) => `-${word}`);
  return `flag provided but not defined: -${name}${hint}`;
}

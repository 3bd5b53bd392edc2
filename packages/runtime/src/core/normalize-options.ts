import { nearestWord } from './nearest-word.js';

/** The names of a function's options. Letter case and punctuation do not matter in any of them. */
export interface OptionNames {
  /** The function, for messages, such as `kv.put`. */
  readonly call: string;
  readonly known: readonly string[];
  /** Other spellings that are honoured, each with its known name: `{ dc: 'datacenter' }`. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** Names that cannot be honoured, each with the advice for the caller: `{ recurse: 'use list' }`. */
  readonly refused?: Readonly<Record<string, string>>;
  /**
   * The treatment of any other name. `warn`, the default, drops it with a warning. `refuse-similar`
   * also refuses a name that resembles one of the above; it suits calls that change or delete data.
   * `keep` leaves it for `checkOptions`, which refuses it.
   */
  readonly unknown?: 'warn' | 'refuse-similar' | 'keep';
}

/** Receives the findings of {@link normalizeOptions}. */
export interface OptionReport {
  /** Throws the package's own error with the given text. */
  readonly fail: (problem: string) => never;
  /** Called on every call; `warnOnce` of `@konsul/runtime` drops the repetitions. */
  readonly warn: (message: string) => void;
}

/**
 * Gives options their known names, for callers without a type checker. Unlike `checkOptions` it
 * checks no values and tolerates unknown names, so it suits functions whose callers were never
 * refused. An option that is undefined counts as left out. No message holds a value.
 *
 * @returns the same object if all its names are known, else a copy.
 */
export function normalizeOptions<Options extends object>(
  options: Options | null | undefined,
  names: OptionNames,
  report: OptionReport,
): Options {
  if (options === undefined || options === null) return {} as Options;
  if (typeof options !== 'object' || Array.isArray(options)) {
    if (names.unknown === 'keep') return options;
    const kind = Array.isArray(options) ? 'list' : typeof options;
    const problem = `the options of ${names.call} must be an object; they are a ${kind}`;
    if (names.unknown === 'refuse-similar') report.fail(problem);
    report.warn(`${problem}, which is ignored`);
    return {} as Options;
  }
  if (Object.keys(options).every((key) => names.known.includes(key))) return options;

  const given = new Map<string, { readonly key: string; readonly value: unknown }>();
  for (const [key, value] of Object.entries(options)) {
    const name = value === undefined ? undefined : nameOf(key, names, report);
    if (name === undefined) continue;
    const other = given.get(name);
    if (other !== undefined && !Object.is(other.value, value)) {
      report.fail(`${other.key} and ${key} are the same option of ${names.call}; give only one`);
    }
    given.set(name, { key, value });
  }
  return Object.fromEntries([...given].map(([name, { value }]) => [name, value])) as Options;
}

/** @returns undefined for an option that is ignored. */
function nameOf(key: string, names: OptionNames, report: OptionReport): string | undefined {
  const { call, known, aliases = {}, refused = {}, unknown = 'warn' } = names;
  if (known.includes(key)) return key;
  const isKey = (name: string): boolean => lettersOf(name) === lettersOf(key);
  const spellings = [...known, ...Object.keys(aliases)];
  const knownName = (name: string): string =>
    Object.hasOwn(aliases, name) ? (aliases[name] ?? name) : name;

  const spelling = spellings.find(isKey);
  if (spelling !== undefined) return knownName(spelling);
  // With `keep`, refusals read like those of `checkOptions`.
  const missing = `${unknown === 'keep' ? 'there is' : `${call} has`} no option ${key}`;
  const advice = Object.entries(refused).find(([name]) => isKey(name))?.[1];
  if (advice !== undefined) report.fail(`${missing}; ${advice}`);
  if (unknown === 'keep') return key;

  const nearest = nearestWord(key, spellings);
  const hint =
    nearest === undefined ? `there are ${known.join(', ')}` : `did you mean ${knownName(nearest)}?`;
  if (nearest !== undefined && unknown === 'refuse-similar') report.fail(`${missing}; ${hint}`);
  report.warn(`${missing}, and ignores it; ${hint}`);
  return undefined;
}

function lettersOf(name: string): string {
  return name.toLowerCase().replace(/[-_ ]/g, '');
}

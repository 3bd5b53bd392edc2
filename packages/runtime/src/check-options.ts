import { nearestWord } from './core/nearest-word.js';

/** Checks the value of one option. */
export interface OptionRule {
  /**
   * @returns a description of the problem that names the key, the bound and the value, or undefined
   * if the value is allowed.
   */
  (value: unknown, key: string): string | undefined;
  /**
   * The names of the nested options, if the value is an object of options. They are used to
   * recognise a nested option that the caller wrote one level too high.
   */
  readonly keys?: readonly string[];
}

type OptionalKey<Options> = {
  [Key in keyof Options]-?: object extends Pick<Options, Key> ? Key : never;
}[keyof Options];

/** One rule for each option. The type makes the compiler report an option that has no rule. */
export interface OptionRules<Options> {
  readonly required: Readonly<Record<Exclude<keyof Options, OptionalKey<Options>>, OptionRule>>;
  readonly optional: Readonly<Record<OptionalKey<Options>, OptionRule>>;
}

/**
 * Checks names and values of options, for callers without a type checker. An option that is
 * undefined counts as left out.
 *
 * @param fail - throws the package's own error with the given text.
 */
export function checkOptions<Options extends object>(
  options: Options,
  rules: OptionRules<Options>,
  fail: (problem: string) => never,
): void {
  const problem = findProblem(options, rules, '');
  if (problem !== undefined) fail(problem);
}

/**
 * Removes options that are undefined, so that they do not overwrite defaults when objects are
 * merged.
 */
export function withoutUndefined<Options extends object>(options: Options): Options {
  return Object.fromEntries(
    Object.entries(options).filter(([, value]) => value !== undefined),
  ) as Options;
}

/** The rule for an option that is itself an object of options. */
export function nestedOptions<Options extends object>(rules: OptionRules<Options>): OptionRule {
  const check = (value: unknown, key: string): string | undefined => findProblem(value, rules, key);
  return Object.assign(check, { keys: Object.keys({ ...rules.required, ...rules.optional }) });
}

/**
 * The message for an unknown option. It suggests the most similar known name, or lists all
 * names if none is similar.
 */
export function unknownOption(key: string, known: Iterable<string>): string {
  const names = [...known];
  const group = key.slice(0, key.lastIndexOf('.') + 1);
  const nearest = nearestWord(key.slice(group.length), names);
  const hint =
    nearest === undefined ? `there are ${names.join(', ')}` : `did you mean ${group}${nearest}?`;
  return `there is no option ${key}; ${hint}`;
}

/**
 * Describes a value for an error message in a short text. For an object it only contains the keys,
 * because the values may be secret.
 */
export function describeValue(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value !== 'object' || value === null) return describePlain(value);
  const keys = Object.keys(value).slice(0, 8);
  const kind = value.constructor?.name ?? 'Object';
  if (kind !== 'Object') return `a ${kind}`;
  return keys.length === 0 ? 'an empty object' : `an object with ${keys.join(', ')}`;
}

/** Like {@link describeValue}, but hides a long text: in the place of an object it may be a key. */
export function describeKind(value: unknown): string {
  const mayBeSecret = typeof value === 'string' && value.length >= SECRET_LENGTH_MIN;
  return mayBeSecret ? `a string of ${value.length} characters` : describeValue(value);
}

const SECRET_LENGTH_MIN = 16;
const TEXT_LENGTH_MAX = 80;

function describePlain(value: unknown): string {
  if (typeof value !== 'string') return String(value);
  const isLong = value.length > TEXT_LENGTH_MAX;
  return JSON.stringify(isLong ? `${value.slice(0, TEXT_LENGTH_MAX)}...` : value);
}

interface AnyRules {
  readonly required: Readonly<Record<string, OptionRule>>;
  readonly optional: Readonly<Record<string, OptionRule>>;
}

/**
 * Whether an object is unsuitable as a set of options: an array, a map, or a class instance without
 * fields of its own. Without this check, it would be mistaken for an empty set of options.
 */
export function isOtherThing(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  // Look at the end of the prototype chain: an object from another JavaScript realm (such as a `vm`
  // context) has another `Object.prototype`.
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  return Array.isArray(value) || (!isPlain && Object.keys(value).length === 0);
}

function findProblem(options: unknown, rules: AnyRules, path: string): string | undefined {
  if (typeof options !== 'object' || options === null || isOtherThing(options)) {
    return `${path === '' ? 'options' : path} must be an object; it is ${describeKind(options)}`;
  }
  const prefix = path === '' ? '' : `${path}.`;
  const all: Readonly<Record<string, OptionRule>> = { ...rules.required, ...rules.optional };
  for (const [key, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const place = findPlace(key, all);
    if (place === key) continue;
    if (place === undefined) return unknownOption(`${prefix}${key}`, Object.keys(all));
    return `there is no option ${prefix}${key}; did you mean ${prefix}${place}?`;
  }
  for (const [key, rule] of Object.entries(all)) {
    const value: unknown = Reflect.get(options, key);
    if (value === undefined && !Object.hasOwn(rules.required, key)) continue;
    const problem = findMisplaced(value, key, { all, prefix }) ?? rule(value, `${prefix}${key}`);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/**
 * Finds where an option belongs: returns `key` itself or `group.key`, or undefined if no option has
 * this name.
 */
function findPlace(key: string, rules: Readonly<Record<string, OptionRule>>): string | undefined {
  if (Object.hasOwn(rules, key)) return key;
  const group = Object.keys(rules).find((name) => rules[name]?.keys?.includes(key));
  return group === undefined ? undefined : `${group}.${key}`;
}

/**
 * Looks in `group` for an option that belongs one level higher or in another group. Returns an
 * error text that suggests the right place, or undefined if no option is misplaced.
 */
function findMisplaced(
  value: unknown,
  group: string,
  { all, prefix }: { readonly all: Readonly<Record<string, OptionRule>>; readonly prefix: string },
): string | undefined {
  const known = all[group]?.keys;
  if (known === undefined || typeof value !== 'object' || value === null) return undefined;
  for (const [key, inner] of Object.entries(value)) {
    if (inner === undefined || known.includes(key)) continue;
    const place = findPlace(key, all);
    if (place === undefined) continue;
    return `there is no option ${prefix}${group}.${key}; did you mean ${prefix}${place}?`;
  }
  return undefined;
}

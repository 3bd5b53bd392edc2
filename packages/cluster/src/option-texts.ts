import type { OptionRule, OptionRules } from '@konsul/runtime/internal';

const NUMBER_LENGTH_MAX = 24;
const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;

/**
 * Reads the options that come from environment variables. If an option does not take a string as it is,
 * an empty one counts as left out, and one that spells a number counts as that number.
 *
 * @returns the given object if nothing changes.
 */
export function withTextsRead<Options extends object>(
  given: Options,
  rules: OptionRules<Options>,
): Options {
  return mapped(given, (value, key) => {
    const isOptional = Object.hasOwn(rules.optional, key);
    if (!isOptional && !Object.hasOwn(rules.required, key)) return value;
    const rule = Reflect.get(isOptional ? rules.optional : rules.required, key) as OptionRule;
    if (rule.keys !== undefined)
      return typeof value === 'string'
        ? read(value)
        : mapped(value, (part, name) =>
            rule({ [name]: part }, key) === undefined ? part : read(part),
          );
    if (typeof value !== 'string' || rule(value, key) === undefined) return value;
    // Without its id, a repeated command would run twice.
    return read(value) ?? (isOptional && key !== 'id' ? undefined : value);
  });
}

function read(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  const text = value.trim();
  if (text === '') return undefined;
  // A longer string may be a secret in the wrong place, which a message would show as a number.
  return text.length <= NUMBER_LENGTH_MAX && NUMBER.test(text) ? Number(text) : value;
}

function mapped<Given>(given: Given, change: (value: unknown, key: string) => unknown): Given {
  if (typeof given !== 'object' || given === null) return given;
  let copy: Record<string, unknown> | undefined;
  for (const key in given) {
    const value = given[key];
    const next = change(value, key);
    if (Object.is(next, value)) continue;
    copy ??= Object.setPrototypeOf({ ...given }, Object.getPrototypeOf(given)) as Record<
      string,
      unknown
    >;
    copy[key] = next;
  }
  return (copy ?? given) as Given;
}

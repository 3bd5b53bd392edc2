import {
  normalizeOptions,
  type OptionNames,
  type OptionReport,
} from '@konsul/runtime/core/internal';
import { ApiError } from '../errors.js';
import type { UntypedOptions } from './call-options.js';

const WARNING_COUNT_MAX = 1000;
const warned = new Set<string>();

/** Stands in for `warnOnce` of the runtime, which browsers cannot load. */
function warn(message: string): void {
  if (warned.has(message) || warned.size >= WARNING_COUNT_MAX) return;
  warned.add(message);
  const { process } = globalThis as {
    process?: { emitWarning?(text: string, type: string): void };
  };
  // biome-ignore lint/suspicious/noConsole: a browser has no other place for a warning.
  if (process?.emitWarning === undefined) console.warn(message);
  else process.emitWarning(message, 'KonsulWarning');
}

function fail(problem: string): never {
  throw new ApiError('INVALID_ARGUMENT', problem);
}

const REPORT: OptionReport = { fail, warn };

/** Gives options their known names. @throws ApiError `INVALID_ARGUMENT` for a known mistake. */
export function readNames<Options extends object>(
  options: Options | undefined,
  names: OptionNames,
): Options {
  return normalizeOptions(options, names, REPORT);
}

/** The options of every call, and those that watches have besides. */
export const REQUEST_NAMES: readonly string[] = [
  'datacenter',
  'signal',
  'token',
  'timeoutMs',
  'isBackground',
  'durable',
  'headers',
];
export const WATCH_NAMES: readonly string[] = ['intervalMs', 'onError'];

/** The spellings of Consul's API and of other clients. */
export const REQUEST_ALIASES: Readonly<Record<string, string>> = {
  dc: 'datacenter',
  timeout: 'timeoutMs',
  abortSignal: 'signal',
  aclToken: 'token',
};
export const READ_ALIASES: Readonly<Record<string, string>> = {
  ...REQUEST_ALIASES,
  allowStale: 'stale',
  requireConsistent: 'consistent',
};

/** Parameters that other clients take beside their options. They belong into `query` here. */
const READ_PARAMETERS = [
  ...['stale', 'consistent', 'cached', 'index', 'wait', 'filter'],
  ...['near', 'passing', 'tag', 'recurse', 'separator'],
];
const WRITE_PARAMETERS = ['cas', 'acquire', 'release', 'flags', 'recurse'];

const CALL_NAMES = [
  ...REQUEST_NAMES,
  'params',
  'query',
  'body',
  'accepts',
  'onData',
  'isWatch',
  'queue',
];
const READ = { known: [...CALL_NAMES, ...READ_PARAMETERS], aliases: READ_ALIASES };
const WATCH = { known: [...READ.known, ...WATCH_NAMES], aliases: READ_ALIASES };
// A parameter is not moved for a write, where `recurse` would delete more than it used to.
const WRITE = {
  known: CALL_NAMES,
  aliases: REQUEST_ALIASES,
  refused: Object.fromEntries(WRITE_PARAMETERS.map((name) => [name, `use query.${name}`])),
  unknown: 'refuse-similar',
} as const;

/** The options of a call under their known names, with the datacenter in the query. */
export function readCallOptions(name: string, options: UntypedOptions | undefined): UntypedOptions {
  const names = /^GET /.test(name) ? READ : WRITE;
  return withWholeQuery(name, readNames(options, { call: name, ...names }));
}

/** Like {@link readCallOptions}, for a watch. */
export function readWatchOptions<Options extends UntypedOptions>(
  name: string,
  options: Options,
): Options {
  return withWholeQuery(name, readNames(options, { call: `a watch of ${name}`, ...WATCH }));
}

const DATACENTER = /^(dc|data[-_]?cent(er|re))$/i;

/** The agent ignores a parameter that it does not know, so `?datacenter=dc2` would act on its own. */
function withWholeQuery<Options extends UntypedOptions>(call: string, options: Options): Options {
  const isParameter = (key: string): boolean =>
    key === 'datacenter' || READ_PARAMETERS.includes(key);
  const isMisspelled = (key: string): boolean => parameterName(key) !== key;
  const query = Object.entries(options.query ?? {});
  if (!Object.keys(options).some(isParameter) && !query.some(([key]) => isMisspelled(key)))
    return options;

  const given = Object.entries(options);
  const whole = new Map<string, unknown>();
  for (const [key, value] of [...query, ...given.filter(([key]) => isParameter(key))]) {
    const name = parameterName(key);
    if (value === undefined) continue;
    if (whole.has(name) && whole.get(name) !== value) fail(`${call} got two values for ${name}`);
    whole.set(name, value);
  }
  const others = Object.fromEntries(given.filter(([key]) => !isParameter(key)));
  return { ...others, query: Object.fromEntries(whole) } as Options;
}

function parameterName(key: string): string {
  if (DATACENTER.test(key)) return 'dc';
  // A condition in another letter case would be ignored, and the write be made without it.
  return /^(cas|acquire|release)$/i.test(key) ? key.toLowerCase() : key;
}

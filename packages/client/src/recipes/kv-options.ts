import type { OptionNames } from '@konsul/runtime/core/internal';
import { describeValue } from '@konsul/runtime/internal';
import type { RequestOptions } from '../calls/call-options.js';
import {
  READ_ALIASES,
  REQUEST_ALIASES,
  REQUEST_NAMES,
  readNames,
  WATCH_NAMES,
} from '../calls/option-names.js';
import { refuse } from './context.js';
import type { WatchOptions } from './watch.js';

type Advice = Readonly<Record<string, string>>;

/** The options of a method of the key-value store. */
interface Method {
  readonly names: Omit<OptionNames, 'call'>;
  /** The options that are sent in the query. */
  readonly parameters: readonly string[];
  readonly isRecursive: boolean;
}

const CONSISTENCY = ['stale', 'consistent'];

function read(
  { own = [], parameters = [] }: { own?: readonly string[]; parameters?: readonly string[] },
  isRecursive: boolean,
): Method {
  const all = [...CONSISTENCY, ...parameters];
  const known = [...REQUEST_NAMES, ...own, ...all];
  return { names: { known, aliases: READ_ALIASES }, parameters: all, isRecursive };
}

function write(parameters: readonly string[], advice: Advice, isRecursive = false): Method {
  const known = [...REQUEST_NAMES, ...parameters];
  const aliases = { ...REQUEST_ALIASES, ...(parameters.includes('cas') && { modifyIndex: 'cas' }) };
  const alone = 'Konsul has no namespaces or partitions';
  const refused = {
    ...{ ns: alone, namespace: alone, partition: alone },
    query: `give ${['datacenter', ...parameters].join(', ')} as options`,
    dryRun: 'the call would take effect',
    ...advice,
  };
  return { names: { known, aliases, refused, unknown: 'refuse-similar' }, parameters, isRecursive };
}

const conditions = (advice: string, ...names: readonly string[]): Advice =>
  Object.fromEntries(names.map((name) => [name, advice]));
const BY_TRANSACTION = 'use a transaction for a condition';

type MethodName =
  'get' | 'list' | 'keys' | 'watch' | 'watchTree' | 'live' | 'put' | 'delete' | 'deleteTree';

const METHODS: Readonly<Record<MethodName, Method>> = {
  get: read({}, false),
  list: read({}, true),
  keys: read({ parameters: ['separator'] }, false),
  watch: read({ own: WATCH_NAMES }, false),
  watchTree: read({ own: WATCH_NAMES }, true),
  live: read({ own: WATCH_NAMES }, false),
  put: write(['cas', 'flags', 'acquire', 'release'], {
    ...{ session: 'use acquire or release', index: 'use cas' },
    ttl: 'a key ends with a session that acquires it and has the behavior delete',
  }),
  delete: write(['cas'], {
    ...conditions('use kv.deleteTree', 'recurse', 'recursive'),
    ...conditions(BY_TRANSACTION, 'session', 'acquire', 'release'),
    index: 'use cas',
  }),
  deleteTree: write(
    [],
    {
      ...conditions(BY_TRANSACTION, 'cas', 'modifyIndex', 'index', 'session', 'acquire', 'release'),
      ...conditions('it deletes every key with the prefix', 'recurse', 'separator', 'filter'),
    },
    true,
  ),
};

/** A call of a route of the key-value store. */
export type KvCall = RequestOptions &
  WatchOptions & { readonly params: { readonly key: string }; readonly query: object };

/**
 * Turns the options of a method into those of its call.
 *
 * @throws ApiError `INVALID_ARGUMENT` for an option whose loss would change other data than meant.
 */
export function kvCall(method: MethodName, key: string, given: object): KvCall {
  const { names, parameters, isRecursive } = METHODS[method];
  const call = `kv.${method}`;
  const options = withoutOwnRecurse(withInherited(given, [...names.known, 'dc']), isRecursive);
  const entries = Object.entries(readNames(options, { call, ...names }));
  const query: Record<string, unknown> = isRecursive ? { recurse: true } : {};
  const others: Record<string, unknown> = {};
  for (const [name, value] of entries) {
    if (name === 'datacenter') query['dc'] = value;
    else (parameters.includes(name) ? query : others)[name] = value;
  }
  for (const name of ['acquire', 'release']) {
    const session = query[name];
    if (session === undefined || (typeof session === 'string' && session !== '')) continue;
    refuse(`${name} must be the id of a session; it is ${describeValue(session)}`);
  }
  return { ...others, params: { key }, query };
}

/** A copy of an object lacks the getters of its class, and the defaults of its prototype. */
function withInherited(given: object, names: readonly string[]): object {
  const inherited = names.filter((name) => name in Object(given) && !Object.hasOwn(given, name));
  if (inherited.length === 0) return given;
  const entries = inherited.map((name) => [name, Reflect.get(given, name)]);
  return { ...Object.fromEntries(entries), ...given };
}

/** A `recurse` that says what the method does anyway is no mistake. */
function withoutOwnRecurse(given: object, isRecursive: boolean): object {
  const { recurse } = (given ?? {}) as { readonly recurse?: unknown };
  return recurse === isRecursive ? { ...given, recurse: undefined } : given;
}

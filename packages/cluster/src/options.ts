import { isIP } from 'node:net';
import {
  checkOptions,
  decodeText,
  type Endpoint,
  type OptionRule,
  type OptionRules,
  option,
  parseEndpoint,
  type StandardSchema,
} from '@konsul/runtime/internal';
import type { ClusterCallOptions, ClusterOptions, TextOrBytes } from './cluster.js';
import { refuseOption } from './errors.js';
import type { DiskMachine, GivenReplicateOptions, MemoryMachine, SubmitOptions } from './group.js';
import { withTextsRead } from './option-texts.js';
import type { ConnectOptions } from './store/clients/store-client.js';
import type { WaitOptions } from './wait-options.js';

export const DEFAULT_PORT = 7950;
export const DEFAULT_TIMEOUT_MS = 15_000;
/** The cluster's own methods and metadata begin with this. */
export const OWN_PREFIX = '$';
export const PLACE_LENGTH_MAX = 128;
const SECRET_LENGTH_MIN = 32;
export const MAKE_SECRET = 'make one with "openssl rand -hex 32", and give it to every member';

export const schemaRule: OptionRule = option.rule(
  'a Standard Schema, such as one of zod or valibot',
  (value) => '~standard' in Object(value),
);

export function shortText(lengthMax: number): OptionRule {
  return option.rule(
    `a string of 1 to ${lengthMax} characters`,
    (value) => typeof value === 'string' && value.length > 0 && value.length <= lengthMax,
  );
}

const CLUSTER_RULES: OptionRules<ClusterOptions> = {
  required: { name: shortText(128) },
  optional: {
    peers: (value, key) => (typeof value === 'string' ? undefined : option.texts(value, key)),
    secret: option.anything,
    tls: option.group,
    methods: option.rule('a list of handlers, each from handle of a method', isHandlerList),
    codec: option.rule("'typed' or 'json'", (value) => value === 'typed' || value === 'json'),
    zone: shortText(PLACE_LENGTH_MAX),
    region: shortText(PLACE_LENGTH_MAX),
    home: option.rule('a string or a list of strings', (value) =>
      [value].flat().every((name) => name === undefined || typeof name === 'string'),
    ),
    host: option.rule('an IP address', (value) => typeof value === 'string' && isIP(value) !== 0),
    port: option.integer(0, 65_535),
    advertise: option.rule('an IP address, with or without a port', isIpWithPort),
    containerBytes: option.integer(0, Number.MAX_SAFE_INTEGER),
    logger: option.logger,
    metrics: option.metrics,
    clock: option.clock,
    rng: option.rng,
    disk: option.disk,
    network: option.network,
    lookup: option.callback,
  },
};

const { peers, secret, tls, port, logger, metrics, clock, rng, network, lookup } =
  CLUSTER_RULES.optional;
const CLIENT_RULES: OptionRules<ConnectOptions> = {
  required: CLUSTER_RULES.required,
  optional: {
    peers,
    secret,
    tls,
    port,
    logger,
    metrics,
    clock,
    rng,
    network,
    lookup,
    drainMs: option.integer(0, 2 ** 31 - 1),
  },
};

/** The options that `replicate` and `openStore` have in common. */
export type GroupPlace = Omit<
  GivenReplicateOptions<unknown, unknown, unknown>,
  'machine' | 'commands'
>;

/** Options whose `directory` has been checked. */
export type Placed<Options> = Options & { readonly directory: string };

export const PLACE_RULES: OptionRules<GroupPlace> = {
  required: { directory: option.text, expect: option.integer(1, 9) },
  optional: {
    logBytesMax: option.integer(2 ** 20, 2 ** 40),
    recover: option.rule('a string', (value) => typeof value === 'string'),
    restoreFrom: option.rule('a string', (value) => typeof value === 'string'),
  },
};

const REPLICATE_RULES: OptionRules<GivenReplicateOptions<unknown, unknown, unknown>> = {
  required: { ...PLACE_RULES.required, machine: machineProblem },
  optional: { commands: schemaRule, ...PLACE_RULES.optional },
};

export const WAIT_RULES: OptionRules<WaitOptions> = {
  required: {},
  optional: {
    timeoutMs: option.number(1, 2 ** 31 - 1),
    signal: option.methods<AbortSignal>('addEventListener', 'removeEventListener'),
  },
};

export const CALL_RULES: OptionRules<ClusterCallOptions> = {
  required: {},
  optional: { ...WAIT_RULES.optional, metadata: option.dictionary },
};

export const SUBMIT_RULES: OptionRules<SubmitOptions> = {
  required: {},
  optional: { ...WAIT_RULES.optional, id: shortText(256) },
};

/** Returns the options with their numbers and empty strings read, as `withTextsRead` does. */
export function checkedOptions<Options extends object>(
  given: Options,
  rules: OptionRules<Options>,
  fail: (problem: string) => never = refuseOption,
): Options {
  const options = withTextsRead(given, rules);
  checkOptions(options, rules, fail);
  return options;
}

/** Checks the options of one call, which are often left out. */
export function checked<Options extends object>(
  given: Options | undefined,
  rules: OptionRules<Options>,
): Partial<Options> {
  return given === undefined ? {} : checkedOptions(given, rules);
}

export function checkArgument(name: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, name);
  if (problem !== undefined) refuseOption(problem);
}

/** Checks the options of a cluster. An empty text, as of an unset variable, counts as left out. */
export function checkedClusterOptions(given: ClusterOptions): ClusterOptions {
  const options = checkedOptions(withoutEmptyTexts(given), CLUSTER_RULES);
  if (options.network !== undefined && options.host === undefined)
    refuseOption("network needs host, this member's address in that network");
  const names = new Set<string>();
  for (const [name] of options.methods ?? []) {
    if (names.has(name)) refuseOption(`methods has two handlers for "${name}"`);
    if (name.startsWith(OWN_PREFIX))
      refuseOption(`the name of the method "${name}" must not begin with ${OWN_PREFIX}`);
    names.add(name);
  }
  return options;
}

/** Checks the options of a client, with empty texts as for a cluster. */
export function checkedClientOptions(given: ConnectOptions): ConnectOptions {
  return checkedOptions(withoutEmptyTexts(given), CLIENT_RULES);
}

function withoutEmptyTexts<Options extends object>(given: Options): Options {
  checkArgument('options', given, option.dictionary);
  const entries = Object.entries(given).filter(([key, value]) => value !== '' || key === 'name');
  return Object.fromEntries(entries) as Options;
}

export function checkedReplicateOptions<
  Options extends GivenReplicateOptions<StandardSchema<unknown> | undefined, unknown, unknown>,
>(given: Options): Options {
  return checkedOptions<GivenReplicateOptions<unknown, unknown, unknown>>(
    given,
    REPLICATE_RULES,
  ) as Options;
}

/** The entries of `peers`, not yet resolved. */
export function peersOf({ peers = [] }: ClusterOptions, defaultPort: number): readonly Endpoint[] {
  const texts = [peers].flat().flatMap((text) => withoutQuotes(text).split(/[\s,;]+/));
  return [...new Set(texts.filter((text) => text !== ''))].map((text) => {
    const peer = text.includes('/') ? undefined : parseEndpoint(text, defaultPort);
    if (peer !== undefined && peer.port !== 0) return peer;
    const wanted = defaultPort === 0 ? 'host:port, since port is 0' : 'host or host:port';
    // A URL may hold a password.
    const shown = text.includes('@') ? 'a URL' : JSON.stringify(text);
    return refuseOption(`each entry of peers must be ${wanted}; one is ${shown}`);
  });
}

/** No host has a quote in its name. Quotes come from a file of variables, or from a list in JSON. */
export function withoutQuotes(text: string): string {
  return text.replace(/^\s*\[(\s*["'].*)?\]\s*$/s, '$1').replace(/["']/g, '');
}

/** The secrets, the current one first. Blanks around each are dropped, as a file's last newline. */
export function secretsOf({ secret }: Pick<ClusterOptions, 'secret'>): readonly string[] {
  const given = [secret].flat().filter((one) => one !== undefined);
  const secrets = given.map((one) => textOf(one, 'secret').trim()).filter((one) => one !== '');
  if (secrets.length === 0) refuseOption(`secret is missing or empty; ${MAKE_SECRET}`);
  if (secrets.length > 2)
    refuseOption(`secret takes a new one and an old one; it has ${secrets.length}`);
  for (const { length } of secrets) {
    if (length >= SECRET_LENGTH_MIN) continue;
    refuseOption(
      `secret needs ${SECRET_LENGTH_MIN} or more random characters, and has ${length}; ${MAKE_SECRET}`,
    );
  }
  return [...new Set(secrets)];
}

/** The error does not show the value, which may be a key. */
export function textOf(value: TextOrBytes | undefined, name: string): string {
  if (typeof value === 'string') return value;
  if (!ArrayBuffer.isView(value))
    refuseOption(`${name} must be a string or its bytes; it is of type ${typeof value}`);
  try {
    return decodeText(value);
  } catch {
    return refuseOption(`${name} holds bytes that are not UTF-8; write a random secret as hex`);
  }
}

export function isOnDisk<Command, Answer>(
  machine: MemoryMachine<Command, Answer, unknown> | DiskMachine<Command, Answer>,
): machine is DiskMachine<Command, Answer> {
  return 'transaction' in machine;
}

function machineProblem(value: unknown, key: string): string | undefined {
  const machine = value as MemoryMachine<unknown, unknown, unknown>;
  const problem = option.methods<typeof machine>('apply', 'snapshot', 'restore')(value, key);
  if (problem !== undefined) return problem;
  const synchronous = isOnDisk(machine) ? ['apply'] : ['apply', 'snapshot', 'restore'];
  const late = synchronous.find((name) => isAsync(Reflect.get(machine, name)));
  if (late !== undefined)
    return `${key}.${late} must not be async: it runs on every member, between two commands`;
  if (!isOnDisk(machine)) return undefined;
  return (
    option.methods<DiskMachine<unknown, unknown>>('open', 'isFault', 'close')(value, key) ??
    option.methods<typeof machine.records>(
      'entries',
      'set',
      'delete',
    )(machine.records, `${key}.records`)
  );
}

export function isAsync(value: unknown): boolean {
  return Object.prototype.toString.call(value) === '[object AsyncFunction]';
}

function isHandlerList(value: unknown): boolean {
  const isEntry = (entry: unknown): boolean =>
    Array.isArray(entry) && typeof entry[0] === 'string' && typeof entry[1] === 'function';
  return Array.isArray(value) && value.every(isEntry);
}

function isIpWithPort(value: unknown): boolean {
  return typeof value === 'string' && isIP(parseEndpoint(value, 0)?.host ?? '') !== 0;
}

/** Passes on the answer of `apply`. A rejection must not end every member, again at each start. */
export function refusePromise<Answer>(answer: Answer): Answer {
  if (!(answer instanceof Promise)) return answer;
  answer.catch(() => undefined);
  return refuseOption('apply has returned a promise; it must do all its work before it returns');
}

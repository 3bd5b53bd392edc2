import { type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { type Endpoint, parseEndpoint } from '@konsul/runtime/internal';
import type { ClusterOptions } from '../../cluster.js';
import { checkedClusterOptions, DEFAULT_PORT } from '../../options.js';
import type { GivenStoreOptions } from '../../store/api/store-options.js';
import { checkedStoreOptions } from '../../store/check-store-options.js';
import { CommandError, type Context } from '../context.js';
import {
  CONNECTION_VARIABLES,
  isServiceLink,
  readClusterOptions,
  unquoted,
  withPemVariables,
} from '../settings.js';

const DEFAULT_EXPECT = 3;
const ALL_ADDRESSES = ['', '0.0.0.0', '::'];
/** The further variables that Kubernetes sets for a Service, such as `CLUSTER_SERVICE_HOST`. */
const SERVICE_VARIABLE = /_SERVICE_(HOST|PORT)|_PORT_\d+_(TCP|UDP|SCTP)/;

// Each of these options has a flag and a variable, whose names follow from its own.
const MEMBER_HELP = {
  host: 'The IP address to listen on.',
  advertise: 'The address at which other members reach this one, if it differs.',
  zone: "This machine's zone.",
  region: "This machine's region.",
  home: 'The regions in which the leader should be, with commas.',
} satisfies Partial<Record<keyof ClusterOptions, string>>;

const STORE_HELP = {
  directory: 'The data directory, which belongs to this process alone. Required.',
  expect: `The number of machines that vote. Default: ${DEFAULT_EXPECT}.`,
  bytesMax: "The limit of the store's size, in bytes, for the writes of this member's clients.",
  jobCountMax: "The limit of one queue's jobs, for this member's clients.",
  clientCountMax: 'The number of clients that this member serves at once.',
  logBytesMax: 'The room for the log, in bytes.',
  drainMs:
    'The milliseconds for which a voter that the majority needs waits for jobs and locks before it stops.',
  version: 'Has no effect, and must be 2.',
  restoreFrom:
    'The path of a backup from which a new store is bootstrapped. It has no effect if the directory already holds a store.',
  recover:
    'Recovers a store that has permanently lost its majority. Give the value that the log prints. Writes that this member lacks are lost.',
} satisfies Record<Exclude<keyof GivenStoreOptions, 'role' | 'stallMs'>, string>;

const HELP = {
  ...MEMBER_HELP,
  ...STORE_HELP,
  probe:
    'PORT or HOST:PORT for the HTTP routes /ready and /can-stop. A port alone listens on -host, or on all addresses.',
};

export const SERVE_FLAGS: readonly FlagSpec[] = Object.entries(HELP).flatMap(([option, help]) =>
  valueFlags({ [flagOf(option)]: `${help} Variable: ${variableOf(option)}.` }),
);

export interface ServeSettings {
  readonly member: ClusterOptions;
  readonly store: GivenStoreOptions;
  /** An empty host stands for all addresses. */
  readonly probe: Endpoint | undefined;
}

/** Checks the settings before a port is open, so that a typing error disturbs no other member. */
export async function readServeSettings(context: Context): Promise<ServeSettings> {
  const read = (option: string): string | undefined =>
    unquoted(context.flags.text(flagOf(option))) ||
    unquoted(context.env[variableOf(option)]) ||
    undefined;
  const readAll = (help: object): object =>
    Object.fromEntries(Object.keys(help).map((option) => [option, read(option)]));
  const member = checkedClusterOptions({
    ...(await readClusterOptions(context)),
    ...readAll(MEMBER_HELP),
  });
  const directory = read('directory');
  if (directory === undefined)
    throw new CommandError('the data directory is missing; give -directory or CLUSTER_DIRECTORY');
  const store = { ...readAll(STORE_HELP), directory, expect: read('expect') ?? DEFAULT_EXPECT };
  checkedStoreOptions(store);
  const probe = probeOf(read('probe'), member.host);
  if (probe !== undefined) refuseSharedPort(probe, member);
  return { member, store, probe };
}

/** Warns of the variables that look like settings but have no effect. A value may be secret, so none is shown. */
export function ignoredVariableWarnings(env: Context['env']): readonly string[] {
  const known = [...CONNECTION_VARIABLES, ...Object.keys(HELP).map(variableOf)];
  const peers = unquoted(env['PEERS']);
  return Object.keys(env).flatMap((name) => {
    const value = unquoted(env[name]);
    if (!name.startsWith('CLUSTER_') || value === '') return [];
    if (name === 'CLUSTER_PEERS' && peers !== '' && peers !== value)
      return [`${name} is ignored, since PEERS is set`];
    if (known.includes(name) || SERVICE_VARIABLE.test(name) || isServiceLink(value)) return [];
    return [`${name} is ignored, since this command has no such setting`];
  });
}

/** The member would move to the next port, which a firewall or a load balancer does not pass. */
function refuseSharedPort(probe: Endpoint, { host, port = DEFAULT_PORT }: ClusterOptions): void {
  if (probe.port === 0 || probe.port !== Number(port)) return;
  const hasWildcard = [probe.host, host ?? ''].some((one) => ALL_ADDRESSES.includes(one));
  if (hasWildcard || probe.host === host)
    throw new CommandError(
      `-probe or CLUSTER_PROBE needs its own port; members and clients connect to ${port}`,
    );
}

/** Rewrites a member's message, which names options, so that it names flags. */
export function withFlagNames(message: string): string {
  const isOption = (word: string): boolean => word === 'port' || Object.hasOwn(HELP, word);
  return withPemVariables(message)
    .replace(/^\w+(?= must )/, (word) =>
      isOption(word) ? `-${flagOf(word)} or ${variableOf(word)}` : word,
    )
    .replace(/\brecover: '/g, "-recover '")
    .replace(/(?<=^| )[a-z]+[A-Z]\w+/g, (word) => (isOption(word) ? `-${flagOf(word)}` : word));
}

function probeOf(text: string | undefined, host = ''): Endpoint | undefined {
  if (text === undefined) return undefined;
  const port = /^:?(\d+)$/.exec(text)?.[1];
  const at = port === undefined ? parseEndpoint(text, 0) : { host, port: Number(port) };
  if (at !== undefined && at.port <= 65_535 && (port !== undefined || at.port > 0)) return at;
  throw new CommandError(`-probe or CLUSTER_PROBE must be PORT or HOST:PORT; it is "${text}"`);
}

function flagOf(option: string): string {
  // `-version` would read as a question for the program's release.
  return option === 'version' ? 'store-version' : option.replace(/[A-Z]/g, '-$&').toLowerCase();
}

function variableOf(option: string): string {
  return `CLUSTER_${flagOf(option).replaceAll('-', '_').toUpperCase()}`;
}

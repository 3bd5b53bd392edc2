import { readFile } from 'node:fs/promises';
import { getSystemErrorMap } from 'node:util';
import type { TlsCredentials, TlsMaterial } from '@konsul/rpc/internal';
import type { Endpoint } from '@konsul/runtime';
import { type FlagSpec, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import type { ClusterCertificates, ClusterOptions } from '../cluster.js';
import { isClusterError } from '../errors.js';
import { credentialsOf } from '../node/tls.js';
import { optionWarnings } from '../option-warnings.js';
import { checkedClusterOptions, DEFAULT_PORT, peersOf, textOf } from '../options.js';
import { CommandError, type Context } from './context.js';

const TIMEOUT_SECONDS = 5;
const SECONDS_MAX = 86_400;
const THIS_MACHINE = '127.0.0.1';
const PEM_VARIABLES: Readonly<Record<keyof TlsMaterial, string>> = {
  certificatePem: 'CLUSTER_CERTIFICATE',
  privateKeyPem: 'CLUSTER_PRIVATE_KEY',
  authorityPem: 'CLUSTER_AUTHORITY',
};
const NAMES_VARIABLE = 'CLUSTER_CERTIFICATE_NAMES';

export const CONNECTION_FLAGS: readonly FlagSpec[] = [
  ...valueFlags({
    name: "The cluster's name. Default: CLUSTER_NAME.",
    port: `The first port of each machine. Default: CLUSTER_PORT, or ${DEFAULT_PORT}.`,
    timeout: `The seconds to wait for a member's answer. Default: ${TIMEOUT_SECONDS}.`,
  }),
  ...listFlags({
    peers:
      'DNS names or addresses of members, with commas. Default: PEERS, CLUSTER_PEERS, or this machine.',
  }),
];

/** The variables with the prefix `CLUSTER_` that all commands read. */
export const CONNECTION_VARIABLES: readonly string[] = [
  'CLUSTER_NAME',
  'CLUSTER_PEERS',
  'CLUSTER_PORT',
  NAMES_VARIABLE,
  ...['CLUSTER_SECRET', ...Object.values(PEM_VARIABLES)].flatMap((name) => [name, `${name}_FILE`]),
];

export const CREDENTIALS_HELP: string =
  'The secret comes from CLUSTER_SECRET, and during its change also from OLD_CLUSTER_SECRET. ' +
  `Certificates come from ${Object.values(PEM_VARIABLES).join(', ')}, as PEM. ` +
  'Add _FILE to the name of one of these variables to give the path of a file instead. ' +
  `Certificates also need ${NAMES_VARIABLE}: the DNS names to accept, with commas, or any.`;

/** The cluster to ask, and the means to reach it. */
export interface Settings {
  readonly clusterName: string;
  readonly peers: readonly Endpoint[];
  /** A peer with this port stands for all members of its machine. */
  readonly firstPort: number;
  readonly tls: TlsCredentials | undefined;
  readonly timeoutMs: number;
  /** Oddities of the settings, which may explain why no member is found or accepts them. */
  readonly hints: readonly string[];
}

/**
 * Reads the flags and the environment by the rules of a member, so that a member's variables mean
 * the same here. No error shows a secret or a key.
 *
 * @throws CommandError
 */
export async function readSettings(context: Context): Promise<Settings> {
  try {
    const options = checkedClusterOptions(await readClusterOptions(context));
    const { name } = options;
    const firstPort = Number(options.port ?? DEFAULT_PORT);
    const peers = peersOf(options, firstPort);
    return {
      clusterName: name,
      peers: peers.length > 0 ? peers : peersOf({ name, peers: THIS_MACHINE }, firstPort),
      firstPort,
      tls: credentialsOf(options),
      timeoutMs: durationMsOf(context, 'timeout', TIMEOUT_SECONDS),
      hints: optionWarnings({ ...options, secret: [options.secret].flat()[0] }),
    };
  } catch (error) {
    throw isClusterError(error) ? new CommandError(inCommandTerms(error.detail)) : error;
  }
}

/** The options that all commands share, not yet checked. */
export async function readClusterOptions({
  flags,
  env,
  network,
}: Context): Promise<ClusterOptions> {
  const name = flags.text('name') || env['CLUSTER_NAME'];
  if (!name) throw new CommandError("the cluster's name is missing; give -name or CLUSTER_NAME");
  const peerFlags = flags.list('peers').filter((text) => text.trim() !== '');
  const port = env['CLUSTER_PORT'];
  return {
    name,
    peers: peerFlags.length > 0 ? peerFlags : peersVariable(env),
    port: unquoted(flags.text('port') || (isServiceLink(port) ? '' : port)),
    ...(network === undefined ? await readCredentials(env) : { network, host: THIS_MACHINE }),
  };
}

function peersVariable(env: Context['env']): string | undefined {
  return unquoted(env['PEERS']) === '' ? env['CLUSTER_PEERS'] : env['PEERS'];
}

/** For a Service named `cluster`, Kubernetes sets `CLUSTER_PORT=tcp://10.96.0.7:80` in every pod. */
export function isServiceLink(value = ''): boolean {
  return /^(tcp|udp|sctp):\/\//.test(value);
}

/** @throws CommandError unless the flag is absent, or a number of seconds. */
export function durationMsOf({ flags }: Context, flag: string, defaultSeconds: number): number {
  const text = flags.text(flag);
  const seconds = text === undefined ? defaultSeconds : Number(text.replace(/s\s*$/, ''));
  if (seconds > 0 && seconds <= SECONDS_MAX) return Math.ceil(seconds * 1000);
  throw new CommandError(
    `-${flag} must be a number of seconds above 0, at most ${SECONDS_MAX}; it is "${text}"`,
  );
}

/** Rewrites a message for a member, which names options, for the user of the command. */
export function inCommandTerms(message: string): string {
  return withPemVariables(message)
    .replaceAll('this member', 'this command')
    .replace(/; make one with .*/, "; give the members' secret");
}

export function withPemVariables(message: string): string {
  return Object.entries(PEM_VARIABLES).reduce(
    (text, [option, variable]) => text.replace(new RegExp(`(tls\\.)?${option}`, 'g'), variable),
    message.replace('tls.names', NAMES_VARIABLE),
  );
}

async function readCredentials(
  env: Context['env'],
): Promise<Pick<ClusterOptions, 'secret' | 'tls'>> {
  const secret = await readVariable(env, 'CLUSTER_SECRET');
  const variables = Object.values(PEM_VARIABLES);
  const pems = await Promise.all(variables.map((variable) => readVariable(env, variable)));
  if (pems.every((pem) => pem === undefined)) {
    if (secret !== undefined)
      return { secret: [secret, await readVariable(env, 'OLD_CLUSTER_SECRET')] };
    throw new CommandError(
      `the secret is missing; set CLUSTER_SECRET or CLUSTER_SECRET_FILE, or for certificates ${variables.join(', ')}`,
    );
  }
  if (secret !== undefined)
    throw new CommandError('both CLUSTER_SECRET and certificates are set; unset one of them');
  const pem = (option: keyof TlsMaterial): string => {
    const variable = PEM_VARIABLES[option];
    const text = pems[variables.indexOf(variable)];
    if (text?.includes('-----BEGIN ')) return text;
    const fault = text === undefined ? 'is missing' : 'is not PEM';
    throw new CommandError(
      `${variable} ${fault}; set it to the PEM text, or ${variable}_FILE to the path of a PEM file`,
    );
  };
  return {
    tls: {
      certificatePem: pem('certificatePem'),
      privateKeyPem: pem('privateKeyPem'),
      authorityPem: pem('authorityPem'),
      names: namesOf(env),
    },
  };
}

function namesOf(env: Context['env']): ClusterCertificates['names'] {
  const text = unquoted(env[NAMES_VARIABLE]);
  if (text) return text === 'any' ? text : text.split(/[\s,]+/).filter((name) => name !== '');
  throw new CommandError(
    `${NAMES_VARIABLE} is missing. Set ${NAMES_VARIABLE}=shop.example.com, with the DNS names in the certificates of all members and clients. ` +
      `Or set ${NAMES_VARIABLE}=any to accept every certificate of the CA`,
  );
}

/** The value of a variable, or of the file that `NAME_FILE` names; undefined if it is blank. */
async function readVariable(env: Context['env'], name: string): Promise<string | undefined> {
  const value = env[name]?.trim() || undefined;
  const path = unquoted(env[`${name}_FILE`]);
  if (path === '') return value;
  if (value !== undefined)
    throw new CommandError(`both ${name} and ${name}_FILE are set; unset one of them`);
  const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    // The error's message has the path, which may be the secret itself in the wrong variable.
    const reason = getSystemErrorMap().get(error.errno ?? 0)?.[1] ?? error.code;
    throw new CommandError(`cannot read the file that ${name}_FILE names: ${reason}`);
  });
  const text = textOf(bytes, `the file that ${name}_FILE names`).trim();
  if (text !== '' || name.startsWith('OLD_')) return text || undefined;
  throw new CommandError(`the file that ${name}_FILE names is empty`);
}

/** `docker run --env-file` keeps the quotes around a value. */
export function unquoted(text = ''): string {
  return text.trim().replace(/^(["'])(.*)\1$/s, '$2');
}

import {
  checkOptions,
  nestedOptions,
  normalizeOptions,
  type OptionRule,
  type OptionRules,
  option,
  systemClock,
  warnOnce,
} from '@konsul/runtime/internal';
import { readNames } from '../calls/option-names.js';
import type { Timers } from '../calls/timers.js';
import type { Transport } from '../calls/transport.js';
import { ApiError } from '../errors.js';
import { type ConnectionOptions, type TlsOptions, tokenOf } from './connection-settings.js';
import { FollowedToken, type TokenState } from './followed-token.js';
import { type HttpTransport, type HttpTransportOptions, openPools } from './http-transport.js';

/** The way to one agent, which follows the caller's token and certificates as they change. */
export interface Connection extends HttpTransport, AsyncDisposable {
  readonly token: TokenState;
}

const anyText = option.rule('a string', (value) => typeof value === 'string');
/** Unlike the common rules, these never quote the value, which may be a secret. */
const secret =
  (wanted: string, isFit: (value: unknown) => boolean): OptionRule =>
  (value, key) =>
    isFit(value) ? undefined : `${key} must be ${wanted}; it is of type ${typeof value}`;
const pem = secret(
  'PEM, as a string or a Uint8Array',
  (value) => typeof value === 'string' || ArrayBuffer.isView(value),
);
const TLS_RULES: OptionRules<TlsOptions> = {
  required: {},
  optional: {
    ...{ ca: pem, cert: pem, key: pem },
    ...{ caFile: option.text, certFile: option.text, keyFile: option.text },
    ...{ serverName: option.text, isVerified: option.flag },
  },
};
const RULES: OptionRules<ConnectionOptions>['optional'] = {
  agent: anyText,
  token: secret('a string or a function', (value) => /^(string|function)$/.test(typeof value)),
  tokenFile: option.text,
  tls: nestedOptions(TLS_RULES),
  env: option.group,
  watchConnectionCountMax: option.integer(0, 65_535),
};

const ALIASES = { baseUrl: 'agent', url: 'agent', httpAddr: 'agent', tokenPath: 'tokenFile' };
const WHOLE_ADDRESS = 'use agent, such as "https://10.0.0.1:8501"';
const REFUSED = {
  ...{ host: WHOLE_ADDRESS, port: WHOLE_ADDRESS, secure: WHOLE_ADDRESS, scheme: WHOLE_ADDRESS },
  ...{ address: WHOLE_ADDRESS, authorityPem: 'use tls.ca', tlsConfig: 'use tls' },
  defaults: 'use token, and give datacenter to each call',
};
const TLS_NAMES = {
  call: 'tls',
  known: Object.keys(TLS_RULES.optional),
  aliases: { rejectUnauthorized: 'isVerified' },
  refused: { insecureSkipVerify: 'use isVerified: false' },
  unknown: 'keep',
} as const;

/**
 * For packages that connect to an agent: gives a function's options their known names, and checks
 * them. `rules` are those of the function's own options; one for a connection's option replaces ours.
 *
 * @param fail - throws the package's own error with the given text.
 */
export function readConnectionOptions<Options extends ConnectionOptions>(
  given: Options,
  { call, rules }: { readonly call: string; readonly rules: OptionRules<object> },
  fail: (problem: string) => never,
): Options {
  const all = { required: rules.required, optional: { ...RULES, ...rules.optional } };
  const known = Object.keys({ ...all.required, ...all.optional });
  const aliases = { ...ALIASES, ...(known.includes('timeoutMs') && { timeout: 'timeoutMs' }) };
  const perCall = 'give datacenter to each call that takes it';
  const dc = known.includes('datacenter') ? 'use datacenter' : perCall;
  const refused = { ...REFUSED, dc, datacenter: perCall };
  const report = { fail, warn: warnOnce };
  const named = normalizeOptions(given, { call, known, aliases, refused, unknown: 'keep' }, report);
  const options = named.tls
    ? { ...named, tls: normalizeOptions(named.tls, TLS_NAMES, report) }
    : named;
  checkOptions<object>(options, all, fail);
  return options;
}

/**
 * Opens a connection by options that {@link readConnectionOptions} has checked. A `transport` takes
 * the place of HTTP and of the variables; it gets no token unless the options name one.
 *
 * @throws ApiError `INVALID_ARGUMENT` for an address, a file or a key that cannot be used.
 */
export function openConnection(
  options: HttpTransportOptions & {
    readonly transport?: Transport | undefined;
    readonly clock?: Timers | undefined;
  },
): Connection {
  const { transport, clock = systemClock } = options;
  const unused =
    transport &&
    (['agent', 'tls', 'env', 'watchConnectionCountMax'] as const).find(
      (name) => options[name] !== undefined,
    );
  if (unused) throw new ApiError('INVALID_ARGUMENT', `${unused} has no effect with transport`);
  const source = tokenOf(transport ? { ...options, env: {} } : options);
  const { address, send, close } = transport
    ? { address: 'the given transport', send: transport, close: () => undefined }
    : openPools(options);
  const token = new FollowedToken(source, send, clock);
  return { address, send: token.send, close, token, [Symbol.asyncDispose]: async () => close() };
}

const TRANSPORT_NAMES = {
  call: 'createHttpTransport',
  known: [...Object.keys(RULES), 'answerBytesMax', 'connectionCountMax'],
  aliases: ALIASES,
  refused: REFUSED,
};

/**
 * Creates a transport that reuses its connections. Idle ones do not keep the process running.
 *
 * @throws ApiError `INVALID_ARGUMENT` for an address, a file or a key that cannot be used.
 */
export function createHttpTransport(options: HttpTransportOptions = {}): Connection {
  return openConnection(readNames(options, TRANSPORT_NAMES));
}

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '@konsul/runtime';
import { ApiError } from '../errors.js';

/** TLS settings for an address with `https://`. Certificates and keys are PEM. */
export interface TlsOptions {
  /**
   * The authorities that may have signed the agent's certificate. Default: the file `CONSUL_CACERT`
   * and the files in `CONSUL_CAPATH`, else those that Node trusts.
   */
  readonly ca?: string | Uint8Array | undefined;
  /** The caller's certificate. Default: the file `CONSUL_CLIENT_CERT`. */
  readonly cert?: string | Uint8Array | undefined;
  /** The key of that certificate. Default: the file `CONSUL_CLIENT_KEY`. */
  readonly key?: string | Uint8Array | undefined;
  /** The name that the agent's certificate must have. Default: `CONSUL_TLS_SERVER_NAME`, else the host. */
  readonly serverName?: string | undefined;
  /** False accepts any certificate. Default: `CONSUL_HTTP_SSL_VERIFY`, else true. */
  readonly isVerified?: boolean | undefined;
}

/** The address of an agent, and the caller's credentials. A variable `KONSUL_X` wins over `CONSUL_X`. */
export interface ConnectionOptions {
  /**
   * Such as `10.0.0.1:8500`, `https://konsul.example:8501` or `unix:///run/konsul.sock`. Default:
   * `CONSUL_HTTP_ADDR`, else `127.0.0.1:8500`.
   */
  readonly address?: string | undefined;
  /**
   * The caller's token, or a function that gives it for each call. Default: the file
   * `CONSUL_HTTP_TOKEN_FILE`, else `CONSUL_HTTP_TOKEN`.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /** Also makes `https://` the default for an address without a scheme. */
  readonly tls?: TlsOptions | undefined;
  /** The variables to read. Default: those of the process. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
}

/** The options with their defaults, and with all files read. */
export interface ConnectionSettings {
  /** As it was given but without a password, for messages. */
  readonly address: string;
  readonly place:
    | { readonly socketPath: string }
    | { readonly host: string; readonly port: string | undefined };
  /** The path before `/v1/`, for an agent behind a proxy; no slash at its end. */
  readonly pathPrefix: string;
  readonly token: NonNullable<ConnectionOptions['token']>;
  /** `user:password`, for a proxy before the agent. */
  readonly auth: string | undefined;
  /** Undefined for plain HTTP. */
  readonly tls: (Omit<TlsOptions, 'ca'> & { readonly ca: string }) | undefined;
}

type Variable = (name: string) => { readonly name: string; readonly value: string } | undefined;

/** @throws ApiError `INVALID_ARGUMENT` for an address or a file that cannot be read. */
export function connectionSettings(options: ConnectionOptions): ConnectionSettings {
  const { env = process.env } = options;
  const variable: Variable = (suffix) =>
    [`KONSUL_${suffix}`, `CONSUL_${suffix}`]
      .map((name) => ({ name, value: env[name]?.trim() ?? '' }))
      .find(({ value }) => value !== '');
  const address = options.address?.trim() || (variable('HTTP_ADDR')?.value ?? '127.0.0.1:8500');
  const token =
    options.token ?? fileOf(variable('HTTP_TOKEN_FILE')) ?? variable('HTTP_TOKEN')?.value ?? '';
  const auth = variable('HTTP_AUTH')?.value;
  const socketPath = /^unix:(?:\/\/)?(.+)$/i.exec(address)?.[1];
  if (socketPath !== undefined) {
    if (options.tls !== undefined)
      throw new ApiError('INVALID_ARGUMENT', 'tls has no effect with a Unix socket');
    return { address, place: { socketPath }, pathPrefix: '', token, auth, tls: undefined };
  }
  const usesTls =
    options.tls !== undefined || /^(1|t|true)$/i.test(variable('HTTP_SSL')?.value ?? '');
  const { url, login } = parseAddress(address, usesTls);
  if (options.tls !== undefined && url.protocol === 'http:') {
    throw new ApiError('INVALID_ARGUMENT', `tls has no effect with ${url.origin}; use https://`);
  }
  return {
    address: login === undefined ? address : url.origin,
    place: { host: url.hostname.replace(/^\[|\]$/g, ''), port: url.port || undefined },
    pathPrefix: url.pathname.replace(/(\/v1)?\/*$/, ''),
    token,
    auth: login ?? auth,
    tls: url.protocol === 'https:' ? tlsSettings(options.tls ?? {}, variable) : undefined,
  };
}

/** @returns also the `user:password` in the address, if it has one. */
function parseAddress(address: string, usesTls: boolean): { url: URL; login: string | undefined } {
  const text = address.includes('://') ? address : `${usesTls ? 'https' : 'http'}://${address}`;
  try {
    const url = new URL(text);
    const login = decodeURIComponent(`${url.username}:${url.password}`);
    if (/^https?:$/.test(url.protocol)) return { url, login: login === ':' ? undefined : login };
  } catch {
    // This error is not passed on as a cause, since it holds the password.
  }
  const shown = address.replace(/^(\w+:\/\/)?.*@/s, '$1***@');
  const hint = shown === address ? '' : ', with a percent-encoded password';
  throw new ApiError(
    'INVALID_ARGUMENT',
    `address must be like http://127.0.0.1:8500 or unix:///run/konsul.sock${hint}; it is "${shown}"`,
  );
}

function tlsSettings(tls: TlsOptions, variable: Variable): ConnectionSettings['tls'] {
  const ca =
    tls.ca ?? `${fileOf(variable('CACERT')) ?? ''}\n${folderOf(variable('CAPATH'))}`.trim();
  const authorities = typeof ca === 'string' ? ca : decodeText(ca);
  const isGiven = tls.ca !== undefined || (variable('CACERT') ?? variable('CAPATH')) !== undefined;
  if (isGiven && !authorities.includes('CERTIFICATE-----')) {
    const origin =
      tls.ca === undefined ? (variable('CACERT') ?? variable('CAPATH'))?.name : 'tls.ca';
    throw new ApiError('INVALID_ARGUMENT', `${origin} holds no certificate in PEM form`);
  }
  return {
    ca: authorities,
    cert: tls.cert ?? fileOf(variable('CLIENT_CERT')),
    key: tls.key ?? fileOf(variable('CLIENT_KEY')),
    serverName: tls.serverName ?? variable('TLS_SERVER_NAME')?.value,
    isVerified: tls.isVerified ?? !/^(0|f|false)$/i.test(variable('HTTP_SSL_VERIFY')?.value ?? ''),
  };
}

function fileOf(variable: ReturnType<Variable>): string | undefined {
  return variable && reading(variable.name, () => decodeText(readFileSync(variable.value)));
}

/** The texts of the files in a folder. Subfolders and dead links are skipped. */
function folderOf(variable: ReturnType<Variable>): string {
  if (variable === undefined) return '';
  const textOf = (name: string): string => {
    try {
      return decodeText(readFileSync(join(variable.value, name)));
    } catch {
      return '';
    }
  };
  return reading(variable.name, () => readdirSync(variable.value).map(textOf).join('\n'));
}

function reading(name: string, read: () => string): string {
  try {
    return read();
  } catch (cause) {
    throw new ApiError('INVALID_ARGUMENT', `${name}: ${(cause as Error).message}`, { cause });
  }
}

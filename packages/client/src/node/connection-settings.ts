import { decodeText } from '@konsul/runtime/internal';
import { type AgentVariables, agentVariables, parseAgentAddress } from '../calls/agent-settings.js';
import { ApiError } from '../errors.js';
import { followFile, followFolder } from './followed-file.js';

/**
 * TLS settings for an address with `https://`. Certificates and keys are PEM. Files are
 * read again for each new connection, so they may be renewed.
 */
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
  /** The path of a file, in place of `ca`. */
  readonly caFile?: string | undefined;
  /** The path of a file, in place of `cert`. */
  readonly certFile?: string | undefined;
  /** The path of a file, in place of `key`. */
  readonly keyFile?: string | undefined;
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
  readonly agent?: string | undefined;
  /**
   * The caller's token, or a function that gives it for each call. Default: the file
   * `CONSUL_HTTP_TOKEN_FILE`, else `CONSUL_HTTP_TOKEN`. If the function fails, the call is
   * `UNREACHABLE`.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /** The path of a file with the token, in place of `token`. It is read for each call. */
  readonly tokenFile?: string | undefined;
  /** Also makes `https://` the default for an address without a scheme. */
  readonly tls?: TlsOptions | undefined;
  /**
   * The variables to read. Default: those of the process. `CONSUL_HTTP_SSL` chooses TLS for `CONSUL_HTTP_ADDR`
   * and for an `agent` without a scheme, unless it is `false`, `no`, `off` or `0`.
   * `CONSUL_HTTP_AUTH` gives `user:password` for a proxy.
   */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /**
   * The most blocking queries of watches that this process holds open at the agent. Further watches
   * poll. Default 100, half of the connections that an agent accepts from one address.
   */
  readonly watchConnectionCountMax?: number | undefined;
}

/** Certificates and a key, as PEM. `ca` is empty for the authorities that Node trusts. */
export interface TlsMaterial {
  readonly ca: string;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

/** The options with their defaults. */
export interface ConnectionSettings {
  /** As it was given but without a password, for messages. */
  readonly address: string;
  readonly place:
    | { readonly socketPath: string }
    | { readonly host: string; readonly port: string | undefined };
  /** The path before `/v1/`, for an agent behind a proxy; no slash at its end. */
  readonly pathPrefix: string;
  /** `user:password`, for a proxy before the agent. */
  readonly auth: string | undefined;
  /** Undefined for plain HTTP. */
  readonly tls:
    | (Pick<TlsOptions, 'serverName' | 'isVerified'> & { readonly material: () => TlsMaterial })
    | undefined;
}

/**
 * The token of the options or the variables. That of a file is a function, since it may change.
 *
 * @throws ApiError `INVALID_ARGUMENT` for a file that cannot be read.
 */
export function tokenOf(options: ConnectionOptions): ConnectionOptions['token'] {
  const { token, tokenFile } = options;
  refuseBoth('token', token, 'tokenFile', tokenFile);
  if (token !== undefined) return token;
  const variables = agentVariables(options.env ?? process.env);
  const path =
    tokenFile === undefined ? variables.tokenFile : { name: 'tokenFile', value: tokenFile };
  if (path === undefined) return variables.token;
  return followFile(path, (text) => /^[ -~]+$/.test(text.trim()));
}

/** @throws ApiError `INVALID_ARGUMENT` for an address or a file that cannot be read. */
export function connectionSettings(options: ConnectionOptions): ConnectionSettings {
  const variables = agentVariables(options.env ?? process.env);
  const address = options.agent?.trim() || variables.address;
  const { auth } = variables;
  const usesTls = options.tls !== undefined || variables.usesTls;
  const { socketPath, url, login } = parseAgentAddress(address, usesTls, (shown) => {
    const hint = shown === address ? '' : ', with a percent-encoded password';
    throw new ApiError(
      'INVALID_ARGUMENT',
      `${options.agent ? 'agent' : 'address'} must be like http://127.0.0.1:8500 or unix:///run/konsul.sock${hint}; it is "${shown}"`,
    );
  });
  if (socketPath !== undefined) {
    if (options.tls !== undefined)
      throw new ApiError('INVALID_ARGUMENT', 'tls has no effect with a Unix socket');
    return { address, place: { socketPath }, pathPrefix: '', auth, tls: undefined };
  }
  if (options.tls !== undefined && url.protocol === 'http:') {
    throw new ApiError('INVALID_ARGUMENT', `tls has no effect with ${url.origin}; use https://`);
  }
  return {
    address: login === undefined ? address : url.origin,
    place: { host: url.hostname.replace(/^\[|\]$/g, ''), port: url.port || undefined },
    pathPrefix: url.pathname.replace(/(\/v1)?\/*$/, ''),
    auth: login ?? auth,
    tls: url.protocol === 'https:' ? tlsSettings(options.tls ?? {}, variables) : undefined,
  };
}

function tlsSettings(tls: TlsOptions, variables: AgentVariables): ConnectionSettings['tls'] {
  const source = (name: 'ca' | 'cert' | 'key'): PemSource | undefined => {
    const [pem, file] = [tls[name], tls[`${name}File`]];
    refuseBoth(`tls.${name}`, pem, `tls.${name}File`, file);
    if (pem !== undefined) {
      return { name: `tls.${name}`, read: () => (typeof pem === 'string' ? pem : decodeText(pem)) };
    }
    const path =
      file === undefined ? variables[`${name}File`] : { name: `tls.${name}File`, value: file };
    return path && { name: path.name, read: followFile(path, isWholePem) };
  };
  const folder = (tls.ca ?? tls.caFile) === undefined ? variables.caPath : undefined;
  const authorities = [
    source('ca'),
    folder && { name: folder.name, read: followFolder(folder) },
  ].filter((one) => one !== undefined);
  const readCa = (): string => authorities.map(({ read }) => read()).join('\n');
  if (authorities[0] !== undefined && !readCa().includes('CERTIFICATE-----')) {
    const problem = `${authorities[0].name} holds no certificate in PEM form`;
    throw new ApiError('INVALID_ARGUMENT', problem);
  }
  const [cert, key] = [source('cert'), source('key')];
  return {
    material: () => ({ ca: readCa(), cert: cert?.read(), key: key?.read() }),
    serverName: tls.serverName ?? variables.serverName,
    isVerified: tls.isVerified ?? variables.isVerified,
  };
}

interface PemSource {
  /** The option or the variable, for messages. */
  readonly name: string;
  readonly read: () => string;
}

function isWholePem(text: string): boolean {
  return text.lastIndexOf('-----END') > text.lastIndexOf('-----BEGIN');
}

function refuseBoth(name: string, value: unknown, otherName: string, other: unknown): void {
  if (value === undefined || other === undefined) return;
  throw new ApiError('INVALID_ARGUMENT', `give ${name} or ${otherName}, not both`);
}

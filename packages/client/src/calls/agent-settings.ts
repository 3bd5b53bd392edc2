type Variables = Readonly<Record<string, string | undefined>>;

/** A value, and the variable or option that gave it, for messages. */
export interface NamedValue {
  readonly name: string;
  readonly value: string;
}

/** The variables with which all programs find an agent. Options and flags win over them. */
export interface AgentVariables {
  readonly address: string;
  /** Whether an address without a scheme means `https://`. */
  readonly usesTls: boolean;
  readonly isVerified: boolean;
  readonly serverName: string | undefined;
  /** `user:password`, for a proxy before the agent. */
  readonly auth: string | undefined;
  readonly token: string | undefined;
  readonly tokenFile: NamedValue | undefined;
  readonly caFile: NamedValue | undefined;
  readonly caPath: NamedValue | undefined;
  readonly certFile: NamedValue | undefined;
  readonly keyFile: NamedValue | undefined;
}

/** The place of an agent. `login` is the `user:password` that the URL had. */
export type AgentAddress =
  | { readonly socketPath: string; readonly url?: undefined; readonly login?: undefined }
  | { readonly socketPath?: undefined; readonly url: URL; readonly login: string | undefined };

/** Reads `KONSUL_SUFFIX`, else `CONSUL_SUFFIX`. An empty variable counts as unset. */
export function readVariable(env: Variables, suffix: string): NamedValue | undefined {
  return [`KONSUL_${suffix}`, `CONSUL_${suffix}`]
    .map((name) => ({ name, value: env[name]?.trim() ?? '' }))
    .find(({ value }) => value !== '');
}

/**
 * Reads the variables of Consul's clients, with their defaults. A switch with an unknown value takes
 * the safe side, and no variable undoes the TLS that another one asks for.
 */
export function agentVariables(env: Variables): AgentVariables {
  const text = (suffix: string): string | undefined => readVariable(env, suffix)?.value;
  const usesTls = !/^["']?(|0|f|false|n|no|off)["']?$/i.test(text('HTTP_SSL') ?? '');
  const address = text('HTTP_ADDR') ?? '127.0.0.1:8500';
  return {
    address: usesTls ? address.replace(/^http:\/\//i, 'https://') : address,
    usesTls,
    isVerified: !/^(0|f|false)$/i.test(text('HTTP_SSL_VERIFY') ?? ''),
    serverName: text('TLS_SERVER_NAME'),
    auth: text('HTTP_AUTH'),
    token: text('HTTP_TOKEN'),
    tokenFile: readVariable(env, 'HTTP_TOKEN_FILE'),
    caFile: readVariable(env, 'CACERT'),
    caPath: readVariable(env, 'CAPATH'),
    certFile: readVariable(env, 'CLIENT_CERT'),
    keyFile: readVariable(env, 'CLIENT_KEY'),
  };
}

/**
 * Reads an address such as `10.0.0.1:8500`, `https://konsul.example` or `unix:///run/konsul.sock`.
 *
 * @param refuse - throws the caller's error. It gets the address without a password.
 */
export function parseAgentAddress(
  address: string,
  usesTls: boolean,
  refuse: (shown: string) => never,
): AgentAddress {
  const socketPath = /^unix:(?:\/\/)?(.+)$/i.exec(address)?.[1];
  if (socketPath !== undefined) return { socketPath };
  const hasScheme = /^[^/]*:\/\//.test(address);
  const text = hasScheme ? address : `${usesTls ? 'https' : 'http'}://${address}`;
  try {
    const url = new URL(text);
    const login = decodeURIComponent(`${url.username}:${url.password}`);
    [url.username, url.password] = ['', ''];
    if (/^https?:$/.test(url.protocol)) return { url, login: login === ':' ? undefined : login };
  } catch {
    // This error is not passed on as a cause, since it holds the password.
  }
  return refuse(address.replace(/^(\w+:\/\/)?.*@/s, '$1***@'));
}

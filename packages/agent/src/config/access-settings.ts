import type { SettingsOf } from './setting-fields.js';

/** Access control. */
export const aclFields = {
  isEnabled: [
    'flag',
    'Turns access control on.',
    { key: 'enabled', default: null, otherwise: 'false' },
  ],
  defaultPolicy: [
    'text',
    'Applies to requests that no rule covers. `allow` never grants the permissions to read or manage access control itself. It must be given if `enabled` is true, and `deny` needs `enabled` to be given.',
    { default: 'allow', words: ['allow', 'deny'] },
  ],
  downPolicy: [
    'text',
    'How a client agent treats a token whose cached permissions are outdated or missing while no server answers. `allow` and `deny` decide all such requests. `extend-cache` keeps using cached permissions, and applies `default_policy` to other tokens. `async-cache` does the same, and never waits for the refresh of cached permissions.',
    { default: 'extend-cache', words: ['allow', 'deny', 'extend-cache', 'async-cache'] },
  ],
  enableTokenReplication: [
    'flag',
    'Copies tokens from the primary.',
    {
      idle: 'every datacenter of a federation gets all tokens that are not local, with their secrets',
      same: true,
    },
  ],
  enableTokenPersistence: [
    'flag',
    'Stores the tokens that `konsul acl set-agent-token` gives to this agent in the data directory, so that they survive a restart.',
  ],
  enableKeyListPolicy: ['flag', 'Requires the permission `list` for lists of keys.'],
  isBootstrapDisabled: [
    'flag',
    'On servers: refuse `konsul acl bootstrap`. The bootstrap token then comes from `tokens.initial_management`.',
    { key: 'msp_disable_bootstrap', ignoresInvalid: true },
  ],
  tokenTtlMs: [
    'duration',
    'How long a client caches the permissions of a token. The shortest of `token_ttl`, `policy_ttl` and `role_ttl` applies.',
    { default: '30s' },
  ],
  policyTtlMs: [
    'duration',
    'Acts like `token_ttl`: the shortest of the three applies.',
    { default: '30s' },
  ],
  roleTtlMs: [
    'duration',
    'Acts like `token_ttl`: the shortest of the three applies.',
    { default: '30s' },
  ],
} as const;

export interface AclSettings extends SettingsOf<typeof aclFields> {
  readonly tokens: AclTokenSettings;
}

/** Settings for certificates and intentions of services. */
export const connectFields = {
  isEnabled: [
    'flag',
    'Servers issue certificates to services that ask for them.',
    { key: 'enabled', default: true },
  ],
  isRunningProxies: [
    'flag',
    'The agent runs its registered proxies in its own process, so they need no `konsul connect proxy`.',
    { key: 'run_proxies', isReloaded: true },
  ],
  proxyDrainTimeMs: [
    'duration',
    'How long a proxy that the agent runs waits for its open connections to end, after the proxy was deregistered or the agent was told to stop.',
    { default: '10s', isReloaded: true },
  ],
} as const;

export interface ConnectSettings extends SettingsOf<typeof connectFields> {
  /**
   * `default_intention_policy`: applies when no intention matches. Default: the default policy of
   * access control.
   */
  readonly defaultIntentionPolicy: 'allow' | 'deny' | undefined;
}

/** `config_entries`: configuration that applies to the whole datacenter. */
export interface ConfigEntrySettings {
  /** Entries that a new leader writes if they do not exist. Default none. */
  readonly bootstrap: readonly Readonly<Record<string, unknown>>[];
}

/** `auto_encrypt`: certificates that client agents get from the servers. */
export const autoEncryptFields = {
  isFetching: [
    'flag',
    'On clients: get a certificate from the servers, and renew it.',
    { key: 'tls' },
  ],
  isIssuing: [
    'flag',
    'On servers: issue certificates to clients that have none, and accept calls with them.',
    { key: 'allow_tls' },
  ],
  dnsNames: ['texts', "Names in a client's certificate, besides `localhost`.", { key: 'dns_san' }],
  ips: [
    'texts',
    'Addresses in the certificate of a client, besides those of loopback.',
    { key: 'ip_san' },
  ],
} as const;

export type AutoEncryptSettings = SettingsOf<typeof autoEncryptFields>;

/** Tokens that the agent itself uses. */
export const aclTokenFields = {
  initialManagement: [
    'text',
    'Secret of the bootstrap token, which has all permissions. The leader creates the token.',
    { rule: 'secret' },
  ],
  initialAgent: [
    'text',
    'Secret of a token by which agents register their nodes. The leader creates the token.',
    { rule: 'secret', isReloaded: true },
  ],
  agentRecovery: [
    'text',
    'Secret that lets its holder manage this one agent, even when no server answers.',
    { rule: 'secret', isReloaded: true },
  ],
  default: ['text', 'Used for requests without a token.', { rule: 'secret', isReloaded: true }],
  agent: [
    'text',
    "Used for the agent's own requests.",
    { rule: 'secret', otherwise: '`default`', isReloaded: true },
  ],
  dns: [
    'text',
    'Used for DNS queries.',
    { rule: 'secret', otherwise: '`default`', isReloaded: true },
  ],
  replication: [
    'text',
    'Used when this datacenter joins the federation of the primary one; needs `acl:write` there.',
    { rule: 'secret', isReloaded: true },
  ],
  configFileServiceRegistration: [
    'text',
    'Used to register the services in configuration files and their checks, if they name no token. Checks of the node use `agent`.',
    { rule: 'secret', isReloaded: true },
  ],
} as const;

export type AclTokenSettings = SettingsOf<typeof aclTokenFields> & {
  /** `dns_by_datacenter`: tokens that other datacenters have issued, by their names. Default none. */
  readonly dnsByDatacenter?: Readonly<Record<string, string>> | undefined;
};

/** `audit`: the log of requests over HTTP. */
export const auditFields = {
  isEnabled: ['flag', 'Records requests that change data, and refused ones.', { key: 'enabled' }],
  logsReads: ['flag', 'Also records requests that change nothing.', { key: 'log_reads' }],
} as const;

export interface AuditSettings extends SettingsOf<typeof auditFields> {
  /** Files by name. Default none: the lines go to the agent's log. */
  readonly sinks: Readonly<Record<string, Partial<AuditSinkSettings>>>;
}

/** A file of the audit log. */
export interface AuditSinkSettings {
  readonly path: string;
  /** Permissions of new files, in octal. Default 0600. */
  readonly mode: string;
  /** Length at which the file is rotated. Default 0: no limit. */
  readonly rotateBytes: number;
  /** Age at which the file is rotated. Default 0: no limit. */
  readonly rotateDurationMs: number;
  /** Number of rotated files that are kept. Default 0: all. */
  readonly rotateMaxFiles: number;
}

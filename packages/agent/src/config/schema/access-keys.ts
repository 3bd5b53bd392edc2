import {
  type AclSettings,
  type AclTokenSettings,
  type AuditSettings,
  type AuditSinkSettings,
  type AutoEncryptSettings,
  aclFields,
  aclTokenFields,
  auditFields,
  autoEncryptFields,
  type ConfigEntrySettings,
  type ConnectSettings,
  connectFields,
} from '../access-settings.js';
import { plainKeys } from './plain-keys.js';
import { REASONS } from './reasons.js';
import { type Fragment, harmless, idle, section } from './section.js';
import {
  blocks,
  durationMs,
  exactMap,
  mapOf,
  oneOf,
  secret,
  secretMap,
  text,
  textLike,
  type ValueKind,
  whole,
} from './values.js';

/** Marks the keys of tokens as reloadable: a running agent applies changed tokens. */
const changeable = { isReloaded: true };

export function defaultPolicy(): ValueKind<'allow' | 'deny'> {
  return oneOf('allow', 'deny');
}

export function downPolicy(): ValueKind<AclSettings['downPolicy']> {
  return oneOf('allow', 'deny', 'extend-cache', 'async-cache');
}

const tokens: ValueKind<Fragment<AclTokenSettings>> = section<AclTokenSettings>({
  ...plainKeys(aclTokenFields),
  dns_by_datacenter: [
    'dnsByDatacenter',
    secretMap(),
    'Used in place of `dns` for the DNS names in other datacenters that have tokens of their own, as in `{ hub = "SECRET" }`. Each token is sent only to its datacenter.',
    changeable,
  ],
  master: ['initialManagement', secret(), 'Older spelling of `initial_management`.'],
  agent_master: ['agentRecovery', secret(), 'Older spelling of `agent_recovery`.', changeable],
  ...harmless(REASONS.paid, {
    managed_service_provider: 'Tokens of a service provider.',
  }),
});

export const acl: ValueKind<Fragment<AclSettings>> = section<AclSettings>({
  ...plainKeys(aclFields),
  tokens: ['tokens', tokens, 'Tokens that the agent itself uses.'],
  ...harmless(REASONS.removed, {
    disabled_ttl: 'How long a client remembers that access control is off.',
    enable_legacy_policy: 'Reads rules of old releases.',
  }),
});

const sink: ValueKind<Fragment<AuditSinkSettings>> = section<AuditSinkSettings>({
  path: ['path', text(), 'The file that records are added to.'],
  mode: [
    'mode',
    textLike(/^0?[0-7]{3}$/, 'permissions such as "0600"'),
    'Permissions of new files.',
  ],
  rotate_bytes: [
    'rotateBytes',
    whole(0),
    'Length at which the file is renamed and a new one begun; 0: no limit.',
  ],
  rotate_duration: [
    'rotateDurationMs',
    durationMs(),
    'Age at which the file is renamed and a new one begun.',
  ],
  rotate_max_files: ['rotateMaxFiles', whole(0), 'Number of renamed files that are kept; 0: all.'],
  type: {
    meaning: 'The kind of sink.',
    idle: 'every sink is a file, as in Consul',
    isHarmless: true,
    same: 'file',
  },
  format: {
    meaning: 'How lines are written.',
    idle: 'records are always JSON, as in Consul',
    isHarmless: true,
    same: 'json',
  },
  delivery_guarantee: {
    meaning: 'Whether requests wait until they are written down.',
    idle: 'requests never wait for the audit log, as in Consul',
    isHarmless: true,
    same: 'best-effort',
  },
});

export const audit: ValueKind<Fragment<AuditSettings>> = section<AuditSettings>({
  ...plainKeys(auditFields),
  sink: [
    'sinks',
    mapOf(sink),
    "Files for the records, each under a name. Without any file, the records go to the agent's log.",
  ],
  ...idle('the calls between agents are not recorded', {
    rpc_enabled: 'Also records the calls that reach the server port.',
  }),
});

export const autoEncrypt: ValueKind<Fragment<AutoEncryptSettings>> = section<AutoEncryptSettings>({
  ...plainKeys(autoEncryptFields),
});

export const connect: ValueKind<Fragment<ConnectSettings>> = section<ConnectSettings>({
  ...plainKeys(connectFields),
  ...idle(
    'a new CA generates its own key and root, and has the default lifetimes; change them by `konsul connect ca set-config`',
    {
      ca_config: 'The settings of a new CA, such as its root and the lifetime of certificates.',
    },
  ),
  ca_provider: {
    meaning: 'The provider that issues certificates.',
    idle: 'only the built-in provider `consul` exists: the servers issue all certificates themselves, and hold the key',
    same: 'consul',
  },
  ...idle(
    'servers dial other datacenters directly, and can be dialled by them; `wan_gateway` puts a server behind gateways',
    {
      enable_mesh_gateway_wan_federation: 'Datacenters reach each other by gateways of the mesh.',
    },
  ),
  ...harmless(REASONS.fixed, {
    test_ca_leaf_root_change_spread: 'Spreads the renewals after a change of the root.',
  }),
  ...idle('services get no virtual addresses, and `NAME.virtual` does not resolve', {
    virtual_ip_cidr_v4: 'Network of the virtual addresses for transparent proxies.',
    virtual_ip_cidr_v6: 'Network of the virtual addresses for transparent proxies.',
  }),
  ...harmless(REASONS.removed, {
    enable_serverless_plugin: 'Support for serverless cloud functions.',
  }),
  ...harmless(`${REASONS.removed}; \`connect.run_proxies\` makes an agent run its proxies`, {
    proxy: 'Programs that agents once started as proxies.',
    proxy_defaults: 'Default settings of the proxies that agents once started.',
  }),
});

export const configEntriesSection: ValueKind<Fragment<ConfigEntrySettings>> =
  section<ConfigEntrySettings>({
    bootstrap: [
      'bootstrap',
      blocks(exactMap()),
      'Config entries that a new leader writes, unless an entry of the same kind and name exists.',
    ],
  });

import { z } from 'zod';
import type {
  ConfiguredConnect,
  ConfiguredFailover,
  ConfiguredPort,
  ConfiguredService,
  ConfiguredServiceAddress,
} from '../definitions.js';
import { isUsedAddressTag, serviceFields, WAN_FEDERATION_KEY } from '../service-fields.js';
import { check } from './check-keys.js';
import { datacenterName } from './name-values.js';
import { plainKeys } from './plain-keys.js';
import { proxyKeys } from './proxy-keys.js';
import { REASONS } from './reasons.js';
import { type Fragment, idle, type KeyTable, section } from './section.js';
import {
  blocks,
  flag,
  mapOf,
  refined,
  secret,
  text,
  textMap,
  texts,
  type ValueKind,
  value,
  whole,
} from './values.js';

export { checks } from './check-keys.js';

/** Consul starts with any number as a port, and drops its fraction. 0 stands for no port. */
function nearestPort(input: unknown): number | undefined {
  if (typeof input !== 'number') return undefined;
  const port = input < 0 || input > 65_535 ? 0 : Math.trunc(input);
  return port === input ? undefined : port;
}

const isCount = (input: unknown): input is number =>
  Number.isSafeInteger(input) && Number(input) >= 0;

/** The port of an address that Konsul only stores may be above 65535. */
function nearestTaggedPort(input: unknown, blockPath: string): number | undefined {
  const tag = blockPath.replace(/^.*?\.tagged_addresses\./s, '');
  return isCount(input) && !isUsedAddressTag(tag) ? undefined : nearestPort(input);
}

const port: ValueKind<number> = whole(0, 65_535);

/** A number has passed {@link nearestTaggedPort}, which knows the name of the address. */
const taggedPort: ValueKind<number> = value({
  expected: port.expected,
  read: (input) => (isCount(input) ? input : port.schema.safeParse(input).data),
});

/** Templates write null for an unset tag, which counts as an empty one. */
const tags: ValueKind<readonly string[]> = refined(texts(), (schema) =>
  z.preprocess((input) => (Array.isArray(input) ? input.map((tag) => tag ?? '') : input), schema),
);

const taggedAddress: ValueKind<ConfiguredServiceAddress> = refined(
  section<ConfiguredServiceAddress>({
    address: [
      'address',
      text(),
      'A host name or an IP address under `lan`, `wan` and their forms such as `wan_ipv4`; any string under another name.',
    ],
    port: ['port', taggedPort, 'The port at that address.', { nearest: nearestTaggedPort }],
  }),
  (schema) => schema.transform((parts) => ({ address: '', ...parts })),
);

const META_PAIR_COUNT_MAX = 64;

type Meta = ValueKind<Readonly<Record<string, string>>>;

/** Validates metadata: at most 64 key-value pairs, with Consul's rules for keys. */
const metaAllowing = (reservedKey?: string): Meta =>
  refined(textMap(), (schema) =>
    schema.superRefine((pairs, context) => {
      const entries = Object.entries(pairs);
      if (entries.length > META_PAIR_COUNT_MAX) {
        const message = `must have at most ${META_PAIR_COUNT_MAX} pairs, got ${entries.length}`;
        context.addIssue({ code: 'custom', message });
      }
      for (const [key, entry] of entries) {
        if (
          !/^[A-Za-z0-9_-]{1,128}$/.test(key) ||
          (key.startsWith('consul-') && key !== reservedKey)
        ) {
          const message = `key ${JSON.stringify(key)} must be 1 to 128 of A-Z a-z 0-9 _ - and not begin with consul-`;
          context.addIssue({ code: 'custom', message });
        }
        if (entry.length > 512) {
          const message = `value of ${JSON.stringify(key)} must have at most 512 characters, got ${entry.length}`;
          context.addIssue({ code: 'custom', message });
        }
      }
    }),
  );

/** The metadata of a node. */
export const meta: Meta = metaAllowing();

type Weights = NonNullable<ConfiguredService['weights']>;

const weights: ValueKind<Fragment<Weights>> = section<Weights>({
  passing: ['passing', whole(1, 65_535), 'Weight while its checks pass.', { otherwise: '1' }],
  warning: ['warning', whole(0, 65_535), 'Weight while a check has a warning.', { otherwise: '1' }],
});

const namedPort: ValueKind<ConfiguredPort> = section<ConfiguredPort>({
  name: ['name', text(), 'Name by which DNS and clients ask for the port.'],
  port: ['port', whole(1, 65_535), 'The port.'],
  default: ['isDefault', flag(), 'Whether this port is used when no name is given.'],
});

const failoverTarget: ValueKind<ConfiguredFailover> = section<ConfiguredFailover>({
  datacenter: ['datacenter', datacenterName(), 'Datacenter to fail over to. Must be given.'],
  targets: [
    'instanceCount',
    whole(0),
    'Largest number of instances from a failover datacenter in an answer; 0: all that are known.',
    { otherwise: '0' },
  ],
});

type Locality = NonNullable<ConfiguredService['locality']>;

const locality: ValueKind<Fragment<Locality>> = section<Locality>({
  region: ['region', text(), 'Region of the cloud.'],
  zone: ['zone', text(), 'Zone within the region.'],
});

const commonKeys: KeyTable<Omit<ConfiguredService, 'connect'>> = {
  id: [
    'id',
    text(),
    'Id, unique on this machine. A `sidecar_service` always gets the id of its service with `-sidecar-proxy` appended.',
    { otherwise: 'the name' },
  ],
  name: [
    'name',
    text(),
    'The name that all instances of the service share. Required, except in a `sidecar_service`, which by default gets the name of its service with `-sidecar-proxy` appended.',
  ],
  tags: ['tags', tags, 'Labels to select instances by.'],
  address: ['address', text(), 'Address of the service.', { otherwise: 'the address of the node' }],
  port: ['port', port, 'Port of the service.', { nearest: nearestPort }],
  tagged_addresses: ['taggedAddresses', mapOf(taggedAddress), 'Further addresses, such as `wan`.'],
  meta: [
    'meta',
    metaAllowing(WAN_FEDERATION_KEY),
    'Names and values shown in the catalog, at most 64.',
  ],
  weights: [
    'weights',
    weights,
    'Weights of the instance in the SRV records of DNS answers. Proxies, gateways and `@konsul/discovery` divide new connections by `passing`.',
  ],
  ...plainKeys(serviceFields),
  token: ['token', secret(), 'Token that registers it.', { otherwise: 'that of the agent' }],
  check: ['checks', blocks(check), 'A health check.'],
  checks: ['checks', blocks(check), 'Health checks.'],
  ports: [
    'ports',
    blocks(namedPort),
    'Several named ports instead of `port`. One of them is the default.',
  ],
  locality: [
    'locality',
    locality,
    'Place where it runs. The catalog shows it; it has no other effect.',
  ],
  failover: [
    'failover',
    blocks(failoverTarget),
    'Datacenters that take over while the service has no healthy instance here, the first choice first.',
  ],
  kind: ['kind', text(), 'Kind of proxy or gateway. The catalog shows it.'],
  proxy: [
    'proxy',
    proxyKeys,
    'Settings of a proxy. The built-in proxy and Envoy follow them, and `konsul validate` names those that one of them ignores.',
  ],
  datacenter: ['datacenter', datacenterName(), 'May only name the datacenter of the agent.'],
  ...idle(
    'the service is registered as an ordinary one, and its proxy applies nothing of this block',
    {
      ai: 'Marks the service as a model, an MCP server or an AI agent.',
    },
  ),
  ...idle(REASONS.oneNamespace, {
    namespace: 'The namespace that the service belongs to.',
    partition: 'The partition that the service belongs to.',
  }),
};

const connect: ValueKind<Fragment<ConfiguredConnect>> = section<ConfiguredConnect>({
  native: ['isNative', flag(), 'The service speaks the protocol of the mesh itself.'],
  sidecar_service: [
    'sidecar',
    section<NonNullable<ConfiguredConnect['sidecar']>>({
      ...commonKeys,
      connect: {
        meaning: 'How the sidecar takes part in the service mesh.',
        refused: 'a sidecar has no sidecar of its own, and is not native',
      },
    }),
    'Registers a proxy beside the service. Missing settings are derived from the service. The agent runs the proxy if `connect.run_proxies` is on; otherwise start it with `konsul connect proxy -sidecar-for ID`.',
  ],
});

const anyService: ValueKind<Fragment<ConfiguredService>> = section<ConfiguredService>({
  ...commonKeys,
  connect: ['connect', connect, 'How the service takes part in the service mesh.'],
});

const service: ValueKind<ConfiguredService> = refined(anyService, (schema) =>
  schema.transform((definition, context): ConfiguredService => {
    if (definition.name !== undefined && definition.name !== '') {
      return { ...definition, name: definition.name };
    }
    context.issues.push({ code: 'custom', input: definition, message: 'must have a name' });
    return z.NEVER;
  }),
);

/** Services of this machine. */
export const services: ValueKind<readonly ConfiguredService[]> = blocks(service);

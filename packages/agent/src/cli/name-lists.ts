// The lists from which similar names are suggested.
import type { NameList } from './suggestions.js';

export const datacenterNames: NameList = {
  word: 'datacenter',
  isLocal: true,
  read: (client) => client.call('GET /v1/catalog/datacenters'),
};

export const nodeNames: NameList = {
  word: 'node',
  read: async (client) => (await client.call('GET /v1/catalog/nodes')).map(({ Node }) => Node),
};

export const serviceNames: NameList = {
  word: 'service',
  read: async (client) => Object.keys(await client.call('GET /v1/catalog/services')),
};

/** The services of all datacenters. */
export const globalServiceNames: NameList = {
  word: 'service',
  read: async (client) =>
    Object.keys(await client.call('GET /v1/catalog/services', { query: { dc: '*' } })),
};

/** The ids of the agent's own services. */
export const serviceIds: NameList = {
  word: 'service id',
  read: async (client) => Object.keys(await client.call('GET /v1/agent/services')),
};

/** The services that intentions name; they need not be registered. */
export const intentionEnds: NameList = {
  word: 'service',
  read: async (client) =>
    (await client.call('GET /v1/connect/intentions')).flatMap((one) => [
      one.SourceName,
      one.DestinationName,
    ]),
};

export const policyNames: NameList = {
  word: 'policy',
  read: async (client) => (await client.call('GET /v1/acl/policies')).map(({ Name }) => Name),
};

export const roleNames: NameList = {
  word: 'role',
  read: async (client) => (await client.call('GET /v1/acl/roles')).map(({ Name }) => Name),
};

export const authMethodNames: NameList = {
  word: 'auth method',
  read: async (client) => (await client.call('GET /v1/acl/auth-methods')).map(({ Name }) => Name),
};

export const templateNames: NameList = {
  word: 'template',
  read: async (client) => Object.keys(await client.call('GET /v1/acl/templated-policies')),
};

export const rolloutIds: NameList = {
  word: 'rollout',
  read: async (client) => (await client.call('GET /v1/rollouts')).map(({ ID }) => ID),
};

/** The members of the agent's LAN pool, or of the WAN pool. */
export function memberNames(isWan: boolean): NameList {
  const query = { wan: isWan, segment: isWan ? undefined : '_all' };
  return {
    word: 'node',
    read: async (client) =>
      ((await client.call('GET /v1/agent/members', { query })) ?? []).map(({ Name }) => Name),
  };
}

/** The config entries of a kind. */
export function entryNames(kind: string): NameList {
  return {
    word: 'config entry',
    read: async (client) =>
      (await client.call('GET /v1/config/:kind', { params: { kind } })).map(({ Name }) => Name),
  };
}

/** The keys in the folder of a key. */
export function keysBeside(key: string): NameList {
  const params = { key: key.slice(0, key.lastIndexOf('/') + 1) };
  return {
    word: 'key',
    read: async (client) =>
      (await client.find('GET /v1/kv/*key?keys', { params, query: { separator: '/' } })) ?? [],
  };
}

// The data, the rules and the URLs of the shape `tokens`. Their names are close to each other, so
// that an inexact comparison of names shows.

export const KEYS: readonly string[] = [
  'acme',
  'acme/a',
  'acme/secret',
  'acme/deep/b',
  'acme/é',
  'acme/a b',
  'acme-x/c',
  'Acme/d',
  'ü/e',
];

export interface Instance {
  readonly node: string;
  readonly service: string;
  readonly tag: string;
  /** The service for which it is a proxy. */
  readonly destination?: string;
}

export const INSTANCES: readonly Instance[] = [
  { node: 'n1', service: 'web', tag: 'blue' },
  { node: 'n2', service: 'web', tag: 'green' },
  { node: 'n3', service: 'Web', tag: 'blue' },
  { node: 'n1', service: 'db', tag: 'blue' },
  { node: 'n2', service: 'proxy', tag: 'green', destination: 'web' },
];

const rule = (subject: string, name: string, policy: string): string =>
  `${subject} "${name}" { policy = "${policy}" }\n`;
const NODES = rule('node_prefix', '', 'read');
const SERVICES = rule('service_prefix', '', 'read');

export const READS_EVERYTHING: string = NODES + SERVICES + rule('key_prefix', '', 'list');

/** A policy has one of these for keys, and one of the next for the catalog. */
export const KEY_RULES: readonly string[] = [
  '',
  rule('key_prefix', '', 'read'),
  rule('key_prefix', '', 'deny'),
  rule('key_prefix', 'acme', 'list'),
  rule('key_prefix', 'acme/', 'list'),
  rule('key_prefix', 'acme/', 'read') + rule('key', 'acme', 'read'),
  rule('key_prefix', 'acme/', 'deny') + rule('key', 'acme/a', 'read'),
  rule('key', 'acme', 'list'),
  rule('key', 'acme', 'deny'),
  rule('key', 'acme/a', 'deny'),
  rule('key', 'acme/secret', 'deny'),
  rule('key', 'acme/é', 'deny'),
  rule('key', 'acme/a b', 'deny'),
  rule('key_prefix', 'acme-x/', 'deny'),
  rule('key_prefix', 'acme/deep/', 'deny'),
  rule('key_prefix', 'Acme', 'deny'),
  rule('key_prefix', 'ü', 'deny'),
];

export const CATALOG_RULES: readonly string[] = [
  '',
  NODES,
  SERVICES,
  NODES + rule('service', 'web', 'read'),
  NODES + rule('service', 'Web', 'read'),
  NODES + rule('service_prefix', '', 'deny') + rule('service', 'web', 'read'),
  SERVICES + rule('node', 'n1', 'read'),
  rule('service', 'web', 'deny'),
  rule('service', 'Web', 'deny'),
  rule('service', 'proxy', 'deny'),
  rule('service_prefix', 'd', 'deny'),
  rule('node', 'n2', 'deny'),
  rule('node_prefix', 'n', 'deny'),
];

/** A URL below `/v1/`, and the data whose change should change its answer. */
export interface Question {
  readonly url: string;
  readonly keys?: readonly string[];
}

const ofKey = (url: string, key: string): Question => ({ url: `kv/${url}`, keys: [key] });
const ofPrefix = (url: string, prefix: string): Question => ({
  url: `kv/${url}`,
  keys: KEYS.filter((key) => key.startsWith(prefix)),
});

export const KEY_QUESTIONS: readonly Question[] = [
  ofKey('acme', 'acme'),
  ofKey('acme/a', 'acme/a'),
  ofKey('acme/secret?raw', 'acme/secret'),
  ofKey('acme%2Fs%65cret', 'acme/secret'),
  ofKey('acme/%C3%A9', 'acme/é'),
  ofKey('acme/a%20b?raw', 'acme/a b'),
  ofPrefix('?recurse', ''),
  ofPrefix('?keys&separator=/', ''),
  ofPrefix('acme?recurse', 'acme'),
  ofPrefix('acme?keys', 'acme'),
  ofPrefix('acme?keys&separator=/', 'acme'),
  ofPrefix('acme/?recurse', 'acme/'),
  ofPrefix('%61cme%2F?recurse', 'acme/'),
  ofPrefix('acme/?keys&separator=/', 'acme/'),
  ofPrefix('acme/de?keys', 'acme/de'),
  ofPrefix('%C3%BC?recurse', 'ü'),
];

export const CATALOG_QUESTIONS: readonly Question[] = [
  'catalog/services',
  'catalog/nodes',
  'catalog/nodes?filter=Node%20matches%20%22%5En%22',
  'catalog/service/web',
  'catalog/service/Web?tag=blue',
  'catalog/connect/web',
  'catalog/node/n2',
  'catalog/node-services/n1',
  'health/service/web',
  'health/service/WEB?passing',
  'health/service/web?tag=green',
  'health/service/web?filter=Service.Port%20!%3D%201',
  'health/connect/web',
  'health/checks/web',
  'health/node/n2',
  'health/state/any',
  'health/state/critical',
].map((url) => ({ url }));

export function withParameter(url: string, parameter: string): string {
  return parameter === '' ? url : `${url}${url.includes('?') ? '&' : '?'}${parameter}`;
}

import { compileWholePattern } from '@konsul/runtime/core/internal';

/** The parameters of each provider besides `provider` and `port`. Source: HashiCorp's go-discover. */
const PARAMETERS = {
  aws: 'access_key_id addr_type ecs_cluster ecs_family endpoint region secret_access_key service session_token tag_key tag_value',
  azure:
    'client_id endpoint msft_telemetry_opt_in resource_group secret_access_key subscription_id tag_name tag_value tenant_id vm_scale_set',
  dns: 'name server',
  file: 'path',
  gce: 'credentials_file endpoint label_key label_value project_name tag_value zone_pattern',
  k8s: 'field_selector host_network kubeconfig label_selector namespace',
  srv: 'domain proto server service',
} as const;

export type ProviderName = keyof typeof PARAMETERS;
export type JoinParameters = Readonly<Record<string, string | undefined>>;

/** A text such as `provider=aws tag_key=role tag_value=konsul`, which stands for the addresses that it finds. */
export interface JoinQuery {
  readonly provider: ProviderName;
  /** Only parameters with a value; an empty one counts as missing. */
  readonly parameters: JoinParameters;
}

/**
 * The required parameters by provider. A query must contain all parameters of at least one of its
 * provider's groups.
 */
const NEEDED: Readonly<Record<ProviderName, readonly (readonly string[])[]>> = {
  aws: [['tag_key', 'tag_value']],
  azure: [
    ['tag_name', 'tag_value'],
    ['resource_group', 'vm_scale_set'],
  ],
  dns: [['name']],
  file: [['path']],
  gce: [['tag_value'], ['label_key', 'label_value']],
  k8s: [[]],
  srv: [['service', 'domain']],
};

/** The values that some parameters may have, as a pattern and in words. */
const FORMS: Readonly<Record<string, readonly [RegExp, string]>> = {
  addr_type: [/^(private_v4|public_v4|public_v6)$/, 'private_v4, public_v4 or public_v6'],
  endpoint: [/^(https?:\/\/)?[^\s/@?#]+(\/[^\s?#]*)?$/i, 'a URL without a user and a query'],
  host_network: [/^(1|t|true|0|f|false)$/i, 'true or false'],
  // The region is restricted to these characters because it becomes part of a host name.
  region: [/^[a-z\d-]+$/, 'a name like eu-west-1'],
};

const SECRETS = ['access_key_id', 'secret_access_key', 'session_token'];
/**
 * Parameters that name a file on the agent's machine, or a server that would receive the machine's
 * credentials.
 */
const OF_MACHINE = ['credentials_file', 'endpoint', 'kubeconfig', 'path', 'server'];
/**
 * Matches `key=value`, where the value is quoted or a single word. If a space follows `=`, the next
 * word is the value unless it begins the next pair.
 */
const PAIR =
  /\s*([\w-]+)\s*=(?:\s*("(?:[^"\\]|\\.)*"|'[^']*')|\s+(?![\w-]+\s*=)([^\s"']\S*)|([^\s"']\S*|(?!\s*["'])))(?=\s|$)/gy;

/** Whether an entry of a join list is meant as a query, and not as an address or a template of addresses. */
export function isJoinQuery(text: string): boolean {
  return text.includes('=') && !text.trimStart().startsWith('{{');
}

/**
 * Parses a query.
 *
 * @returns the query, or a text that says what is wrong with it. That text never quotes a secret.
 */
export function parseJoinQuery(text: string): JoinQuery | string {
  const pairs = pairsOf(text);
  if (typeof pairs === 'string') return pairs;
  const { provider: named = '', ...parameters } = Object.fromEntries(pairs);
  if (!Object.hasOwn(PARAMETERS, named.toLowerCase())) {
    const names = Object.keys(PARAMETERS).join(', ');
    return `needs provider= with one of ${names}${named && `, got ${JSON.stringify(named)}`}`;
  }
  const query = { provider: named.toLowerCase() as ProviderName, parameters };
  const problem = unknownIn(query) ?? missingIn(query) ?? malformedIn(query);
  return problem === undefined ? query : `provider=${query.provider} ${problem}`;
}

/** An entry of a join list as logs and the API show it: with `hidden` for each secret. */
export function withoutSecrets(text: string): string {
  if (!isJoinQuery(text)) return text;
  const query = parseJoinQuery(text);
  if (typeof query === 'string') return '(a provider with its parameters)';
  const pairs = Object.entries(query.parameters).map(([key, value = '']) => {
    const shown = /[\s="'\\]/.test(value) ? JSON.stringify(value) : value;
    return `${key}=${SECRETS.includes(key) ? 'hidden' : shown}`;
  });
  return [`provider=${query.provider}`, ...pairs].join(' ');
}

/** The values of a query that no message may show. */
export function secretsOf({ parameters }: JoinQuery): readonly string[] {
  return SECRETS.flatMap((key) => parameters[key] ?? []);
}

/**
 * Returns the reason why a query may not be stored through the API, or undefined if it may. A
 * stored query can be read back. Its author must also not be able to make a server read the
 * server's own files, or send its credentials elsewhere.
 */
export function storedQueryProblem(text: string): string | undefined {
  const query = parseJoinQuery(text);
  if (typeof query === 'string') return query;
  const key = [...SECRETS, ...OF_MACHINE].find((name) => name in query.parameters);
  return (
    key &&
    `cannot store ${key}: each server takes credentials, files and endpoints from its own environment`
  );
}

function pairsOf(text: string): ReadonlyMap<string, string> | string {
  const pairs = new Map<string, string>();
  let end = 0;
  for (const [whole, name = '', quoted, spaced, word] of text.matchAll(PAIR)) {
    const key = name.toLowerCase();
    const value = quoted === undefined ? (spaced ?? word ?? '') : unquoted(quoted);
    if (pairs.has(key)) return `has ${key} twice`;
    if (value !== '') pairs.set(key, value);
    end += whole.length;
  }
  if (text.slice(end).trim() === '') return pairs;
  return `needs key=value after character ${end}; put a value with spaces in double quotes`;
}

/**
 * Removes the quotes around a value. In double quotes, a backslash escapes a quote or a backslash.
 * Any other backslash is kept, as a pattern or a path needs it.
 */
function unquoted(quoted: string): string {
  const inner = quoted.slice(1, -1);
  return quoted.startsWith('"') ? inner.replace(/\\(["\\])/g, '$1') : inner;
}

function unknownIn({ provider, parameters }: JoinQuery): string | undefined {
  const known = [...PARAMETERS[provider].split(' '), 'port'];
  const unknown = Object.keys(parameters).find((key) => !known.includes(key));
  return unknown && `has no parameter ${unknown}; there are ${known.join(', ')}`;
}

function missingIn({ provider, parameters }: JoinQuery): string | undefined {
  const groups = NEEDED[provider];
  const isGiven = (key: string): boolean => key in parameters;
  const pairs = [
    ...groups,
    ...(provider === 'aws' ? [['access_key_id', 'secret_access_key']] : []),
  ];
  const half = pairs.find((group) => group.some(isGiven) && !group.every(isGiven));
  if (half !== undefined) return `needs both ${half.join(' and ')}`;
  const wholeCount = groups.filter((group) => group.every(isGiven)).length;
  const choice = groups.map((group) => group.join(' and ')).join(', or ');
  if (wholeCount === 0) return `needs ${choice}`;
  return wholeCount > 1 && provider === 'azure' ? `needs either ${choice}` : undefined;
}

function malformedIn({ provider, parameters }: JoinQuery): string | undefined {
  const { port = '1', service, addr_type: type = 'private_v4', zone_pattern: zones } = parameters;
  if (!/^[1-9]\d*$/.test(port) || Number(port) > 65_535) return 'needs 1 to 65535 as its port';
  for (const [key, [form, words]] of Object.entries(FORMS)) {
    const value = parameters[key];
    if (value !== undefined && !form.test(value)) return `needs ${words} as its ${key}`;
  }
  if (provider === 'aws' && !/^(ec2|ecs)$/.test(service ?? 'ec2')) {
    return 'needs ec2 or ecs as its service';
  }
  if (service === 'ecs' && type !== 'private_v4') return 'finds only private_v4 with service=ecs';
  const ofEcs = ['ecs_cluster', 'ecs_family'].find((key) => key in parameters);
  if (ofEcs !== undefined && service !== 'ecs') return `needs service=ecs for ${ofEcs}`;
  if ('session_token' in parameters && !('access_key_id' in parameters)) {
    return 'needs access_key_id and secret_access_key for session_token';
  }
  // Use our own regular expression engine, so that no pattern can take exponential time: an area
  // stores its query, and every server runs it.
  const pattern = compileWholePattern(zones ?? '');
  return pattern.type === 'failure'
    ? `needs a regular expression as its zone_pattern: ${pattern.message}`
    : undefined;
}

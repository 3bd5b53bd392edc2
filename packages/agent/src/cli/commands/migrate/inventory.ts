import { createHash } from 'node:crypto';
import type { HttpRequest } from '@konsul/client/fetch';
import { AgentError } from '../../../errors.js';
import { HIDDEN, RESERVED_ID_PREFIX } from '../../../features/access/acl/built-in.js';
import { isMirrorNode } from '../../../features/data/catalog/mirror-nodes.js';
import {
  CANNOT_RUN_OUTPUT,
  SERVER_SERVICE,
} from '../../../features/data/catalog/reserved-names.js';
import { kindNames } from '../../../features/mesh/config-entries/kinds.js';
import { INTENTIONS_KIND } from '../../../features/mesh/intentions/model.js';
import { FORMER_RULES_MARK } from '../../../features/operations/snapshots/consul/scoped-rules.js';
import { type CommandClient, unexpected } from '../../http-client.js';

type Json = Readonly<Record<string, unknown>>;

/** The hashes of an object's fields. Fields with zero values are missing. */
export type Fingerprint = Readonly<Record<string, string>>;

/** The objects of one kind, as pairs of name and fingerprint. */
export type Objects = readonly (readonly [name: string, fields: Fingerprint])[];

/** A datacenter's objects by their kinds, such as `key`. */
export type Inventory = Readonly<Record<string, Objects>>;

/** The field that marks a check that its agent cannot run, whatever its status was at Consul. */
export const CANNOT_RUN = 'CannotRun';

/** How many objects are read at a time. */
const READ_COUNT = 16;
/** Fields that only one of the programs has, or that say nothing about the data. */
const IGNORED = /^(?:Hash|Precedence|Namespace|Partition)$/;
/** The same for the keys of metadata, whose other names the users choose. */
const IGNORED_META = /^[ck]onsul-version$/;
const GRANTS = 'Policies ServiceIdentities NodeIdentities TemplatedPolicies Description';
const INDEXES = 'CreateIndex ModifyIndex';

/**
 * Reads a datacenter through the API that both programs have. It shares no code with the import,
 * so that a mistake of the import shows as a difference.
 */
export async function readInventory(client: CommandClient): Promise<Inventory> {
  const api = new Lists(client);
  const isOwn = ({ Node }: Json): boolean => !isMirrorNode(String(Node));
  const nodes = (await api.list('catalog/nodes')).filter(isOwn);
  const services = (await api.details(nodes, 'catalog/node', 'Node')).flatMap(
    ({ Node, Services }) =>
      Object.values((Services ?? {}) as Record<string, Json>)
        .filter(({ ID }) => ID !== SERVER_SERVICE)
        .map((one) => ({
          ...one,
          Port: portOf(one),
          Path: `${(Node as Json)['Node']}/${one['ID']}`,
        })),
  );
  const checks = (await api.list('health/state/any')).filter(isOwn).map((one) => ({
    ...one,
    Path: `${one['Node']}/${one['CheckID']}`,
    // The type does not tell: a write with the node's token changes only status and output.
    [CANNOT_RUN]: one['Type'] !== 'alias' && String(one['Output']).includes(CANNOT_RUN_OUTPUT),
  }));
  const intentions = (await api.list('connect/intentions', NO_MESH)).map((one) => ({
    ...one,
    Path: `${one['SourcePeer'] ? `${one['SourcePeer']}/` : ''}${one['SourceName']} => ${one['DestinationName']}`,
  }));
  // The id of a query is its secret, so messages name only the beginning.
  const queries = (await api.list('query')).map((one) => ({
    ...one,
    Path: `${String(one['ID']).slice(0, 8)}...`,
  }));
  const [authority] = await api.list('connect/ca/roots', NO_MESH);
  const roots = listOf(authority?.['Roots']).map((root) => ({ ...authority, ...root }));
  return {
    key: objects(await api.list('kv/?recurse'), 'Key', `Value Flags Session LockIndex ${INDEXES}`),
    node: objects(nodes, 'Node', 'ID Address Meta'),
    service: objects(
      services,
      'Path',
      'Service Kind Tags Address Port Meta Weights EnableTagOverride Proxy Connect',
    ),
    check: objects(checks, 'Path', `Name Status ServiceID Notes ${CANNOT_RUN}`),
    session: objects(
      await api.list('session/list'),
      'ID',
      'Name Node Behavior TTL LockDelay Checks NodeChecks ServiceChecks',
    ),
    'prepared query': objects(queries, 'Path', 'ID Name Session Token Template Service DNS'),
    intention: objects(intentions, 'Path', 'ID Action Permissions Description Meta'),
    'config entry': await readEntries(api),
    'root certificate': objects(roots, 'ID', 'RootCert Active TrustDomain'),
    ...(await readAccess(api)),
  };
}

const NO_MESH = /Connect must be enabled/i;
const NO_ACL = /ACL support disabled/i;
const NO_KIND = /invalid config entry kind|enterprise/i;

async function readEntries(api: Lists): Promise<Objects> {
  const entries: Json[] = [];
  for (const kind of kindNames().filter((one) => one !== INTENTIONS_KIND)) {
    entries.push(...(await api.list(`config/${kind}`, NO_KIND)));
  }
  return entries.map(({ Kind, Name = '', CreateIndex: _c, ModifyIndex: _m, ...content }) => [
    // Consul shows the only entry of this kind without a name.
    `${Kind}/${Kind === 'mesh' ? '' : Name}`,
    fingerprintOf(content, Object.keys(content)),
  ]);
}

/** Consul shows no `Port` beside named ports, and Konsul shows the default one. */
function portOf({ Port, Ports }: Json): unknown {
  return Port || listOf(Ports).find(({ Default }) => Default)?.['Port'];
}

/** The text of a policy as Consul had it. The import keeps it as comments if it rewrites the rules. */
function withFormerRules(policy: Json): Json {
  const rules = String(policy['Rules'] ?? '');
  const at = rules.indexOf(`\n${FORMER_RULES_MARK}\n`);
  if (at < 0) return policy;
  const lines = rules.slice(at + FORMER_RULES_MARK.length + 2).split('\n');
  return { ...policy, Rules: lines.map((line) => line.slice('# '.length)).join('\n') };
}

async function readAccess(api: Lists): Promise<Inventory> {
  const list = (path: string): Promise<readonly Json[]> => api.list(`acl/${path}`, NO_ACL);
  const withLinks = (owner: Json): Json => {
    const ids = (field: string): unknown =>
      listOf(owner[field])
        .map(({ ID }) => ID)
        .sort();
    return { ...owner, Policies: ids('Policies'), Roles: ids('Roles') };
  };
  const policies = (await list('policies')).filter(
    ({ ID }) => !String(ID).startsWith(RESERVED_ID_PREFIX),
  );
  const tokens = await api.details(await list('tokens'), 'acl/token', 'AccessorID');
  if (tokens.some(({ SecretID }) => SecretID === HIDDEN)) throw hiddenPart('acl/token');
  const withExpiry = (token: Json): Json => ({
    ...token,
    // The programs print other time zones and numbers of digits.
    ExpirationTime: Math.max(0, Date.parse(String(token['ExpirationTime']))),
  });
  const methods = await api.details(await list('auth-methods'), 'acl/auth-method', 'Name');
  return {
    policy: objects(
      (await api.details(policies, 'acl/policy', 'ID')).map(withFormerRules),
      'ID',
      'Name Description Rules Datacenters',
    ),
    role: objects((await list('roles')).map(withLinks), 'ID', `Name ${GRANTS}`),
    token: objects(
      tokens.map(withLinks).map(withExpiry),
      'AccessorID',
      `SecretID Local ExpirationTime AuthMethod Roles Rules ${GRANTS}`,
    ),
    'auth method': objects(methods, 'Name', 'Type Config MaxTokenTTL TokenLocality'),
    'binding rule': objects(
      await list('binding-rules'),
      'ID',
      'AuthMethod Selector BindType BindName BindVars',
    ),
  };
}

const PLAIN_GET: Omit<HttpRequest, 'target'> = {
  method: 'GET',
  headers: {},
  token: undefined,
  body: undefined,
  signal: undefined,
  timeoutMs: undefined,
  onData: undefined,
  isBackground: false,
};

class Lists {
  readonly #client: CommandClient;

  constructor(client: CommandClient) {
    this.#client = client;
  }

  /** @param absent matches the error of an agent that does not have the feature. */
  async list(path: string, absent?: RegExp): Promise<readonly Json[]> {
    const response = await this.#client.exchange({ ...PLAIN_GET, target: `/v1/${path}` });
    const text = new TextDecoder().decode(response.body);
    if (response.status !== 200 && absent?.test(text)) return [];
    if (response.status === 404 && path.startsWith('kv/')) return [];
    if (response.status !== 200) throw unexpected(response);
    if (this.#client.hiddenPartsOf(response) !== 'none') throw hiddenPart(path);
    // Flags use all 64 bits, and a number would round them.
    const exact = path.startsWith('kv/') ? text.replace(/("Flags": ?)([1-9]\d*)/g, '$1"$2"') : text;
    return listOf(JSON.parse(exact));
  }

  /** Reads the listed objects one by one, since lists lack their rules, secrets and services. */
  async details(listed: readonly Json[], path: string, id: string): Promise<readonly Json[]> {
    const whole: Json[] = [];
    for (let at = 0; at < listed.length; at += READ_COUNT) {
      const paths = listed
        .slice(at, at + READ_COUNT)
        .map((one) => `${path}/${encodeURIComponent(String(one[id]))}`);
      const answers = await Promise.all(
        paths.map((one) => this.list(one, /not found|does not exist/i)),
      );
      whole.push(...answers.flat());
    }
    return whole;
  }
}

function hiddenPart(path: string): AgentError {
  const detail = `access control hides a part of /v1/${path}: use a management token`;
  return new AgentError('INVALID_USAGE', detail);
}

function listOf(value: unknown): readonly Json[] {
  return value === null || value === undefined ? [] : ([value].flat() as Json[]);
}

function objects(list: readonly Json[], name: string, fields: string): Objects {
  return list.map((one) => [String(one[name]), fingerprintOf(one, fields.split(' '))]);
}

function fingerprintOf(object: Json, fields: readonly string[]): Fingerprint {
  const used = normalised(Object.fromEntries(fields.map((name) => [name, object[name]])));
  return Object.fromEntries(
    Object.entries(used ?? {}).map(([name, value]) => [
      name,
      createHash('sha256').update(JSON.stringify(value)).digest('base64url').slice(0, 16),
    ]),
  );
}

/** A value with sorted fields and without zero values, which the programs print differently. */
function normalised(value: unknown, ignored: RegExp = IGNORED): unknown {
  if (Array.isArray(value))
    return value.length === 0 ? undefined : value.map((one) => normalised(one));
  if (typeof value !== 'object' || value === null)
    return value === '0s' ? undefined : value || undefined;
  const fields = Object.entries(value)
    .map(
      ([name, inner]) =>
        [name, normalised(inner, name.endsWith('Meta') ? IGNORED_META : IGNORED)] as const,
    )
    .filter(([name, inner]) => inner !== undefined && !ignored.test(name))
    .sort(([one], [other]) => (one < other ? -1 : 1));
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

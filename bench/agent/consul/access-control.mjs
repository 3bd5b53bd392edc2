// Access control as a fleet uses it, set up in the same way at Konsul and at Consul 1.7: a policy
// that all tokens share, and the settings and TTL checks to which it gives access.
import { forEach } from '../../../test/support/load/fleet.mjs';
import { HttpConnection, requestJson } from '../../../test/support/load/http-connection.mjs';
import { until } from '../datacenter.mjs';
import { range, VALUE_BYTES, writeOperations } from '../speed/data.mjs';

export const FOLDER_COUNT = 100;
export const KEYS_PER_FOLDER = 5;
export const TTL_CHECK_COUNT = 50;
export const SHARED_POLICY = 'app';
/** A token's secret is this prefix and the token's number in twelve digits. */
export const SECRET_PREFIX = '00000000-0000-4000-8000-';

const MANAGEMENT_TOKEN = `${SECRET_PREFIX}aaaaaaaaaaaa`;
const RULE_COUNT = 100;
const TOKEN_WRITER_COUNT = 64;
const USED_RULES = [
  'key_prefix "app/" { policy = "read" }',
  'service_prefix "local-" { policy = "write" }',
  'session_prefix "" { policy = "write" }',
];
/** The value of the gossip tag `acls` while an agent of Consul 1.7 still uses its legacy ACLs. */
const LEGACY_MODE = '2';

/** The options of a cluster with access control. */
export const WITH_ACCESS_CONTROL = {
  token: MANAGEMENT_TOKEN,
  settings: {
    primary_datacenter: 'dc1',
    acl: {
      enabled: true,
      default_policy: 'deny',
      tokens: { master: MANAGEMENT_TOKEN, agent: MANAGEMENT_TOKEN },
    },
  },
};

export const secretOf = (number) => SECRET_PREFIX + String(number).padStart(12, '0');

export const put = (endpoint, path, body) =>
  requestJson(endpoint, 'PUT', path, JSON.stringify(body));

/** The body that creates a token with the shared policy and one service identity. */
export function tokenWithIdentity(ServiceName) {
  return { Policies: [{ Name: SHARED_POLICY }], ServiceIdentities: [{ ServiceName }] };
}

export function untilTokensWork(cluster) {
  return until('all agents have left the legacy ACLs', async () => {
    const members = await requestJson(cluster.http(0), 'GET', '/v1/agent/members');
    const ready = members.filter(({ Tags }) => Tags.acls !== LEGACY_MODE);
    return ready.length === cluster.numbers.length;
  });
}

/** Waits until all agents accept tokens, and writes the shared policy and the folders `app/N/`. */
export async function writePolicyAndFolders(cluster) {
  const server = cluster.http(0);
  await untilTokensWork(cluster);
  const unused = range(RULE_COUNT - USED_RULES.length).map(
    (team) => `key_prefix "team/${team}/" { policy = "read" }`,
  );
  const Rules = [...USED_RULES, ...unused].join('\n');
  await put(server, '/v1/acl/policy', { Name: SHARED_POLICY, Rules });
  const Value = Buffer.alloc(VALUE_BYTES, 'x').toString('base64');
  const keysOf = (folder) => range(KEYS_PER_FOLDER).map((key) => `app/${folder}/k${key}`);
  const set = (Key) => ({ KV: { Verb: 'set', Key, Value } });
  await writeOperations(server, range(FOLDER_COUNT).flatMap(keysOf).map(set));
}

/** Creates tokens from their bodies. No transaction takes them, so many are written at once. */
export async function writeTokens(endpoint, bodies) {
  const left = bodies.map((body) => Buffer.from(JSON.stringify(body))).reverse();
  const write = async () => {
    const connection = new HttpConnection(endpoint);
    try {
      while (left.length > 0) {
        const { status, body } = await connection.request('PUT', '/v1/acl/token', left.pop());
        if (status !== 200) throw new Error(`a token was not created: ${status} ${body}`);
      }
    } finally {
      connection.close();
    }
  };
  await Promise.all(range(TOKEN_WRITER_COUNT).map(write));
}

/** Registers the services `local-N` at an agent, each with a TTL check. */
export function registerTtlChecks(endpoint, count) {
  const Check = { TTL: '1h', Status: 'passing' };
  return forEach(count, (number) =>
    put(endpoint, '/v1/agent/service/register', { Name: `local-${number}`, Check }),
  );
}

export const heartbeatPath = (number) => `/v1/agent/check/pass/service:local-${number}`;

/** The number of times that `mark` occurs in a string or a buffer. */
export function countOf(mark, content) {
  let count = 0;
  for (let at = content.indexOf(mark); at >= 0; at = content.indexOf(mark, at + 1)) count += 1;
  return count;
}

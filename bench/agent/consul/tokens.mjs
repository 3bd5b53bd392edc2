// The row with access control: common requests, each with one of many tokens at random.
import { forEach } from '../../../test/support/load/fleet.mjs';
import { contentOf, HttpConnection } from '../../../test/support/load/http-connection.mjs';
import { until } from '../datacenter.mjs';
import { INSTANCE_COUNT, range, SERVICE_COUNT, writeData } from '../speed/data.mjs';
import {
  countOf,
  FOLDER_COUNT,
  heartbeatPath,
  KEYS_PER_FOLDER,
  put,
  registerTtlChecks,
  secretOf,
  TTL_CHECK_COUNT,
  tokenWithIdentity,
  WITH_ACCESS_CONTROL,
  writePolicyAndFolders,
  writeTokens,
} from './access-control.mjs';
import { bySide, rateAndCpu, withClusters } from './clusters.mjs';
import { REPEATED_READ } from './requests.mjs';
import { wrkLoad } from './wrk-load.mjs';

export const TOKEN_COUNT = 500;
const SESSION_COUNT = 100;
/** The row has many requests, so a round gets only this share of `secs`. */
const ROUND_SHARE = 1 / 2;

/** By the names that `--requests` accepts. The fields are those of `wrkLoad`. */
export const TOKEN_REQUESTS = {
  health: REPEATED_READ,
  catalog: {
    path: '/v1/catalog/service/svc{choice}',
    choices: SERVICE_COUNT,
    mark: '"ServiceID":',
    markCount: INSTANCE_COUNT,
  },
  key: { path: '/v1/kv/app/{choice}/k0', choices: FOLDER_COUNT, mark: '"Key":' },
  folder: {
    path: '/v1/kv/app/{choice}/?recurse',
    choices: FOLDER_COUNT,
    mark: '"Key":',
    markCount: KEYS_PER_FOLDER,
  },
  leader: { path: '/v1/status/leader', choices: 1, mark: '127.0.0.1:' },
  'agent-services': {
    path: '/v1/agent/services',
    choices: 1,
    mark: '"ID":"local-',
    markCount: TTL_CHECK_COUNT,
  },
  heartbeat: { method: 'PUT', path: heartbeatPath('{choice}'), choices: TTL_CHECK_COUNT },
  'session-renewal': {
    method: 'PUT',
    path: '/v1/session/renew/{choice}',
    choices: SESSION_COUNT,
    mark: '"TTL":',
    choosesSession: true,
  },
};

/** @returns the ids of the sessions that it creates. */
async function fill(cluster, tokenCount) {
  const server = cluster.http(0);
  await writePolicyAndFolders(cluster);
  await writeData(server);
  await registerTtlChecks(server, TTL_CHECK_COUNT);
  const tokenOf = (number) => ({
    SecretID: secretOf(number),
    ...tokenWithIdentity(`svc${number % SERVICE_COUNT}`),
  });
  await writeTokens(server, range(tokenCount).map(tokenOf));
  const createSession = () => put(server, '/v1/session/create', { TTL: '1h' });
  await until("the server's node takes sessions", createSession);
  return await forEach(SESSION_COUNT, async () => (await createSession()).ID);
}

/** A token that lacks a permission gets a shorter list with status 200, which wrk would count. */
async function assertWholeAnswers(endpoint, request) {
  const { method = 'GET', choices, names, mark, markCount = 1 } = request;
  const connection = new HttpConnection(endpoint);
  try {
    for (const number of range(request.tokenCount)) {
      const path = request.path.replace('{choice}', names[number % choices] ?? number % choices);
      const answer = await connection.request(method, path, undefined, secretOf(number));
      const content = contentOf(answer);
      const isWhole = answer.status === 200 && (!mark || countOf(mark, content) === markCount);
      if (isWhole) continue;
      throw new Error(`${path} has the answer ${answer.status} ${content.subarray(0, 300)}`);
    }
  } finally {
    connection.close();
  }
}

export function measureTokens(options) {
  const { requests, tokens: tokenCount } = options;
  const known = Object.keys(TOKEN_REQUESTS);
  for (const name of requests) {
    if (!known.includes(name)) throw new Error(`there is no request "${name}"; there are ${known}`);
  }
  const secs = options.secs * ROUND_SHARE;
  return withClusters(options, WITH_ACCESS_CONTROL, async (clusters) => {
    const sessions = new Map();
    await bySide(clusters, async (one) => sessions.set(one, await fill(one, tokenCount)));
    const lines = [];
    for (const name of requests) {
      const requestAt = (cluster) => {
        const names = TOKEN_REQUESTS[name].choosesSession ? sessions.get(cluster) : [];
        return { ...TOKEN_REQUESTS[name], tokenCount, names };
      };
      await bySide(clusters, (cluster) => assertWholeAnswers(cluster.http(0), requestAt(cluster)));
      const loadOf = (cluster) => wrkLoad(cluster.http(0), { ...requestAt(cluster), mark: '' });
      const measure = `${tokenCount} tokens, ${name.replace('-', ' ')}`;
      lines.push(...(await rateAndCpu(measure, { clusters, loadOf }, { ...options, secs })));
    }
    return lines;
  });
}

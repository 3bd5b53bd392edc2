import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, done, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { type ReadersOf, record, text } from '../../../kit/http/json-decode.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { hasReason } from '../../../request/request-error.js';
import { catalogDatacenters } from '../../data/catalog/endpoints.js';
import { isLeftOut } from '../../links/areas/trust.js';
import type { RouteContext } from '../../route-context.js';
import {
  type KeyringOperation,
  type KeyringRequest,
  type KeyringResult,
  keyringOperate,
} from './endpoints.js';

const RELAY_FACTOR_MAX = 5;

const keyBody = record({ Key: text } satisfies ReadersOf<api.KeyringRequest>);

/** Routes by which operators see and change the gossip keys in every pool of every datacenter. */
export function keyringRoutes(context: RouteContext): readonly TypedRoute[] {
  const change =
    (operation: KeyringOperation) =>
    async (request: ApiRequest): Promise<ApiResponse<never>> => {
      if (request.isOn('local-only')) {
        throw new HttpError(400, 'argument error: LocalOnly can only be used for List operations');
      }
      const { Key: key } = await request.json(keyBody);
      const isForced = operation !== 'install' && request.isOn('force');
      await operate(context, request, { operation, key, isForced });
      return done();
    };
  return [
    {
      path: '/v1/operator/keyring',
      summary:
        'Lists gossip keys; POST installs one, PUT makes it the one in use, DELETE removes it.',
      methods: {
        GET: async (request) => {
          const asked = { operation: 'list', key: '', isForced: false };
          const results = await operate(context, request, asked);
          return json(results.map(resultView));
        },
        POST: change('install'),
        PUT: change('use'),
        DELETE: change('remove'),
      },
    },
  ];
}

/**
 * Executes an operation in all pools at the same time.
 *
 * @throws HttpError 500 that names every pool and member that failed.
 */
async function operate(
  { requester, config }: RouteContext,
  request: ApiRequest,
  asked: Pick<KeyringRequest, 'operation' | 'key' | 'isForced'>,
): Promise<readonly KeyringResult[]> {
  const { options } = request;
  const relayFactor = relayFactorOf(request);
  const ask = async (datacenter: string, isWan: boolean): Promise<readonly KeyringResult[]> => {
    const question = { ...asked, isWan, relayFactor };
    const isOverview = asked.operation === 'list' && datacenter !== request.datacenter;
    try {
      return await requester.serve(keyringOperate, question, {
        ...options,
        datacenter,
        isOverview,
      });
    } catch (error) {
      if (datacenter === config.datacenter) throw error;
      if (hasReason(error, 'RUNS_CONSUL')) return [];
      if (isLeftOut(error)) {
        request.leaveOut(datacenter, error);
        return [];
      }
      // Record an unreachable datacenter as a failed pool, so that the final error can list it
      // together with the other failures.
      return [unreached(datacenter, isWan, error)];
    }
  };
  const { datacenter: own } = config;
  const pool = poolOf(request, own);
  const isLocal = request.isOn('local-only') || pool !== undefined;
  const datacenters = isLocal ? [own] : await requester.serve(catalogDatacenters, {}, options);
  const askWanPools = async (): Promise<readonly KeyringResult[]> => {
    const first = await ask(own, true);
    const covered = new Set([own, ...first.flatMap((result) => result.datacenters)]);
    const rest = datacenters.filter((name) => !covered.has(name)).map((name) => ask(name, true));
    return oncePerPool([...first, ...(await Promise.all(rest)).flat()]);
  };
  const pools = datacenters.map((datacenter) => ask(datacenter, pool === 'wan'));
  const results = (await Promise.all(isLocal ? pools : [askWanPools(), ...pools])).flat();
  const failures = results.flatMap((result) => failureLines(result, own));
  if (failures.length === 0) return results;
  const count = failures.length === 1 ? '1 error' : `${failures.length} errors`;
  const list = failures.map((line) => `\t* ${line}\n`).join('');
  throw new HttpError(500, `${count} occurred:\n${list}\n`);
}

/** Keeps one of the equal results that the datacenters of one WAN pool give. */
function oncePerPool(results: readonly KeyringResult[]): readonly KeyringResult[] {
  const pools = results.map(({ datacenter, datacenters }) => String(datacenters) || datacenter);
  return results.filter(({ error }, at) => error !== '' || pools.indexOf(pools[at] ?? '') === at);
}

/** The one pool of this datacenter that the request is limited to. */
function poolOf(request: ApiRequest, own: string): 'lan' | 'wan' | undefined {
  if (!request.query.has('pool')) return undefined;
  const given = request.text('pool');
  if (request.datacenter !== '' && request.datacenter !== own) {
    throw new HttpError(400, `pool means a pool of "${own}"; ask an agent of the other datacenter`);
  }
  if (given === 'lan' || given === 'wan') return given;
  throw new HttpError(400, `pool must be lan or wan, got ${JSON.stringify(given)}`);
}

function relayFactorOf(request: ApiRequest): number {
  const given = request.text('relay-factor');
  if (given === '') return 0;
  const factor = Number(given);
  if (Number.isInteger(factor) && factor >= 0 && factor <= RELAY_FACTOR_MAX) return factor;
  throw new HttpError(
    400,
    `Error parsing relay factor: must be in range: [0, ${RELAY_FACTOR_MAX}]`,
  );
}

function unreached(datacenter: string, isWan: boolean, cause: unknown): KeyringResult {
  const error = cause instanceof Error ? cause.message : String(cause);
  return {
    isWan,
    datacenter,
    segment: '',
    datacenters: [],
    memberCount: 0,
    keys: [],
    messages: [],
    error,
    failedServers: [],
    failedClients: [],
  };
}

function failureLines(
  { isWan, datacenter, segment, error, messages }: KeyringResult,
  own: string,
): string[] {
  if (error === '') return [];
  const wan = datacenter === own ? 'WAN' : `${datacenter} (WAN)`;
  const pool = isWan ? wan : `${datacenter} (LAN)${segment === '' ? '' : ` [${segment}]`}`;
  return [`${pool} error: ${error}`, ...messages.map(({ member, text }) => `${member}: ${text}`)];
}

function resultView(result: KeyringResult): api.KeyringResponse {
  const { isWan, datacenter, segment, keys, messages, memberCount } = result;
  const { failedServers, failedClients } = result;
  const spoken = messages.filter(({ text }) => text !== '');
  return {
    WAN: isWan,
    Datacenter: datacenter,
    Segment: segment,
    ...(spoken.length === 0
      ? {}
      : ({
          Messages: Object.fromEntries(spoken.map(({ member, text }) => [member, text])),
        } satisfies Partial<api.KeyringResponse>)),
    Keys: Object.fromEntries(keys.map(({ key, memberCount }) => [key, memberCount])),
    PrimaryKeys: Object.fromEntries(
      keys.filter(({ primaryCount }) => primaryCount > 0).map((key) => [key.key, key.primaryCount]),
    ),
    NumNodes: memberCount,
    ...(failedServers.length > 0 &&
      ({ FailedServers: failedServers } satisfies Partial<api.KeyringResponse>)),
    ...(failedClients.length > 0 &&
      ({ FailedClients: failedClients } satisfies Partial<api.KeyringResponse>)),
  };
}

import type * as api from '@konsul/client/api';
import { randomUuid } from '@konsul/runtime/internal';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, json, text } from '../../../kit/http/api-response.js';
import {
  datacenterName,
  flag,
  list,
  optional,
  type ReadersOf,
  record,
  text as textField,
} from '../../../kit/http/json-decode.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { RequestError } from '../../../request/request-error.js';
import { describeFindings } from '../../agent-findings.js';
import type { RouteContext } from '../../route-context.js';
import { areaApply, areaCheckTls, areaGet, areaJoin, areaList, areaMembers } from './endpoints.js';
import { areaJoinResultView, areaMemberView, areaView } from './views.js';

const areaBody = record({
  ID: textField,
  PeerDatacenter: datacenterName,
  RetryJoin: optional(list(textField)),
  UseTLS: optional(flag),
  RelayTo: optional(list(datacenterName)),
  Tenant: optional(flag),
  TokenInOverviews: optional(flag),
} satisfies ReadersOf<api.Area>);

const joinBody = list(textField);

/** The routes of network areas. */
export function areaRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/operator/area',
      summary: 'Lists network areas; POST creates one.',
      methods: {
        POST: (request) => createArea(context, request),
        GET: (request) =>
          answerRead(context, request, {
            endpoint: areaList,
            query: {},
            answer: (areas) => json(areas.map(areaView)),
          }),
      },
    },
    {
      path: '/v1/operator/area/:id',
      summary: 'Reads, changes or deletes a network area.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: areaGet,
            query: { name: request.parameter('id') },
            answer: (areas) =>
              areas.length === 0
                ? text(404, `No area found with ID "${request.parameter('id')}"`)
                : json(areas.map(areaView)),
          }),
        PUT: (request) => updateArea(context, request),
        DELETE: (request) => deleteArea(context, request),
      },
    },
    {
      path: '/v1/operator/area/:id/join',
      summary: 'Joins servers of the other datacenter, whose addresses the body lists.',
      methods: { PUT: (request) => joinArea(context, request) },
    },
    {
      path: '/v1/operator/area/:id/members',
      summary: 'The servers in a network area.',
      methods: { GET: (request) => listMembers(context, request) },
    },
  ];
}

async function createArea(
  { requester, config, rng }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'POST /v1/operator/area'>> {
  const body = await request.json(areaBody);
  const id = randomUuid(rng);
  const { Tenant: isTenant = false, TokenInOverviews: hasTokenInOverviews = false } = body;
  const definition = {
    id,
    datacenter: request.datacenter || config.datacenter,
    peerDatacenter: body.PeerDatacenter,
    retryJoin: body.RetryJoin ?? [],
    useTls: body.UseTLS ?? false,
    relayTo: body.RelayTo ?? [],
    ...(body.UseTLS === undefined ? { isTlsByDefault: true } : {}),
  };
  const command =
    isTenant || hasTokenInOverviews
      ? ({ type: 'area-create-with-trust', ...definition, isTenant, hasTokenInOverviews } as const)
      : ({ type: 'area-create', ...definition } as const);
  await requester.write(areaApply, command, request.options);
  return json({ ID: id });
}

/** Changes an area. Fields that are not given stay unchanged. */
async function updateArea(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/operator/area/:id'>> {
  const body = await request.json(areaBody);
  const id = request.parameter('id');
  const { value } = await requester.read(areaGet, { name: id }, request.options);
  const [existing] = value;
  if (existing === undefined) return text(404, `No area found with ID "${id}"`);
  for (const [field, given, is] of [
    ['ID', body.ID, existing.id],
    ['PeerDatacenter', body.PeerDatacenter, existing.peerDatacenter],
  ] as const) {
    if (given === '' || given.toLowerCase() === is.toLowerCase()) continue;
    return text(
      400,
      `${field} of an area cannot change: it is "${is}", got ${JSON.stringify(given)}`,
    );
  }
  const { UseTLS: useTls = existing.useTls } = body;
  const { RetryJoin: retryJoin = existing.retryJoin } = body;
  const { RelayTo: relayTo = existing.relayTo ?? [] } = body;
  const { isTenant: wasTenant = false, hasTokenInOverviews: hadToken = false } = existing;
  const { Tenant: isTenant = wasTenant, TokenInOverviews: hasTokenInOverviews = hadToken } = body;
  const isForced = request.isOn('force');
  const isCheckDue = useTls && !existing.useTls && !isForced;
  const unchecked = isCheckDue
    ? await refuseCutOff(requester, existing.peerDatacenter, request.options)
    : [];
  const answer = {
    ID: id,
    ...(unchecked.length > 0 && { Unchecked: unchecked }),
  };
  if (isTenant !== wasTenant || hasTokenInOverviews !== hadToken) {
    const change = { id, useTls, retryJoin, relayTo, isTenant, hasTokenInOverviews };
    await requester.write(
      areaApply,
      { type: 'area-change-with-trust', ...change },
      request.options,
    );
    return json(answer);
  }
  const command =
    body.RetryJoin === undefined && body.RelayTo === undefined
      ? ({ type: 'area-update', id, useTls } as const)
      : ({ type: 'area-change', id, useTls, retryJoin, relayTo } as const);
  await requester.write(areaApply, command, request.options);
  return json(answer);
}

/**
 * Refuses to turn TLS on while a server of the area cannot use it.
 *
 * @returns the servers that were not checked, with the reasons.
 */
async function refuseCutOff(
  requester: RouteContext['requester'],
  peerDatacenter: string,
  options: ApiRequest['options'],
): Promise<readonly string[]> {
  const findings = await requester.serve(areaCheckTls, { name: peerDatacenter }, options);
  const cutOff = describeFindings(findings, 'cut-off');
  if (cutOff.length === 0) return describeFindings(findings, 'unchecked');
  throw new RequestError(
    'INVALID',
    `UseTLS would cut off ${cutOff.join('; ')}. First give the servers of both datacenters certificates that the others trust, and restart them. Nothing was changed; -force (?force) changes it anyway`,
    { reason: 'CONFLICT' },
  );
}

async function deleteArea(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'DELETE /v1/operator/area/:id'>> {
  const id = request.parameter('id');
  await requester.write(areaApply, { type: 'area-delete', id }, request.options);
  return done();
}

async function joinArea(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/operator/area/:id/join'>> {
  const addresses = await request.json(joinBody);
  const areaId = request.parameter('id');
  const results = await requester.serve(areaJoin, { areaId, addresses }, request.options);
  return json(results.map(areaJoinResultView));
}

async function listMembers(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/operator/area/:id/members'>> {
  const areaId = request.parameter('id');
  const members = await requester.serve(areaMembers, { areaId }, request.options);
  return json(members.map(areaMemberView));
}

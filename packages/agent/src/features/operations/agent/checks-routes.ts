import type { AclRight } from '../../../kit/access-rules.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import {
  agentlessCallerOf,
  checksOf,
  needsLocalAgent,
} from '../../data/agentless/agent/agentless-caller.js';
import { checkRegistrationBody, statusOf, ttlReportBody } from '../../data/catalog/check-body.js';
import { checkSchema } from '../../data/catalog/filter-schemas.js';
import { filterOf } from '../../data/catalog/list-query.js';
import type { LocalCheck, TtlReport } from '../../data/catalog/local-services.js';
import type { CheckStatus } from '../../data/catalog/model.js';
import { checkView } from '../../data/catalog/node-views.js';
import { noteUnusedContainer } from '../../data/catalog/unused-input.js';
import { listInstances } from './instance-lists.js';
import type { AgentRouteContext } from './local-agent.js';
import {
  changeOwn,
  demandOwn,
  listOwn,
  onCheck,
  toRegisterCheck,
  unknownCheck,
} from './local-rights.js';
import { refuseRemoteScripts } from './remote-scripts.js';

/** The rights to change a check: on its service, or on the node if the check has no service. */
const changing: readonly AclRight[] = ['service:write', 'node:write'];

/** The routes of this agent's checks. */
export function agentCheckRoutes(context: AgentRouteContext): readonly TypedRoute[] {
  const { services } = context.local;
  const report = (verb: 'pass' | 'warn' | 'fail', status: CheckStatus): TypedRoute => ({
    path: `/v1/agent/check/${verb}/*`,
    summary: `Reports a TTL check as ${status}.`,
    rights: { PUT: changing },
    methods: {
      PUT: async (request: ApiRequest) => {
        const id = request.requiredTail('Missing check ID');
        const news = { status, output: request.text('note') };
        if (await agentlessCallerOf(context, request)?.heartbeat(id, news)) return done();
        await demandCheck(context, request, id);
        await services.updateTtl(id, news);
        return done();
      },
    },
  });
  return [
    {
      path: '/v1/agent/checks',
      summary: 'The checks of this agent, by id.',
      rights: { GET: ['service:read', 'node:read'] },
      methods: { GET: (request) => listChecks(context, request) },
    },
    {
      path: '/v1/agent/check/register',
      summary: 'Adds a check to this agent, or replaces it.',
      rights: { PUT: changing },
      methods: { PUT: (request) => registerCheck(context, request) },
    },
    {
      path: '/v1/agent/check/deregister/*',
      summary: 'Removes a check of this agent.',
      rights: { PUT: changing },
      methods: {
        PUT: async (request) => {
          const id = request.requiredTail('Missing check ID');
          const caller = agentlessCallerOf(context, request);
          if (await caller?.edit({ type: 'remove-check', checkId: id })) return done();
          await demandCheck(context, request, id);
          await services.deregisterCheck(id);
          return done();
        },
      },
    },
    report('pass', 'passing'),
    report('warn', 'warning'),
    report('fail', 'critical'),
    {
      path: '/v1/agent/check/update/*',
      summary: 'Sets the status and output of a TTL check to those in the body.',
      rights: { PUT: changing },
      methods: { PUT: (request) => updateCheck(context, request) },
    },
  ];
}

async function registerCheck(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/agent/check/register'>> {
  const { services } = context.local;
  const check = await request.json(checkRegistrationBody);
  noteUnusedContainer(request, [check]);
  const caller = agentlessCallerOf(context, request);
  if (caller !== undefined) {
    if (!check.serviceId) throw needsLocalAgent('A check without a ServiceID');
    if (await caller.edit({ type: 'add-check', id: check.serviceId, check })) return done();
  }
  await refuseRemoteScripts(context.config, request, [check]);
  await changeOwn(
    request,
    () => toRegisterCheck(check, services, context.config.nodeName),
    () => services.registerCheck(check, check.token ?? request.ownToken),
  );
  return done();
}

async function listChecks(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/agent/checks'>> {
  const shown = {
    demandOf: (check: LocalCheck) => onCheck(check, 'read'),
    viewOf: checkView,
    filter: filterOf(request, checkSchema),
  };
  const caller = agentlessCallerOf(context, request);
  if (caller === undefined) {
    return await listOwn(context, request, { things: context.local.services.checks(), ...shown });
  }
  return await listInstances(context, request, {
    caller,
    indexed: { CheckID: 'check', ServiceID: 'id', ServiceName: 'name' },
    entriesOf: (instance) => checksOf(instance).map((check) => [check.checkId, check] as const),
    ...shown,
  });
}

async function demandCheck(
  { local, config }: AgentRouteContext,
  request: ApiRequest,
  id: string,
): Promise<void> {
  const check = local.services.checks().get(id);
  await demandOwn(request, check && onCheck(check, 'write'), {
    node: config.nodeName,
    unknown: () => unknownCheck(id),
  });
}

async function updateCheck(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/agent/check/update/*id'>> {
  const id = request.requiredTail('Missing check ID');
  const body = await request.json(ttlReportBody);
  const caller = agentlessCallerOf(context, request);
  if (await caller?.heartbeat(id, reportOf(body))) return done();
  await demandCheck(context, request, id);
  await context.local.services.updateTtl(id, reportOf(body));
  return done();
}

function reportOf(body: { readonly Status: string; readonly Output: string }): TtlReport {
  const refusal = `Invalid check status: '${body.Status}'`;
  const status = statusOf(body.Status, refusal);
  if (status === undefined) throw new HttpError(400, refusal);
  return { status, output: body.Output };
}

import { createHash } from 'node:crypto';
import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { waitForChange } from '../../../kit/http/wait-for-change.js';
import { agentlessCallerOf, needsLocalAgent } from '../../data/agentless/agent/agentless-caller.js';
import { serviceSchema } from '../../data/catalog/filter-schemas.js';
import { filterOf } from '../../data/catalog/list-query.js';
import type { MaintenanceRequest, ServiceRegistration } from '../../data/catalog/local-services.js';
import type { ServiceDefinition } from '../../data/catalog/model.js';
import { serviceRegistrationBody } from '../../data/catalog/service-body.js';
import { agentServiceView } from '../../data/catalog/service-view.js';
import { noteUnusedContainer } from '../../data/catalog/unused-input.js';
import { listInstances } from './instance-lists.js';
import type { AgentRouteContext } from './local-agent.js';
import {
  changeOwn,
  demandOwn,
  listOwn,
  onService,
  toRegister,
  unknownService,
} from './local-rights.js';
import { refuseRemoteScripts } from './remote-scripts.js';

/** The routes of this agent's services. */
export function agentServiceRoutes(context: AgentRouteContext): readonly TypedRoute[] {
  const { config } = context;
  const { services } = context.local;
  const viewOf = keptViews(config.datacenter);
  return [
    {
      path: '/v1/agent/services',
      summary: 'The services of this agent, by id.',
      rights: { GET: ['service:read'] },
      methods: { GET: (request) => listServices(context, request, viewOf) },
    },
    {
      path: '/v1/agent/service/*',
      summary: 'One service of this agent; with `hash`, waits until the service has changed.',
      rights: { GET: ['service:read'] },
      methods: { GET: (request) => getService(context, request) },
    },
    {
      path: '/v1/agent/service/register',
      summary: 'Adds a service with its checks to this agent, or replaces it.',
      rights: { PUT: ['service:write', 'node:write'] },
      methods: { PUT: (request) => registerService(context, request) },
    },
    {
      path: '/v1/agent/service/deregister/*',
      summary: 'Removes a service of this agent with its checks.',
      rights: { PUT: ['service:write', 'node:write'] },
      methods: {
        PUT: async (request) => {
          const id = request.requiredTail('Missing service ID');
          const caller = agentlessCallerOf(context, request);
          if (await caller?.edit({ type: 'deregister', id })) return done();
          await demandService(context, request, id);
          await services.deregisterService(id);
          return done();
        },
      },
    },
    {
      path: '/v1/agent/service/maintenance/*',
      summary: 'Begins or ends the maintenance of a service.',
      rights: { PUT: ['service:write', 'node:write'] },
      methods: { PUT: (request) => setMaintenance(context, request) },
    },
    {
      path: '/v1/agent/maintenance',
      summary: 'Begins or ends the maintenance of the node.',
      rights: { PUT: ['node:write'] },
      methods: {
        PUT: async (request) => {
          if (agentlessCallerOf(context, request)) throw needsLocalAgent('Maintenance of a node');
          await request.demand({ resource: 'node', name: config.nodeName, access: 'write' });
          await services.setNodeMaintenance(maintenanceOf(request));
          return done();
        },
      },
    },
  ];
}

async function setMaintenance(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/agent/service/maintenance/*id'>> {
  const id = request.requiredTail('Missing service ID');
  const caller = agentlessCallerOf(context, request);
  if (caller !== undefined) {
    const { isEnabled, reason } = maintenanceOf(request);
    if (await caller.edit({ type: 'maintenance', id, isEnabled, reason })) return done();
  }
  await demandService(context, request, id);
  await context.local.services.setServiceMaintenance(id, maintenanceOf(request));
  return done();
}

async function demandService(
  { local, config }: AgentRouteContext,
  request: ApiRequest,
  id: string,
): Promise<void> {
  const service = local.services.services().get(id);
  await demandOwn(request, service && onService(service.service, 'write'), {
    node: config.nodeName,
    unknown: () => unknownService(id),
  });
}

type ServiceViewOf = (service: ServiceDefinition) => api.AgentService;

/** Builds each view once: programs poll the list, and a changed service is a new object. */
function keptViews(datacenter: string): ServiceViewOf {
  const views = new WeakMap<ServiceDefinition, api.AgentService>();
  return (service) => {
    const view = views.get(service) ?? agentServiceView(service, datacenter);
    views.set(service, view);
    return view;
  };
}

async function listServices(
  context: AgentRouteContext,
  request: ApiRequest,
  viewOf: ServiceViewOf,
): Promise<AnswerTo<'GET /v1/agent/services'>> {
  const shown = {
    demandOf: ({ service }: ServiceDefinition) => onService(service, 'read'),
    viewOf,
    filter: filterOf(request, serviceSchema),
  };
  const caller = agentlessCallerOf(context, request);
  if (caller === undefined) {
    return await listOwn(context, request, { things: context.local.services.services(), ...shown });
  }
  return await listInstances(context, request, {
    caller,
    indexed: { ID: 'id', Service: 'name' },
    entriesOf: ({ service }) => [[service.id, service] as const],
    ...shown,
  });
}

/**
 * Answers with one service. If the request has the hash of an earlier answer, waits until the
 * service differs from it.
 */
async function getService(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/agent/service/*id'>> {
  const id = request.requiredTail('Missing service ID');
  const known = request.text('hash');
  const describe = (service: ServiceDefinition): FoundService => {
    const view = agentServiceView(service, context.config.datacenter);
    return { name: service.service, hash: contentHash(view), view };
  };
  const caller = agentlessCallerOf(context, request);
  const instance = await caller?.get(id, ({ service }) => describe(service).hash === known);
  if (instance !== undefined) return serviceAnswer(describe(instance.service));
  const read = (): FoundService | undefined => {
    const service = context.local.services.services().get(id);
    return service && describe(service);
  };
  if (known !== '') {
    await demandSight(request, read());
    await waitForChange(context, request, {
      isSo: () => read()?.hash !== known,
      onChange: (listener) => context.local.services.onChange(listener),
    });
  }
  const found = read();
  await demandSight(request, found);
  return found === undefined ? text(404, `unknown service ID: ${id}`) : serviceAnswer(found);
}

function serviceAnswer({ hash, view }: FoundService): AnswerTo<'GET /v1/agent/service/*id'> {
  return json<api.AgentService>({ ...view, ContentHash: hash }, { 'X-Consul-Contenthash': hash });
}

interface FoundService {
  readonly name: string;
  readonly hash: string;
  readonly view: api.AgentService;
}

async function demandSight(request: ApiRequest, found: FoundService | undefined): Promise<void> {
  await request.demand(...(found === undefined ? [] : [onService(found.name, 'read')]));
}

function contentHash(view: object): string {
  return createHash('sha256').update(JSON.stringify(view)).digest('hex').slice(0, 16);
}

async function registerService(
  context: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/agent/service/register'>> {
  const { local, config } = context;
  const body = await request.json(serviceRegistrationBody);
  const allChecks = [...body.checks, ...(body.sidecar?.checks ?? [])];
  noteUnusedContainer(request, allChecks);
  const registration: ServiceRegistration = {
    service: body.service,
    checks: body.checks,
    // If the request has no token, store none: the agent's default token is used then, and may
    // change later.
    token: body.token || request.ownToken,
    replaceExistingChecks: request.isOn('replace-existing-checks'),
    ...(body.sidecar === undefined ? {} : { sidecar: body.sidecar }),
  };
  const caller = agentlessCallerOf(context, request);
  if (caller !== undefined) {
    await caller.register(registration);
    return done();
  }
  await refuseRemoteScripts(config, request, allChecks);
  await changeOwn(
    request,
    () => toRegister(registration, local.services, config.nodeName),
    () => local.services.registerService(registration),
  );
  return done();
}

function maintenanceOf(request: ApiRequest): MaintenanceRequest {
  const enable = request.text('enable');
  if (enable === '') throw new HttpError(400, 'Missing value for enable');
  if (!/^(1|t|T|true|TRUE|True|0|f|F|false|FALSE|False)$/.test(enable)) {
    throw new HttpError(400, `Invalid value for enable: ${JSON.stringify(enable)}`);
  }
  const { ownToken: token } = request;
  return { isEnabled: /^(1|t)/i.test(enable), reason: request.text('reason'), token };
}

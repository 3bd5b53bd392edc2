import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, json } from '../../../kit/http/api-response.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { hasReason, RequestError } from '../../../request/request-error.js';
import { listSidecars } from './agent/list-sidecars.js';
import type { SidecarContext } from './agent/own-sidecars.js';

export function sidecarRoutes(context: SidecarContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/internal/sidecars/*',
      summary:
        'The state of each sidecar proxy of a service at its agent: connected, closed, absent or unknown.',
      methods: {
        async GET(request) {
          const service = request.requiredTail('Missing service name');
          const question = { service, node: request.text('node') };
          return json(await listSidecars(context, question, request.options));
        },
      },
    },
    {
      path: '/v1/agent/sidecar/*',
      summary:
        'Tells the agent that a registered proxy runs. The built-in proxy calls it every 10 s.',
      rights: { PUT: ['service:write'] },
      methods: { PUT: (request) => takeHeartbeat(context, request) },
    },
  ];
}

/** A refused heartbeat counts, too: a proxy whose token is refused admits nobody. */
async function takeHeartbeat(
  { local }: SidecarContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/agent/sidecar/*id'>> {
  const id = request.requiredTail('Missing proxy ID');
  const service = local.services.services().get(id)?.proxy?.destinationServiceName;
  if (!service)
    throw new RequestError('NOT_FOUND', `no proxy "${id}" is registered with this agent`);
  try {
    await request.demand({ resource: 'service', name: service, access: 'write' });
  } catch (error) {
    const isDenied = error instanceof RequestError && error.code === 'DENIED';
    if (isDenied && !hasReason(error, 'RIGHTS_UNKNOWN'))
      local.sidecars.hear(id, request.token, error.detail);
    throw error;
  }
  local.sidecars.hear(id, request.token, undefined);
  return done();
}

import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, text } from '../../../kit/http/api-response.js';
import { type ReadersOf, record, text as textField } from '../../../kit/http/json-decode.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { AgentRouteContext, AgentTokenName } from './local-agent.js';

/** The API's names of the agent's tokens, including older ones. Source: Consul. */
const tokenNames: ReadonlyMap<string, AgentTokenName> = new Map([
  ['agent', 'agent'],
  ['acl_agent_token', 'agent'],
  ['agent_recovery', 'agentRecovery'],
  ['agent_master', 'agentRecovery'],
  ['acl_agent_master_token', 'agentRecovery'],
  ['default', 'default'],
  ['acl_token', 'default'],
  ['dns', 'dns'],
  ['replication', 'replication'],
  ['acl_replication_token', 'replication'],
  ['config_file_service_registration', 'configFileServiceRegistration'],
]);

const tokenBody = record({ Token: textField } satisfies ReadersOf<api.AgentToken>);

/** The route that sets the tokens of the agent itself. */
export function agentTokenRoutes(context: AgentRouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/agent/token/*',
      summary: 'Gives the agent a token of its own: `default`, `agent`, `dns` and others.',
      rights: { PUT: ['agent:write'] },
      methods: { PUT: (request) => setToken(context, request) },
    },
  ];
}

async function setToken(
  { local, config }: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/agent/token/*name'>> {
  const { bearer } = await request.permissions();
  if (bearer === undefined) return text(401, 'ACL support disabled');
  await request.demand({ resource: 'agent', name: config.nodeName, access: 'write' });
  const name = tokenNames.get(request.tail);
  if (name === undefined) return text(404, `Token ${JSON.stringify(request.tail)} is unknown`);
  const { Token: secret } = await request.json(tokenBody);
  await local.tokens.set(name, secret);
  return done();
}

import { fieldsOf, type PlainTable } from '../../src/config/plain-fields.js';
import { agentKeys } from '../../src/config/schema/agent-keys.js';
import type { KeyList } from '../../src/config/schema/key-list.js';
import { policyFields, roleFields, tokenFields } from '../../src/features/access/acl/model.js';
import {
  authMethodFields,
  bindingRuleFields,
} from '../../src/features/access/auth-methods/model.js';
import { catalogCheckFields, nodeFields } from '../../src/features/data/catalog/model.js';
import {
  queryFields,
  queryServiceFields,
  queryTemplateFields,
} from '../../src/features/data/queries/table.js';
import { sessionFields } from '../../src/features/data/sessions/table.js';
import { intentionFields } from '../../src/features/mesh/config-entries/intention-fields.js';

/** Finds the meaning of a field by its name in JSON. */
type Meanings = (field: string) => string | undefined;

function ofTable(table: PlainTable): Meanings {
  return (field) => fieldsOf(table).find(({ json }) => json === field)?.meaning;
}

/** The keys of a block of the configuration, which the API takes under the same names. */
function ofBlock(path: string): Meanings {
  let keys: KeyList | undefined = agentKeys;
  for (const step of path.split('.')) keys = keys?.find(step)?.kind?.keys;
  if (keys === undefined) throw new Error(`the configuration has no block "${path}"`);
  return (field) => keys.find(field)?.meaning;
}

/** For a view that merges several objects, and begins the fields of one with its name. */
function withPrefix(prefix: string, meanings: Meanings): Meanings {
  return (field) => (field.startsWith(prefix) ? meanings(field.slice(prefix.length)) : undefined);
}

const service = ofBlock('service');

/** The tables that describe the API's types. Of several that have a field, the first counts. */
const SOURCES: readonly (readonly [types: RegExp, meanings: Meanings])[] = [
  [/^AclPolicy(Definition|ListEntry)?$/, ofTable(policyFields)],
  [/^AclRole(Definition)?$/, ofTable(roleFields)],
  [/^Acl(Bootstrap)?Token/, ofTable(tokenFields)],
  [/^AclAuthMethod/, ofTable(authMethodFields)],
  [/^AclBindingRule/, ofTable(bindingRuleFields)],
  [/^(Intention|IntentionDefinition|ServiceIntentionSource)$/, ofTable(intentionFields)],
  [/^Node$/, ofTable(nodeFields)],
  [/^HealthCheck$/, ofTable(catalogCheckFields)],
  [/^(AgentCheckRegistration|AgentServiceCheck|HealthCheckDefinition)$/, ofBlock('check')],
  [/^PreparedQuery(Request)?$/, ofTable(queryFields)],
  [/^ServiceQuery(Request)?$/, ofTable(queryServiceFields)],
  [/^QueryTemplate$/, ofTable(queryTemplateFields)],
  [/^Session(Entry|Request)$/, ofTable(sessionFields)],
  [/^(AgentService|AgentServiceRegistration|NodeService|ServiceDefinition)$/, service],
  [/^CatalogService$/, withPrefix('Service', service)],
  [/^ServiceAddress$/, ofBlock('service.tagged_addresses')],
  [/^ServiceWeights$/, ofBlock('service.weights')],
  [/^ServicePort$/, ofBlock('service.ports')],
  [/^Locality$/, ofBlock('service.locality')],
  [/^ServiceFailover$/, ofBlock('service.failover')],
  [/^ServiceProxy$/, ofBlock('service.proxy')],
  [/^Upstream$/, ofBlock('service.proxy.upstreams')],
  [/^ExposeConfig$/, ofBlock('service.proxy.expose')],
  [/^ExposePath$/, ofBlock('service.proxy.expose.paths')],
];

/** The meaning that one of the agent's tables of fields gives a field of an API type. */
export function meaningOf(type: string, field: string): string | undefined {
  return SOURCES.filter(([types]) => types.test(type))
    .map(([, meanings]) => meanings(field))
    .find((meaning) => meaning !== undefined);
}

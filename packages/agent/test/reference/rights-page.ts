import { allRoutes } from '../../src/features/registry.js';
import { code, table } from './markdown.js';
import { probeContext } from './route-probe.js';
import { routeRights } from './route-rights.js';

const INTRODUCTION = `# Rights that routes need

The rights that a token needs when \`acl.enabled\` is set. A test calls every route with and without each right in
this table.

A right applies to the object that the request names: \`key:write\` to the key, \`service:read\` to the service,
\`session:write\` to the session's node. The rules of the token's policies grant it, or \`acl.default_policy\` if no
rule covers the object. Every route that needs a right refuses a token that does not exist.

- **refused**: the answer is 403, and its text names the missing right.
- **shown less**: the answer leaves out everything that the caller may not see. It then has the header
  \`X-Consul-Results-Filtered-By-ACLs\`, except for callers without a token.
- **agent**: the agent that gets the request checks the rights itself. It shortens lists and refuses everything else.
  If the table names a right on the service and one on the node, the first applies to everything that belongs to a
  service, and the second to the rest.
`;

const NOTES = `## Rules that do not fit into the table

- Deregistering needs \`node:write\`, or \`service:write\` on the service that is removed or that loses a check.
- Registering a service needs \`service:write\` on its name, on the service that had its id before, and on the service
  that it is a proxy for. Registering a check needs the right on its service, or on the node if it has no service.
  A registration that changes the node also needs \`node:write\`.
- Changing an intention by its id: a caller that may see some intentions, but not this one, is told that it does not
  exist. \`PUT\` answers 404, and \`DELETE\` answers \`true\`.
- Deleting a tree of keys needs a rule with \`write\` for the whole prefix, and no rule below it that allows less.
  Reading a tree leaves out keys without \`key:read\`. With \`acl.enable_key_list_policy\`, reading a tree needs the
  level \`list\` on the prefix.
- In a transaction, the results of reads leave out everything that the caller may not see. Writes and checks need the same rights as single requests. If one is
  refused, the answer is 409 with a list of the refused operations, and nothing is changed.
- Every caller that knows the id of a prepared query without a name can use it. Lists show such a query only to
  callers with \`acl:write\`. A query that has a token runs with the rights of that token.
- In a federation, some requests need the right in the primary datacenter: writing data that all datacenters share,
  \`/v1/snapshot\`, \`/v1/operator/federation\` except for reading, and seeing the secrets of tokens that are valid in
  all datacenters.
- Starting a rollout needs the rights that writing each of its changes would need. The same rights, or
  \`operator:write\`, allow pausing, continuing and aborting an active rollout. Aborting a finished rollout restores
  the old values, so it needs the rights to write them, and \`operator:write\` is not enough.
  Callers see a rollout if they have \`operator:read\` or may read all its items, and its values only if they
  may read the items.
- DNS uses the agent's token \`dns\`, or \`default\` if that is not set. For DNS, objects that the token may not see do
  not exist.
`;

/** The page that lists the rights for every route. */
export function rightsPage(): string {
  const judgedByServers = Object.entries(routeRights).map(([route, { needs, without }]) => {
    const [method = '', path = ''] = route.split(' ');
    return [path, method, listed(needs, ', '), without === 'nothing' ? '' : without];
  });
  const judgedByAgents = allRoutes(probeContext()).flatMap(({ path, rights = {} }) =>
    Object.entries(rights).map(([method, needs]) => [path, method, listed(needs, ' or '), 'agent']),
  );
  const rows = [...judgedByServers, ...judgedByAgents]
    .sort(([left = ''], [right = '']) => (left < right ? -1 : left > right ? 1 : 0))
    .map(([path = '', ...cells]) => [code(path), ...cells]);
  const lines = [
    INTRODUCTION,
    '## Routes',
    '',
    ...table(['route', 'method', 'rights', 'without them'], rows),
    NOTES,
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}

function listed(rights: readonly string[], separator: string): string {
  return rights.map(code).join(separator) || 'none';
}

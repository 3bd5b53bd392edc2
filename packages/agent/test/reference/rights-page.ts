import { allRoutes } from '../../src/features/registry.js';
import { code, table } from './markdown.js';
import { probeContext } from './route-probe.js';
import { routeRights } from './route-rights.js';

const INTRODUCTION = `# Permissions that routes need

This page lists the permissions that a token needs for each route when \`acl.enabled\` is set. A test calls every route with
and without each permission in the table.

A permission applies to the object that the request names: \`key:write\` to the key, \`service:read\` to the service,
\`session:write\` to the session's node. The rules of the token's policies, roles and identities decide whether the token
has the permission. If no rule covers the object, \`acl.default_policy\` decides, except that \`acl:read\` and \`acl:write\` always
need a rule. Every route that needs a permission refuses a token that does not exist.

The column "without them" says what happens to a caller that lacks the permissions:

- **refused**: the answer is 403, and its text names the missing permission.
- **shown less**: the answer leaves out everything that the caller may not see. If anything was left out, the
  answer has the header \`X-Consul-Results-Filtered-By-ACLs\`; anonymous callers get it only if a
  [region](../guides/rollouts.md#regions-data-residency) hides the items.
- **agent**: the agent that gets the request checks the permissions itself, instead of a server. It removes from a list the
  items that the caller may not see, and answers other requests with 403. Where the table names a \`service\` permission "or" a
  \`node\` permission, services and their checks need the \`service\` permission, and checks of the node itself need the \`node\` permission.
`;

const NOTES = `## Rules that do not fit into the table

- \`/v1/catalog/deregister\` needs \`node:write\` on the node. To remove only a service or one of its checks,
  \`service:write\` on that service is enough, too.
- Registering a service needs \`service:write\` on its name. If it replaces a service with the same id, or is a proxy for
  another service, it needs \`service:write\` on that service, too. Registering a check needs \`service:write\` on its
  service, or \`node:write\` if it has no service; the same goes for an existing check that it replaces. A registration in
  the catalog that creates the node or changes its data also needs \`node:write\`.
- The permissions for a config entry depend on its kind; the table shows those for \`service-defaults\`, \`service-resolver\`,
  \`service-router\` and \`service-splitter\`. \`service-intentions\` needs the \`intention\` permissions. Writing any other kind
  needs \`mesh:write\`, for which \`operator:write\` stands in if the token has no \`mesh\` rule. Writing a
  resolver, router or splitter also needs \`service:read\` on every service to which it sends traffic.
- If a caller changes or deletes an intention by its id, and may read some intentions but not this one, the agent acts
  as if the intention did not exist: \`PUT\` answers 404, and \`DELETE\` answers \`true\` but deletes nothing.
- Deleting all keys below a prefix needs \`key:write\` on the whole prefix. The request is refused if any rule of the
  token for a name below the prefix allows less than \`write\`, even if no such key exists. Reading all keys below a
  prefix leaves out those on which the caller lacks \`key:read\`. With \`acl.enable_key_list_policy\`, such a read is
  refused unless the caller has \`list\` or \`write\` on the prefix.
- In a transaction, the results of reads leave out everything that the caller may not see. Each write needs the same
  permission as outside a transaction. \`check-index\` and \`check-session\` need \`key:read\`, and \`check-not-exists\` needs
  \`key:write\`. If the caller lacks the permission for any operation, the answer is 409 with a list of the refused
  operations, and nothing is changed.
- A prepared query without a name is protected only by its id: every caller that knows the id can read, change and
  delete the query without a \`query\` permission. Lists show such a query only to callers with \`acl:write\`. Running a query
  never needs a \`query\` permission. The result has only the instances that the token stored in the query may read, or that
  the caller may read if the query stores no token.
- In a federation, some requests need a token that has the permission in the primary datacenter, whichever datacenter gets
  the request. A token that is local to a secondary, or a policy that is valid only there, does not count for them.
  These requests are: writing global data, saving and restoring snapshots, changing the federation's members or primary
  (also \`check\` and \`compare\`), listing and writing back set-aside items, and seeing the secrets of global tokens.
- Starting a rollout needs the permissions that writing each of its changes would need. The same permissions, or
  \`operator:write\`, allow pausing, continuing and aborting an active rollout. Aborting a finished rollout restores
  the old values, so it needs the permissions to write them, and \`operator:write\` is not enough.
  A caller sees a rollout if it has \`operator:read\` or may read all items that the rollout changes. \`operator:read\`
  alone does not show the old and new values: they need the permission to read all the items. The values of a key also
  need \`key:write\` on it, since they may be secrets that were overwritten or deleted. A change whose values are hidden has
  neither \`Before\` nor \`After\`.
- DNS queries carry no token, so the agent answers them with the permissions of \`acl.tokens.dns\`, or of \`acl.tokens.default\`
  if that is not set. Nodes and services that this token may not read are treated as if they did not exist.
`;

/** The page that lists the rights for every route. */
export function rightsPage(): string {
  const judgedByServers = Object.entries(routeRights).map(([route, { needs, without }]) => {
    const [method = '', path = ''] = route.split(' ');
    return [path, method, listed(needs, ', '), without === 'nothing' ? '' : without];
  });
  const judgedByAgents = allRoutes(probeContext()).flatMap(({ path, rights = {} }) =>
    Object.entries(rights).map(([method, needs]) => [
      path,
      method,
      listed(needs, ' or '),
      needs.length === 0 ? '' : 'agent',
    ]),
  );
  const rows = [...judgedByServers, ...judgedByAgents]
    .sort(([left = ''], [right = '']) => (left < right ? -1 : left > right ? 1 : 0))
    .map(([path = '', ...cells]) => [code(path), ...cells]);
  const lines = [
    INTRODUCTION,
    '## Routes',
    '',
    ...table(['route', 'method', 'permissions', 'without them'], rows),
    NOTES,
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}

function listed(rights: readonly string[], separator: string): string {
  return rights.map(code).join(separator) || 'none';
}

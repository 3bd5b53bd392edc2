// The rows of the bench `routes`. A name is an operation of openapi.json or a command; a variant follows
// after a comma. All fields are optional, and the functions get the call of bench/routes/side.mjs.
//   state     the kinds of state.mjs that the row needs
//   path      the values of the path's parameters; `query`, `body` and `token` complete the request
//   words     the further words of a command
//   before    a request that prepares the call, which then has its answer as `made`; not timed
//   after     a request that undoes the call, which has its own answer as `answer`; not timed
//   isSerial  one call at a time, each with its `before` and `after`
//   isBulk    a call takes so long that it gets no warm-up
//   like      Consul 1.7 lacks the route, so the row is compared with Consul's figure of this row
//   needsConsulServer  Consul's client agents refuse the call, so its server gets all calls
import { ACL_ROWS } from './rows/acl.mjs';
import { AGENT_ROWS } from './rows/agent.mjs';
import { BULK_ROWS } from './rows/bulk.mjs';
import { CATALOG_ROWS } from './rows/catalog.mjs';
import { KEY_ROWS } from './rows/keys.mjs';
import { MESH_ROWS } from './rows/mesh.mjs';
import { OPERATOR_ROWS } from './rows/operator.mjs';

export const ROWS = {
  ...KEY_ROWS,
  ...CATALOG_ROWS,
  ...ACL_ROWS,
  ...MESH_ROWS,
  ...OPERATOR_ROWS,
  ...AGENT_ROWS,
  ...BULK_ROWS,
};

/** The operation or command of a row. */
export const operationOf = (name) => name.split(',')[0];

const REMOVED_PATHS = ['clone/{id}', 'create', 'destroy/{id}', 'info/{id}', 'list', 'update'];

/** The operations without a row, by reason. */
export const UNMEASURED = {
  'It only answers that Consul removed the endpoint.': REMOVED_PATHS.flatMap((path) => [
    `GET /v1/acl/${path}`,
    `PUT /v1/acl/${path}`,
  ]),
  'It succeeds once in the life of an agent or a cluster.': [
    'PUT /v1/acl/bootstrap',
    'PUT /v1/agent/leave',
    'PUT /v1/operator/federation/found',
    'PUT /v1/snapshot/isolated',
  ],
  'It streams until the caller disconnects.': ['GET /v1/agent/monitor'],
  'Each call needs a failed agent or a lost quorum.': [
    'PUT /v1/agent/force-leave/{name}',
    'DELETE /v1/operator/raft/peer',
    'GET /v1/operator/raft/recover',
    'PUT /v1/operator/raft/recover',
  ],
  'It causes an election; the bench `raft-failover` measures those.': [
    'POST /v1/operator/raft/transfer-leader',
    'PUT /v1/operator/raft/transfer-leader',
  ],
  'It is a rare step of an operator that needs a second datacenter, and this bench has one.': [
    'PUT /v1/mirror/{id}/accept/{source}',
    'DELETE /v1/mirror/{id}/copy/{source}',
    'PUT /v1/operator/area/{id}/join',
    'PUT /v1/operator/clusters/admit',
    'PUT /v1/operator/federation/compare',
    'PUT /v1/operator/federation/join',
    'GET /v1/operator/federation/preview',
    'PUT /v1/operator/federation/promote',
    'PUT /v1/operator/federation/remove',
    'PUT /v1/operator/federation/set-aside',
    'DELETE /v1/operator/federation/set-aside',
    'PUT /v1/operator/federation/switch',
  ],
  'It needs enrolled machines and TLS, and this bench gives both programs the same plain agents.': [
    'PUT /v1/operator/machines/allow/{name}',
    'POST /v1/operator/machines/check-roots',
    'PUT /v1/operator/machines/revoke/{name}',
    'PUT /v1/operator/machines/secret',
    'PUT /v1/operator/machines/service/{name}',
    'DELETE /v1/operator/machines/service/{name}',
  ],
  'Only `konsul snapshot import` can make its body, and it imports once into an empty cluster.': [
    'PUT /v1/snapshot/import',
  ],
};

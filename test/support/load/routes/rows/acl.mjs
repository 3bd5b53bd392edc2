import { BODIES, signedLogin } from '../state.mjs';
import { itemRows, named } from './item-rows.mjs';

const ITEMS = [
  { word: 'policy', kind: 'policies', list: 'policies', body: BODIES.policy },
  { word: 'role', kind: 'roles', list: 'roles', body: BODIES.role },
  {
    word: 'token',
    kind: 'tokens',
    list: 'tokens',
    body: BODIES.token,
    id: 'AccessorID',
    parameter: 'accessor',
  },
  {
    word: 'auth-method',
    kind: 'authMethods',
    list: 'auth-methods',
    body: BODIES.authMethod,
    id: 'Name',
    parameter: 'name',
  },
  { word: 'binding-rule', kind: 'bindingRules', list: 'binding-rules', body: BODIES.bindingRule },
];

function rowsOf({ word, kind, list, body, id = 'ID', parameter = 'id' }) {
  const create = `PUT /v1/acl/${word}`;
  const item = `/v1/acl/${word}/{${parameter}}`;
  const rows = itemRows({
    kind,
    create,
    item,
    list: `GET /v1/acl/${list}`,
    body,
    idOf: (made) => made[id],
  });
  const imported = (c) => ({
    [id]: c.id,
    ...(word === 'token' && { SecretID: c.secret }),
    ...body(c),
  });
  return {
    ...rows,
    [`PUT /v1/acl/import/${word}`]: { ...rows[create], body: imported, like: create },
  };
}

const tokensBy = (parameter, kind) => ({
  state: ['tokens'],
  query: (c) => `${parameter}=${c.pick(kind).ID}`,
});
const deleteToken = (c) => [`DELETE /v1/acl/token/${c.answer.AccessorID}`];
const login = (c) => ({
  AuthMethod: c.pick('loginMethods').name,
  BearerToken: signedLogin({ sub: c.name }),
});
const LOGIN_STATE = ['tokens', 'loginRules'];
const TEMPLATE = { path: () => 'builtin/service', like: 'GET /v1/acl/policy/{id}' };

export const ACL_ROWS = {
  ...Object.assign({}, ...ITEMS.map(rowsOf)),
  'GET /v1/acl/tokens, of a policy': tokensBy('policy', 'policies'),
  'GET /v1/acl/tokens, of a role': tokensBy('role', 'roles'),
  'GET /v1/acl/binding-rules, of a method': {
    state: ['bindingRules'],
    query: (c) => `authmethod=${c.pick('authMethods').name}`,
  },
  'GET /v1/acl/policy/name/{name}': named('policies', { like: 'GET /v1/acl/role/name/{name}' }),
  'GET /v1/acl/role/name/{name}': named('roles'),
  'GET /v1/acl/token/self': { state: ['tokens'], token: (c) => c.pick('tokens').SecretID },
  'PUT /v1/acl/token/{accessor}/clone': {
    state: ['tokens'],
    path: (c) => c.pick('tokens').AccessorID,
    body: (c) => ({ Description: c.name }),
    after: deleteToken,
  },
  'POST /v1/acl/login': {
    state: LOGIN_STATE,
    body: login,
    after: deleteToken,
    like: 'PUT /v1/acl/token',
  },
  'POST /v1/acl/logout': {
    state: LOGIN_STATE,
    before: (c) => ['POST /v1/acl/login', login(c)],
    token: (c) => c.made.SecretID,
    like: 'DELETE /v1/acl/token/{accessor}',
  },
  'GET /v1/acl/replication': {},
  'GET /v1/acl/templated-policies': { like: TEMPLATE.like },
  'GET /v1/acl/templated-policy/name/{name}': TEMPLATE,
  'POST /v1/acl/templated-policy/preview/{name}': { ...TEMPLATE, body: (c) => ({ Name: c.name }) },
  'POST /v1/internal/acl/authorize': {
    state: ['tokens'],
    token: (c) => c.pick('tokens').SecretID,
    body: (c) => [{ Resource: 'key', Segment: c.name, Access: 'read' }],
  },
};

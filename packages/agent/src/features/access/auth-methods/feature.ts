import { defineFeature, type Feature } from '../../feature.js';
import {
  aclLogin,
  authMethodDelete,
  authMethodGet,
  authMethodList,
  authMethodSet,
  bindingRuleCreate,
  bindingRuleDelete,
  bindingRuleGet,
  bindingRuleImport,
  bindingRuleList,
  bindingRuleUpdate,
} from './endpoints.js';
import { loginToken } from './login-commands.js';
import { deleteAuthMethod, setAuthMethod } from './method-commands.js';
import { authMethodRoutes } from './routes.js';
import {
  createBindingRule,
  deleteBindingRule,
  importBindingRule,
  updateBindingRule,
} from './rule-commands.js';
import { loginServer } from './server/login-server.js';
import { authMethodTable, bindingRuleTable } from './table.js';
import { aclLogout, loginWrite } from './token-writes.js';

/** Auth methods: tokens for callers who prove their identity to another system. */
export const authMethods: Feature = defineFeature({
  tables: [authMethodTable, bindingRuleTable],
  commands: [
    setAuthMethod,
    deleteAuthMethod,
    createBindingRule,
    updateBindingRule,
    deleteBindingRule,
    importBindingRule,
    loginToken,
  ],
  endpoints: [
    authMethodGet,
    authMethodList,
    authMethodSet,
    authMethodDelete,
    bindingRuleGet,
    bindingRuleList,
    bindingRuleCreate,
    bindingRuleUpdate,
    bindingRuleDelete,
    bindingRuleImport,
    aclLogin,
    aclLogout,
  ],
  ownWrites: [loginWrite],
  routes: authMethodRoutes,
  server: loginServer,
});

import type * as api from '@konsul/client/api';
import {
  anything,
  converted,
  durationMs,
  ignored,
  type JsonReader,
  mapOf,
  onlyDefault,
  type ReadersOf,
  record,
  text,
  unsupported,
  unused,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import type { LoginRequest } from './endpoints.js';
import {
  type AuthMethodDefinition,
  authMethodFields,
  type BindingRuleDefinition,
  bindingRuleFields,
} from './model.js';

const answered = { CreateIndex: ignored, ModifyIndex: ignored };
const place = { Namespace: onlyDefault, Partition: onlyDefault };

/** The body that creates or replaces an auth method. */
export const authMethodBody: JsonReader<AuthMethodDefinition> = converted(
  record({
    ...plainReaders(authMethodFields),
    MaxTokenTTL: durationMs,
    TokenLocality: text,
    Config: anything,
    NamespaceRules: unsupported,
    TokenNameFormat: unused,
    ...answered,
    ...place,
  } satisfies ReadersOf<api.AclAuthMethodDefinition>),
  (body) => ({
    ...plainOf(authMethodFields, body),
    maxTokenTtlMs: Math.max(0, Math.round(body.MaxTokenTTL)),
    tokenLocality: body.TokenLocality,
    config: JSON.stringify(body.Config ?? {}),
  }),
);

/** The body that creates or replaces a binding rule. */
export const bindingRuleBody: JsonReader<BindingRuleDefinition> = converted(
  record({
    ...plainReaders(bindingRuleFields),
    BindVars: record({ Name: text }),
    ...answered,
    ...place,
  } satisfies ReadersOf<api.AclBindingRuleDefinition>),
  (body) => ({
    ...plainOf(bindingRuleFields, body),
    templateName: body.BindVars.Name,
  }),
);

/** The body of a login. */
export const loginBody: JsonReader<LoginRequest> = converted(
  record({
    AuthMethod: text,
    BearerToken: text,
    Meta: mapOf(text),
    ...place,
  } satisfies ReadersOf<api.AclLoginParams>),
  (body) => ({ authMethod: body.AuthMethod, bearerToken: body.BearerToken, meta: body.Meta }),
);

import type * as api from '@konsul/client/api';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  converted,
  durationMs,
  flag,
  ignored,
  type JsonReader,
  list,
  onlyDefault,
  type ReadersOf,
  record,
  text,
  unused,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import {
  type AclGrants,
  type AclLink,
  type PolicyDefinition,
  policyFields,
  type RoleDefinition,
  roleFields,
  type TokenDefinition,
  tokenFields,
} from './model.js';

const link = converted(
  record({ ID: text, Name: text } satisfies ReadersOf<api.AclLink>),
  ({ ID: id, Name: name }): AclLink => ({ id, name }),
);

const grantFields = {
  Policies: list(link),
  ServiceIdentities: list(
    record({
      ServiceName: text,
      Datacenters: list(text),
    } satisfies ReadersOf<api.AclServiceIdentity>),
  ),
  NodeIdentities: list(
    record({ NodeName: text, Datacenter: text } satisfies ReadersOf<api.AclNodeIdentity>),
  ),
  TemplatedPolicies: list(
    record({
      TemplateID: ignored,
      TemplateName: text,
      TemplateVariables: record({ Name: text }),
      Datacenters: list(text),
    } satisfies ReadersOf<api.AclTemplatedPolicy>),
  ),
};

/**
 * Fields that appear in responses and that clients may send back in a request. Their values are
 * ignored, but the namespace and the partition must be the default ones.
 */
const answered = {
  Hash: ignored,
  CreateIndex: ignored,
  ModifyIndex: ignored,
  Namespace: onlyDefault,
  Partition: onlyDefault,
};

function grantsOf(
  body: {
    readonly [Name in keyof typeof grantFields]: (typeof grantFields)[Name]['zero'];
  },
): AclGrants {
  return {
    policies: body.Policies,
    serviceIdentities: body.ServiceIdentities.map((one) => ({
      serviceName: one.ServiceName,
      datacenters: one.Datacenters,
    })),
    nodeIdentities: body.NodeIdentities.map((one) => ({
      nodeName: one.NodeName,
      datacenter: one.Datacenter,
    })),
    templatedPolicies: body.TemplatedPolicies.map((one) => ({
      templateName: one.TemplateName,
      name: one.TemplateVariables.Name,
      datacenters: one.Datacenters,
    })),
  };
}

/** The body that creates or replaces a policy. */
export const policyBody: JsonReader<PolicyDefinition> = converted(
  record({
    ...plainReaders(policyFields),
    ...answered,
  } satisfies ReadersOf<api.AclPolicyDefinition>),
  (body) => plainOf(policyFields, body),
);

/** The body that creates or replaces a role. */
export const roleBody: JsonReader<RoleDefinition> = converted(
  record({
    ...plainReaders(roleFields),
    ...grantFields,
    ...answered,
  } satisfies ReadersOf<api.AclRoleDefinition>),
  (body) => ({ ...plainOf(roleFields, body), ...grantsOf(body) }),
);

/** The body that creates or replaces a token. `lifetimeMs` counts from the token's creation. */
export interface TokenBody extends Omit<TokenDefinition, 'createTimeMs'> {
  readonly lifetimeMs: number;
}

const timeMs: JsonReader<number> = {
  zero: 0,
  read(value, field) {
    const time = text.read(value, field);
    const ms = time === '' ? 0 : Date.parse(time);
    // Go clients send the year 1 for a time that was never set. Read it as 0.
    if (time.startsWith('0001-01-01T00:00:00')) return 0;
    if (/^\d{4}-\d\d-\d\dT/.test(time) || time === '') {
      if (!Number.isNaN(ms)) return Math.max(0, ms);
    }
    throw new HttpError(400, `Request decode failed: ${field} must be a time as in RFC 3339`);
  },
};

const tokenReaders = {
  ID: ignored,
  Name: unused,
  IDPLogoutURL: ignored,
  AuthMethodNamespace: onlyDefault,
  ...plainReaders(tokenFields),
  Roles: list(link),
  ...grantFields,
  Local: flag,
  AuthMethod: text,
  ExpirationTime: timeMs,
  ...answered,
};

function tokenOf(
  body: {
    readonly [Name in keyof typeof tokenReaders]: (typeof tokenReaders)[Name]['zero'];
  },
): Omit<TokenBody, 'lifetimeMs'> {
  return {
    ...plainOf(tokenFields, body),
    roles: body.Roles,
    ...grantsOf(body),
    isLocal: body.Local,
    authMethod: body.AuthMethod,
    expirationTimeMs: body.ExpirationTime,
  };
}

/** Reads a {@link TokenBody}. */
export const tokenBody: JsonReader<TokenBody> = converted(
  record({
    ...tokenReaders,
    ExpirationTTL: durationMs,
    CreateTime: ignored,
  } satisfies ReadersOf<api.AclTokenDefinition>),
  (body) => ({ ...tokenOf(body), lifetimeMs: Math.round(body.ExpirationTTL) }),
);

/** Reads a token exported from another cluster, with its creation time. */
export const importedTokenBody: JsonReader<TokenDefinition> = converted(
  record({
    ...tokenReaders,
    ExpirationTTL: ignored,
    CreateTime: timeMs,
  } satisfies ReadersOf<api.AclTokenImport>),
  (body) => ({ ...tokenOf(body), createTimeMs: body.CreateTime }),
);

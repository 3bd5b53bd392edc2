import { hash } from 'node:crypto';
import type * as api from '@konsul/client/api';
import { plainPart } from '../../../config/plain-fields.js';
import { orNull } from '../../../kit/http/or-null.js';
import { type PlainIn, plainView } from '../../../kit/plain-views.js';
import {
  type AclGrants,
  type AclLink,
  type AclPolicy,
  type AclRole,
  type AclToken,
  policyFields,
  roleFields,
  tokenFields,
} from './model.js';
import { findTemplate, type PolicyTemplate } from './rules/templates.js';

/** A policy. */
export function policyView(policy: AclPolicy): api.AclPolicy {
  return { ...withoutRules(policy), Rules: policy.rules };
}

/** A policy as lists show it. As in Consul, they always have `Datacenters`; typed clients fail at `[]`. */
export function policyInListView(policy: AclPolicy): api.AclPolicyListEntry {
  return { ...withoutRules(policy), Datacenters: orNull(policy.datacenters) };
}

function withoutRules(policy: AclPolicy): api.AclPolicyListEntry {
  const { Rules, ...shown } = plainView(policyFields, policy) satisfies PlainIn<
    api.AclPolicy,
    typeof policyFields
  >;
  const { id, ...settable } = plainPart(policyFields, policy);
  return { ...shown, Hash: hashOf(Object.values(settable)), ...indexesOf(policy) };
}

/** A role. */
export function roleView(role: AclRole): api.AclRole {
  const { id, ...settable } = plainPart(roleFields, role);
  const grants = grantsView(role);
  return {
    ...plainView(roleFields, role),
    ...grants,
    Hash: hashOf([...Object.values(settable), grants]),
    ...indexesOf(role),
  };
}

/** A token. */
export function tokenView(token: AclToken): api.AclToken {
  const { isLocal, authMethod, expirationTimeMs } = token;
  const { accessorId, secretId, ...settable } = plainPart(tokenFields, token);
  const grants = {
    ...grantsView(token),
    ...unlessEmpty<api.AclToken>({ Roles: token.roles.map(linkView) }),
  };
  return {
    ...plainView(tokenFields, token),
    ...grants,
    Local: isLocal,
    ...(authMethod === '' ? {} : ({ AuthMethod: authMethod } satisfies Partial<api.AclToken>)),
    ...(expirationTimeMs === 0
      ? {}
      : ({ ExpirationTime: timeView(expirationTimeMs) } satisfies Partial<api.AclToken>)),
    CreateTime: timeView(token.createTimeMs),
    Hash: hashOf([...Object.values(settable), grants]),
    ...indexesOf(token),
  };
}

/** A templated policy. The schema names its variables. */
export function templateView(template: PolicyTemplate): api.AclPolicyTemplate {
  const schema = {
    type: 'object',
    properties: { name: { type: 'string', minLength: 1 } },
    required: ['name'],
  };
  return {
    TemplateName: template.name,
    Schema: template.isNamed ? JSON.stringify(schema) : '',
    Template: template.rulesOf('{{.Name}}'),
    Description: template.description,
  };
}

/** The policy that a template generates from a name. */
export function previewView(template: PolicyTemplate, name: string): api.AclPolicy {
  return syntheticPolicyView(template.rulesOf(name), [], `templated policy: ${template.name}`);
}

/** A generated policy. Its id and name are a hash of its rules. */
export function syntheticPolicyView(
  rules: string,
  datacenters: readonly string[],
  source: string,
): api.AclPolicy {
  const digest = hash('sha256', rules).slice(0, 32);
  return {
    ID: digest.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
    Name: `synthetic-policy-${digest}`,
    Description: `synthetic policy generated from ${source}`,
    Rules: rules,
    ...unlessEmpty<api.AclPolicy>({ Datacenters: datacenters }),
    Hash: hashOf([rules]),
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

function grantsView(grants: AclGrants): api.AclGrants {
  const serviceIdentities = grants.serviceIdentities.map(({ serviceName, datacenters }) => ({
    ServiceName: serviceName,
    ...unlessEmpty<api.AclServiceIdentity>({ Datacenters: datacenters }),
  }));
  const nodeIdentities = grants.nodeIdentities.map(({ nodeName, datacenter }) => ({
    NodeName: nodeName,
    Datacenter: datacenter,
  }));
  const templatedPolicies = grants.templatedPolicies.map(
    ({ templateName, name, datacenters }): api.AclTemplatedPolicy => ({
      TemplateID: findTemplate(templateName)?.id ?? '',
      TemplateName: templateName,
      ...(name === ''
        ? {}
        : ({ TemplateVariables: { name } } satisfies Partial<api.AclTemplatedPolicy>)),
      ...unlessEmpty<api.AclTemplatedPolicy>({ Datacenters: datacenters }),
    }),
  );
  return {
    ...unlessEmpty<api.AclGrants>({ Policies: grants.policies.map(linkView) }),
    ...unlessEmpty<api.AclGrants>({ ServiceIdentities: serviceIdentities }),
    ...unlessEmpty<api.AclGrants>({ NodeIdentities: nodeIdentities }),
    ...unlessEmpty<api.AclGrants>({ TemplatedPolicies: templatedPolicies }),
  };
}

function linkView({ id, name }: AclLink): api.AclLink {
  return { ID: id, Name: name };
}

/** A field of `Whole` with a list, or no field if the list is empty. */
function unlessEmpty<Whole>(field: Partial<Whole>): Partial<Whole> {
  const [list] = Object.values(field) as (readonly unknown[])[];
  return list?.length === 0 ? {} : field;
}

function indexesOf({ createIndex, modifyIndex }: AclPolicy | AclRole | AclToken): api.RaftIndexes {
  return { CreateIndex: createIndex, ModifyIndex: modifyIndex };
}

function timeView(ms: number): string {
  return new Date(ms).toISOString();
}

/** A hash of the fields that clients can set, so that they can detect changes. */
function hashOf(settable: readonly unknown[]): string {
  return hash('sha256', JSON.stringify(settable), 'base64');
}

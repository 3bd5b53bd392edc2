import type * as api from '@konsul/client/api';
import { namesIn } from '../data/words';

/** A token or a role, as far as it gives rights. */
export type Holder = api.AclGrants & { readonly Roles?: readonly api.AclLink[] };

/** One source of rights. */
export interface Grant {
  readonly text: string;
  /** The page of the policy or role. */
  readonly place?: readonly [view: string, name: string];
}

export function grantsOf(holder: Holder): readonly Grant[] {
  return [
    ...(holder.Policies ?? []).map(
      ({ ID, Name }): Grant => ({ text: Name, place: ['policies', ID] }),
    ),
    ...(holder.Roles ?? []).map(
      ({ ID, Name }): Grant => ({ text: `role ${Name}`, place: ['roles', ID] }),
    ),
    ...(holder.ServiceIdentities ?? []).map(({ ServiceName, Datacenters = [] }) => ({
      text: `service ${ServiceName}${Datacenters.length > 0 ? ` in ${Datacenters.join(' and ')}` : ''}`,
    })),
    ...(holder.NodeIdentities ?? []).map(({ NodeName, Datacenter }) => ({
      text: `node ${NodeName} in ${Datacenter}`,
    })),
    ...(holder.TemplatedPolicies ?? []).map((one) => ({ text: templateText(one) })),
  ];
}

/** A templated policy with its variables and datacenters. */
export function templateText(template: api.AclTemplatedPolicy): string {
  const { TemplateName, TemplateVariables, Datacenters = [] } = template;
  const places = Datacenters.length > 0 ? [`in ${Datacenters.join(' and ')}`] : [];
  return [TemplateName, ...Object.values(TemplateVariables ?? {}), ...places].join(' ');
}

/** The sources of rights, in words. */
export function grantsText(holder: Holder): string {
  return (
    grantsOf(holder)
      .map(({ text }) => text)
      .join(', ') || 'none'
  );
}

/** A service or node identity as it is typed. */
export interface IdentityDraft {
  readonly name: string;
  readonly datacenters: string;
}

/** The sources of rights in a form. Policies and roles are given by their ids. */
export interface GrantsDraft {
  readonly policies: readonly string[];
  readonly roles: readonly string[];
  readonly services: readonly IdentityDraft[];
  readonly nodes: readonly IdentityDraft[];
  /** The form can remove these, but adds none. */
  readonly templates: readonly api.AclTemplatedPolicy[];
}

export function draftOf(holder: Holder = {}): GrantsDraft {
  return {
    policies: (holder.Policies ?? []).map(({ ID }) => ID),
    roles: (holder.Roles ?? []).map(({ ID }) => ID),
    services: (holder.ServiceIdentities ?? []).map(({ ServiceName, Datacenters = [] }) => ({
      name: ServiceName,
      datacenters: Datacenters.join(', '),
    })),
    nodes: (holder.NodeIdentities ?? []).map(({ NodeName, Datacenter }) => ({
      name: NodeName,
      datacenters: Datacenter,
    })),
    templates: holder.TemplatedPolicies ?? [],
  };
}

/**
 * The fields of a request that tokens and roles have in common.
 *
 * @throws Error with a message for the user if a node has no datacenter.
 */
export function definitionOf(draft: GrantsDraft): api.AclGrantsDefinition {
  return {
    Policies: draft.policies.map((ID) => ({ ID })),
    ServiceIdentities: draft.services.map(({ name, datacenters }) => ({
      ServiceName: name.trim(),
      Datacenters: namesIn(datacenters),
    })),
    NodeIdentities: draft.nodes.flatMap(nodeIdentitiesOf),
    TemplatedPolicies: draft.templates,
  };
}

function nodeIdentitiesOf({ name, datacenters }: IdentityDraft): api.AclNodeIdentity[] {
  const NodeName = name.trim();
  const names = namesIn(datacenters);
  if (names.length === 0) throw new Error(`Name the datacenter of the node ${NodeName}.`);
  return names.map((Datacenter) => ({ NodeName, Datacenter }));
}

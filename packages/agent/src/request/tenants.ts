import { defineHook, type Hook } from '../store/hooks.js';
import type { State } from '../store/state.js';
import { hasReason, RequestError } from './request-error.js';

/** The settings of a network area that say how far its peer datacenter is trusted. */
export interface AreaTrust {
  /** The peer is a tenant: it is linked with this datacenter, which does not trust it. */
  readonly isTenant?: boolean | undefined;
  /** Overviews send the caller's token over this area, also outside of the federation. */
  readonly hasTokenInOverviews?: boolean | undefined;
}

/** Finds the area with a peer datacenter, in any letter case. */
export const areaWithHook: Hook<(state: State, datacenter: string) => AreaTrust | undefined> =
  defineHook('areaWith');

/** Names the members of this datacenter's federation, which may all learn of each other. */
export const membersHook: Hook<(state: State) => readonly string[]> = defineHook('members');

/** Counts this datacenter's tenants; see {@link tenantCountOf}. */
export const tenantCountHook: Hook<(state: State) => number> = defineHook('tenantCount');

/** The number of tenants, which share the limits for tenants in equal parts. */
export function tenantCountOf(state: State): number {
  return state.hooks.only(tenantCountHook)?.(state) ?? 0;
}

/** Whether a datacenter is a tenant of this one. That holds on every path, also in the WAN pool. */
export function isTenant(state: State, datacenter: string): boolean {
  return state.hooks.only(areaWithHook)?.(state, datacenter)?.isTenant === true;
}

/** The members of this datacenter's federation; none if it stands alone. */
export function membersOf(state: State): readonly string[] {
  return state.hooks.only(membersHook)?.(state) ?? [];
}

/** The error for a step that would treat a tenant as a member of the federation. */
export function tenantCannotFederate(tenant: string, own: string, more: string = ''): RequestError {
  const text = `Permission denied: "${tenant}" is a tenant of "${own}", and a tenant joins no federation${more}`;
  return new RequestError('DENIED', text, { reason: 'TENANT' });
}

/**
 * Whether an overview does without a datacenter, because that must not get the token, or has this one
 * as a tenant. The error's code is `DATACENTER_UNREACHABLE` if its link is down as well.
 */
export function isLeftOut(error: unknown): error is RequestError {
  return hasReason(error, 'LEFT_OUT', 'TENANT', 'CLOSED_TO_TENANTS');
}

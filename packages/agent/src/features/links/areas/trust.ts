import { hasReason, RequestError } from '../../../request/request-error.js';
import { defineHook, type Hook } from '../../../store/hooks.js';
import type { State } from '../../../store/state.js';
import { areaWith } from './table.js';

/** Names the members of this datacenter's federation, which may all learn of each other. */
export const membersHook: Hook<(state: State) => readonly string[]> = defineHook('members');

/** Whether a datacenter is a tenant of this one. That holds on every path, also in the WAN pool. */
export function isTenant(state: State, datacenter: string): boolean {
  return areaWith(state, datacenter)?.isTenant === true;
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

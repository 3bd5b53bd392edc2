import { defineHook, type Hook } from '../store/hooks.js';
import type { State } from '../store/state.js';

/** Names the members of this datacenter's federation, which may all learn of each other. */
export const membersHook: Hook<(state: State) => readonly string[]> = defineHook('members');

/** The members of this datacenter's federation; none if it stands alone. */
export function membersOf(state: State): readonly string[] {
  return state.hooks.only(membersHook)?.(state) ?? [];
}

/** Names the datacenters that were removed from the federation, and tells whether this one was. */
export const removalsHook: Hook<(state: State) => Removals> = defineHook('removals');

export interface Removals {
  readonly others: readonly string[];
  readonly isSelfRemoved: boolean;
}

export function removalsOf(state: State): Removals {
  return state.hooks.only(removalsHook)?.(state) ?? { others: [], isSelfRemoved: false };
}

import type { GlobalKind } from '../../../request/global-kind.js';
import { defineHook, type HasHooks, type Hook } from '../../../store/hooks.js';

/** Holds the `globalKinds` of all features. */
export const globalKindHook: Hook<GlobalKind> = defineHook('globalKind');

/** Every kind of global data, in the order of their places. */
export function globalKindsOf({ hooks }: HasHooks): readonly GlobalKind[] {
  return hooks.of(globalKindHook);
}

import { defineHook, type HasHooks, type Hook } from '../../../store/hooks.js';
import type { GlobalKind } from '../../global-kind.js';

/** Holds the `globalKinds` of all features. */
export const globalKindHook: Hook<GlobalKind> = defineHook('globalKind');

/** Every kind of global data, in the order of their places. */
export function globalKindsOf({ hooks }: HasHooks): readonly GlobalKind[] {
  return hooks.of(globalKindHook);
}

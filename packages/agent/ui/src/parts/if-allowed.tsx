import type { ComponentChildren, JSX } from 'preact';
import { type Permission, usePermissions } from '../data/permissions';

interface IfAllowedProps {
  /** The token needs all of them. */
  readonly needs: readonly Permission[];
  /** Completes "Your token may not". Without it, the buttons are hidden in silence, as in a row. */
  readonly to?: string;
  readonly children: ComponentChildren;
}

/** The buttons for a change, unless the servers would refuse it to this token. */
export function IfAllowed({ needs, to, children }: IfAllowedProps): JSX.Element | null {
  if (usePermissions(needs).every(Boolean)) return <>{children}</>;
  return to === undefined ? null : <p class="small">Your token may not {to}.</p>;
}

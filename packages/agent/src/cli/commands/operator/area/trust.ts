import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../../command.js';

type Trust = { readonly [Field in 'Tenant' | 'TokenInOverviews']: api.Area[Field] | undefined };

/** The flags that say how far the other datacenter of an area is trusted. */
export const trustFlags: readonly FlagSpec[] = booleanFlags({
  tenant:
    'The other datacenter is a tenant: it gets no secret of this one, and learns of no other datacenter.',
  'token-in-overviews':
    "Overviews, such as the web pages and datacenter list, send the caller's token over this area, also outside of the federation.",
});

/** The fields for {@link trustFlags}; undefined for a flag that is not given, since older agents refuse them. */
export function trustOf({ flags }: CommandContext): Trust {
  const given = (name: string): boolean | undefined =>
    flags.text(name) === undefined ? undefined : flags.isOn(name);
  return { Tenant: given('tenant'), TokenInOverviews: given('token-in-overviews') };
}

import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec } from '@konsul/runtime/command-line';
import { AgentError } from '../../../../errors.js';
import { attempt } from '../../../attempt.js';
import type { CommandContext } from '../../../command.js';

type Trust = { readonly [Field in 'Tenant' | 'TokenInOverviews']: api.Area[Field] | undefined };

/** The flags that say how far the other datacenter of an area is trusted. */
export const trustFlags: readonly FlagSpec[] = booleanFlags({
  tenant:
    'The other datacenter is a tenant: it gets no secret of this one, and learns of no other datacenter.',
  'token-in-overviews':
    "Overviews, such as the web pages and datacenter list, send the caller's token over this area, also outside of the federation.",
});

/** The fields for {@link trustFlags}; undefined for a flag that is not given. */
export function trustOf({ flags }: CommandContext): Trust {
  const given = (name: string): boolean | undefined =>
    flags.text(name) === undefined ? undefined : flags.isOn(name);
  return { Tenant: given('tenant'), TokenInOverviews: given('token-in-overviews') };
}

/**
 * Reads an area back, because an older agent ignores the fields that it does not know.
 *
 * @throws AgentError `UNEXPECTED_RESPONSE` if the area lacks a setting that a flag has asked for.
 */
export async function confirmTrust(context: CommandContext, id: string): Promise<void> {
  const { Tenant: tenant, TokenInOverviews: token } = trustOf(context);
  if (tenant === undefined && token === undefined) return;
  const call = context.client.call('GET /v1/operator/area/:id', { params: { id } });
  const [area] = await attempt('Error reading area', call);
  for (const [flag, wanted, is = false] of [
    ['-tenant', tenant, area?.Tenant],
    ['-token-in-overviews', token, area?.TokenInOverviews],
  ] as const) {
    if (wanted === undefined || wanted === is) continue;
    const text = `Area "${id}" exists, but ${flag} had no effect: it needs agents of 0.4 or later`;
    throw new AgentError('UNEXPECTED_RESPONSE', text);
  }
}

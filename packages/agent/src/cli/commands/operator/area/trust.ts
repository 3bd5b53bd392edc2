import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagSpec } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../../errors.js';
import type { CommandContext } from '../../../command.js';
import { oneLine } from '../../../printable.js';

type Trust = { readonly [Field in 'Tenant' | 'TokenInOverviews']: api.Area[Field] | undefined };

/** The flags that say how far the other datacenter of an area is trusted. */
export const trustFlags: readonly FlagSpec[] = booleanFlags({
  tenant:
    'The other datacenter is a tenant: it gets no secret of this one, and learns of no other datacenter.',
  'token-in-overviews':
    "Trusts the other datacenter, and all behind it, with the tokens of this one, although they are outside the federation. Requests and overviews, such as the web pages and datacenter list, then carry the caller's token there.",
});

/** The fields for {@link trustFlags}; undefined for a flag that is not given. */
export function trustOf({ flags }: CommandContext): Trust {
  const given = (name: string): boolean | undefined =>
    flags.text(name) === undefined ? undefined : flags.isOn(name);
  return { Tenant: given('tenant'), TokenInOverviews: given('token-in-overviews') };
}

/** Warns if the servers cannot rely on a tenant's certificates, or if that could not be checked. */
export async function warnOfUnboundTenant(
  { client, host }: CommandContext,
  tenant: string,
): Promise<void> {
  try {
    const { Causes } = await client.call('GET /v1/internal/explain/*name', {
      params: { name: tenant },
    });
    const found = Causes.find(({ Cause }) => Cause === 'tenant-unbound');
    if (found === undefined) return;
    host.stderr(
      `${oneLine(`Warning: ${found.Text}: ${found.Evidence.join('; ')}. ${found.Cure}`)}\n`,
    );
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    host.stderr(
      `${oneLine(`Warning: the certificates of "${tenant}" were not checked: ${error.detail}`)}\n`,
    );
  }
}

import type { JSX } from 'preact';
import { client, isTokenUnknown } from '../data/api';
import { useOnce, useRound } from '../data/once';

const REFRESH_MS = 30_000;

/** Names the token of this tab, and never by its secret. It is read again when `view` changes. */
export function AccountName({ view }: { readonly view: string }): JSX.Element | null {
  const round = useRound(REFRESH_MS, true);
  const { value, error } = useOnce(
    (signal) => client.call('GET /v1/acl/token/self', { query: { stale: true, dc: '' }, signal }),
    `${view} ${round}`,
  );
  const name = value && (value.Description || value.AccessorID);
  const text = isTokenUnknown(error) ? 'Login ended' : name && `Logged in as ${name}`;
  if (text === undefined) return null;
  return (
    <span class="small who" title={text}>
      {text}
    </span>
  );
}

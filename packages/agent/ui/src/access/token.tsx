import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { momentOf } from '../data/words';
import { Empty, Facts, Head } from '../parts/page';
import { GrantList } from './grant-fields';
import { ItemActions } from './item-actions';
import { EditToken } from './token-form';

/** One token, by its accessor: the rules that apply to it, and ways to edit and revoke it. */
export function Token({ name }: { readonly name: string }): JSX.Element {
  const params = { accessor: name };
  const live = useLive('GET /v1/acl/token/*accessor?expanded=true', {
    params,
    query: { stale: true },
  });
  const [isEditing, setEditing] = useState(false);
  const token = live.value;
  const head = (
    <Head title={token?.Description || name} within={['tokens', 'Tokens']} live={live} />
  );
  if (isEditing) {
    return (
      <>
        {head}
        <EditToken token={token} onClose={() => setEditing(false)} />
      </>
    );
  }
  if (token === undefined) {
    return (
      <>
        {head}
        {live.asOfMs > 0 && <Empty>There is no such token.</Empty>}
      </>
    );
  }
  return (
    <>
      {head}
      <Facts
        facts={{
          Accessor: token.AccessorID,
          Valid: token.Local ? 'in this datacenter' : 'in all datacenters',
          'Auth method': token.AuthMethod ?? '',
          Created: momentOf(token.CreateTime),
          Expires: token.ExpirationTime ? momentOf(token.ExpirationTime) : 'never',
        }}
      />
      <ItemActions noun="token" id={token.AccessorID} item={token} onEdit={() => setEditing(true)}>
        Revoke this token? Every program that uses it is refused from then on.
      </ItemActions>
      <GrantList holder={token} />
      {token.ExpandedPolicies?.map(({ ID, Name, Rules }) => (
        <section key={ID}>
          <h2>
            {Name.startsWith('synthetic-policy-')
              ? 'Rules of an identity or template'
              : `Rules of ${Name}`}
          </h2>
          <pre>{Rules.trim()}</pre>
        </section>
      ))}
    </>
  );
}

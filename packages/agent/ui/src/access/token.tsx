import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { momentOf } from '../data/words';
import { Confirmed, Problem } from '../parts/controls';
import { Empty, Facts, Head } from '../parts/page';
import { GrantList } from './grant-fields';
import { EditToken } from './token-form';

/** One token, by its accessor: the rules that apply to it, and ways to edit and revoke it. */
export function Token({ name }: { readonly name: string }): JSX.Element {
  const params = { accessor: name };
  const live = useLive('GET /v1/acl/token/*accessor?expanded=true', {
    params,
    query: { stale: true },
  });
  const [isEditing, setEditing] = useState(false);
  const action = useAction();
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
  const revoke = async (): Promise<void> => {
    await client.call('DELETE /v1/acl/token/*accessor', { params });
    location.hash = linkTo('tokens');
  };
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
      <div class="actions">
        <button class="main" type="button" onClick={() => setEditing(true)}>
          Edit
        </button>
        <Confirmed label="Revoke" onConfirm={() => action.run(revoke)}>
          Revoke this token? Every program that uses it is refused from then on.
        </Confirmed>
        <Problem action={action} />
      </div>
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

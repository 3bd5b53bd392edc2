import type { JSX } from 'preact';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { momentOf } from '../data/words';
import { Confirmed, Problem } from '../parts/controls';
import { Empty, Facts, Head } from '../parts/page';
import { grantsOf } from './token-answer';

/** One token, by its accessor: the rules that apply to it, and a way to revoke it. */
export function Token({ name }: { readonly name: string }): JSX.Element {
  const params = { accessor: name };
  const live = useLive('GET /v1/acl/token/*accessor?expanded=true', {
    params,
    query: { stale: true },
  });
  const action = useAction();
  const token = live.value;
  const head = (
    <Head title={token?.Description || name} within={['tokens', 'Tokens']} live={live} />
  );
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
          Rights: grantsOf(token),
          Valid: token.Local ? 'in this datacenter' : 'in all datacenters',
          'Auth method': token.AuthMethod ?? '',
          Created: momentOf(token.CreateTime),
          Expires: token.ExpirationTime ? momentOf(token.ExpirationTime) : 'never',
        }}
      />
      <div class="actions">
        <Confirmed label="Revoke" onConfirm={() => action.run(revoke)}>
          Revoke this token? Every program that uses it is refused from then on.
        </Confirmed>
        <Problem action={action} />
      </div>
      {token.ExpandedPolicies?.map(({ ID, Name, Rules }) => (
        <section key={ID}>
          <h2>{Name}</h2>
          <pre>{Rules.trim()}</pre>
        </section>
      ))}
    </>
  );
}

import type { JSX } from 'preact';
import { ask } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { momentOf } from '../data/words';
import { Confirmed, Problem } from '../parts/controls';
import { Empty, Facts, Head } from '../parts/page';
import { type AclToken, grantsOf } from './token-answer';

interface ExpandedToken extends AclToken {
  readonly ExpandedPolicies: readonly { ID: string; Name: string; Rules: string }[] | null;
}

/** One token, by its accessor: the rules that apply to it, and a way to revoke it. */
export function Token({ name }: { readonly name: string }): JSX.Element {
  const path = `acl/token/${encodeURIComponent(name)}`;
  const live = useLive<ExpandedToken>(`${path}?expanded&stale`);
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
    await ask(path, { method: 'DELETE' });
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

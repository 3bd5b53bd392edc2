import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { Empty, Facts, Head } from '../parts/page';
import type { Column } from '../parts/rows';
import { AclList } from './acl-list';
import { ItemActions } from './item-actions';
import { PolicyForm } from './policy-form';

/** The ids of the built-in policies, whose rules cannot be changed. */
const BUILT_IN = /^00000000-0000-0000-0000-00000000000[12]$/;

function datacentersOf({ Datacenters }: api.AclPolicyListEntry): string {
  return Datacenters?.join(', ') || 'all';
}

const columns: readonly Column<api.AclPolicyListEntry>[] = [
  {
    title: 'Policy',
    cell: ({ ID, Name }) => <a href={linkTo('policies', ID)}>{Name}</a>,
  },
  { title: 'Description', cell: (one) => one.Description, isExtra: true },
  { title: 'Datacenters', cell: datacentersOf, isNumber: true, isExtra: true },
];

export function Policies(): JSX.Element {
  return (
    <AclList
      title="Policies"
      noun="policy"
      purpose="A policy is a set of rules, which tokens and roles refer to."
      live={useLive('GET /v1/acl/policies', { query: { stale: true } })}
      columns={columns}
      keyOf={({ ID }) => ID}
      textOf={({ Name, Description }) => `${Name} ${Description}`}
      NewForm={PolicyForm}
    />
  );
}

/** One policy, by its id. */
export function Policy({ name }: { readonly name: string }): JSX.Element {
  const params = { id: name };
  const live = useLive('GET /v1/acl/policy/*id', { params, query: { stale: true } });
  const [isEditing, setEditing] = useState(false);
  const policy = live.value;
  return (
    <>
      <Head title={policy?.Name ?? name} within={['policies', 'Policies']} live={live}>
        {policy?.Description || undefined}
      </Head>
      {policy === undefined && !isEditing && live.asOfMs > 0 && (
        <Empty>There is no such policy.</Empty>
      )}
      {isEditing && <PolicyForm policy={policy} onClose={() => setEditing(false)} />}
      {policy && !isEditing && (
        <>
          <Facts facts={{ ID: policy.ID, Datacenters: datacentersOf(policy) }} />
          {policy.Rules.trim() === '' ? (
            <Empty>This policy has no rules.</Empty>
          ) : (
            <pre class="value">{policy.Rules.trim()}</pre>
          )}
          {BUILT_IN.test(policy.ID) ? (
            <p class="small">This policy is built in, so its rules cannot be changed.</p>
          ) : (
            <ItemActions noun="policy" id={policy.ID} item={policy} onEdit={() => setEditing(true)}>
              Delete the policy {policy.Name}? Its rules stop applying to all tokens and roles that
              have it.
            </ItemActions>
          )}
        </>
      )}
    </>
  );
}

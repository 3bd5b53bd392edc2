import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { leaveSaved } from '../data/unsaved';
import { Confirmed, Field, Problem } from '../parts/controls';
import { Empty, Facts, Head } from '../parts/page';
import type { Column } from '../parts/rows';
import { AclList } from './acl-list';
import { GrantFields, GrantList } from './grant-fields';
import { definitionOf, draftOf, grantsText } from './grants';
import { ItemForm } from './item-form';

const columns: readonly Column<api.AclRole>[] = [
  { title: 'Role', cell: ({ ID, Name }) => <a href={linkTo('roles', ID)}>{Name}</a> },
  { title: 'Permissions', cell: grantsText },
  { title: 'Description', cell: (one) => one.Description, isExtra: true },
];

export function Roles(): JSX.Element {
  return (
    <AclList
      title="Roles"
      noun="role"
      purpose="A role bundles policies and identities for several tokens."
      live={useLive('GET /v1/acl/roles', { query: { stale: true } })}
      columns={columns}
      keyOf={({ ID }) => ID}
      textOf={(one) => `${one.Name} ${one.Description} ${grantsText(one)}`}
      NewForm={RoleForm}
    />
  );
}

/** One role, by its id. */
export function Role({ name }: { readonly name: string }): JSX.Element {
  const params = { id: name };
  const live = useLive('GET /v1/acl/role/*id', { params, query: { stale: true } });
  const [isEditing, setEditing] = useState(false);
  const action = useAction();
  const role = live.value;
  const remove = async (): Promise<void> => {
    await client.call('DELETE /v1/acl/role/*id', { params });
    location.hash = linkTo('roles');
  };
  return (
    <>
      <Head title={role?.Name ?? name} within={['roles', 'Roles']} live={live}>
        {role?.Description || undefined}
      </Head>
      {role === undefined && !isEditing && live.asOfMs > 0 && <Empty>There is no such role.</Empty>}
      {isEditing && <RoleForm role={role} onClose={() => setEditing(false)} />}
      {role && !isEditing && (
        <>
          <Facts facts={{ ID: role.ID }} />
          <div class="actions">
            <button class="main" type="button" onClick={() => setEditing(true)}>
              Edit
            </button>
            <Confirmed label="Delete" onConfirm={() => action.run(remove)}>
              Delete the role {role.Name}? All tokens that have it lose its permissions.
            </Confirmed>
          </div>
          <Problem action={action} />
          <GrantList holder={role} />
        </>
      )}
    </>
  );
}

interface RoleFormProps {
  /** The role as it is now; undefined if it is new, or has been deleted. */
  readonly role?: api.AclRole | undefined;
  readonly onClose: () => void;
}

function RoleForm({ role, onClose }: RoleFormProps): JSX.Element {
  const [name, setName] = useState(role?.Name ?? '');
  const [description, setDescription] = useState(role?.Description ?? '');
  const [grants, setGrants] = useState(draftOf(role));
  const save = async (base: api.AclRole | undefined): Promise<void> => {
    const body = { Name: name.trim(), Description: description.trim(), ...definitionOf(grants) };
    const { ID } = await (base === undefined
      ? client.call('PUT /v1/acl/role', { body })
      : client.call('PUT /v1/acl/role/*id', {
          params: { id: base.ID },
          query: { cas: base.ModifyIndex },
          body,
        }));
    onClose();
    leaveSaved(linkTo('roles', ID));
  };
  return (
    <ItemForm
      noun="role"
      item={role}
      draft={[name, description, grants]}
      onSave={save}
      onCancel={onClose}
    >
      <div class="fields">
        <Field label="Name" value={name} onChange={setName} />
        <Field label="Description" isOptional value={description} onChange={setDescription} />
      </div>
      <GrantFields draft={grants} onChange={setGrants} />
    </ItemForm>
  );
}

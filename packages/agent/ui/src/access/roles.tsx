import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { Confirmed, Field, Problem } from '../parts/controls';
import { Form } from '../parts/form';
import { Empty, Facts, Head } from '../parts/page';
import type { Column } from '../parts/rows';
import { AclList } from './acl-list';
import { GrantFields, GrantList } from './grant-fields';
import { definitionOf, draftOf, grantsText } from './grants';
import { Overtaken } from './overtaken';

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
      {role === undefined && live.asOfMs > 0 && <Empty>There is no such role.</Empty>}
      {role && isEditing && <RoleForm role={role} onClose={() => setEditing(false)} />}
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
  /** The role as it is now; undefined for a new one. */
  readonly role?: api.AclRole;
  readonly onClose: () => void;
}

function RoleForm({ role, onClose }: RoleFormProps): JSX.Element {
  const [name, setName] = useState(role?.Name ?? '');
  const [description, setDescription] = useState(role?.Description ?? '');
  const [grants, setGrants] = useState(draftOf(role));
  const save = async (): Promise<void> => {
    const body = { Name: name.trim(), Description: description.trim(), ...definitionOf(grants) };
    const { ID } = await (role === undefined
      ? client.call('PUT /v1/acl/role', { body })
      : client.call('PUT /v1/acl/role/*id', { params: { id: role.ID }, body }));
    onClose();
    location.hash = linkTo('roles', ID);
  };
  return (
    <Form
      title={role ? 'Edit the role' : 'New role'}
      verb={role ? 'Save' : 'Create'}
      onSubmit={save}
      onCancel={onClose}
    >
      <div class="fields">
        <Field label="Name" value={name} onChange={setName} />
        <Field label="Description" isOptional value={description} onChange={setDescription} />
      </div>
      <GrantFields draft={grants} onChange={setGrants} />
      <Overtaken hash={role?.Hash} />
    </Form>
  );
}

import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { leaveSaved } from '../data/unsaved';
import { Field } from '../parts/controls';
import { Empty, Facts, Head } from '../parts/page';
import type { Column } from '../parts/rows';
import { AclList } from './acl-list';
import { GrantFields, GrantList } from './grant-fields';
import { definitionOf, draftOf, grantsText } from './grants';
import { ItemActions } from './item-actions';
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
  const role = live.value;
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
          <ItemActions noun="role" id={role.ID} item={role} onEdit={() => setEditing(true)}>
            Delete the role {role.Name}? All tokens that have it lose its permissions.
          </ItemActions>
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

function roleDraftOf(role: api.AclRole | undefined) {
  return { ...draftOf(role), name: role?.Name ?? '', description: role?.Description ?? '' };
}

function RoleForm({ role, onClose }: RoleFormProps): JSX.Element {
  const [draft, setDraft] = useState(roleDraftOf(role));
  const { name, description } = draft;
  const save = async (base: api.AclRole | undefined): Promise<void> => {
    const body = { Name: name.trim(), Description: description.trim(), ...definitionOf(draft) };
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
      draft={draft}
      draftOf={roleDraftOf}
      onChange={setDraft}
      onSave={save}
      onCancel={onClose}
    >
      <div class="fields">
        <Field label="Name" value={name} onChange={(text) => setDraft({ ...draft, name: text })} />
        <Field
          label="Description"
          isOptional
          value={description}
          onChange={(text) => setDraft({ ...draft, description: text })}
        />
      </div>
      <GrantFields draft={draft} onChange={setDraft} holder={role} />
    </ItemForm>
  );
}

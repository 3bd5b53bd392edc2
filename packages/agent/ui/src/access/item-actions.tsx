import type * as api from '@konsul/client/api';
import type { ComponentChildren, JSX } from 'preact';
import { client, storedToken } from '../data/api';
import { useAction, useOnce } from '../data/once';
import { toWrite } from '../data/permissions';
import { linkTo } from '../data/place';
import { Confirmed, Problem } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';
import type { Item } from './item-text';

interface ItemType {
  readonly view: string;
  readonly label: string;
  read(id: string): Promise<Item | undefined>;
  remove(id: string): Promise<unknown>;
  /** The ids of the items of this type that a token is or has. */
  idsOf(token: api.AclToken): readonly string[];
  readonly warning: string;
}

const TYPES: Readonly<Record<'policy' | 'role' | 'token', ItemType>> = {
  policy: {
    view: 'policies',
    label: 'Delete',
    read: (id) => client.find('GET /v1/acl/policy/*id', { params: { id } }),
    remove: (id) => client.call('DELETE /v1/acl/policy/*id', { params: { id } }),
    idsOf: ({ Policies = [] }) => Policies.map(({ ID }) => ID),
    warning: 'The token of your own login has this policy.',
  },
  role: {
    view: 'roles',
    label: 'Delete',
    read: (id) => client.find('GET /v1/acl/role/*id', { params: { id } }),
    remove: (id) => client.call('DELETE /v1/acl/role/*id', { params: { id } }),
    idsOf: ({ Roles = [] }) => Roles.map(({ ID }) => ID),
    warning: 'The token of your own login has this role.',
  },
  token: {
    view: 'tokens',
    label: 'Revoke',
    read: (accessor) => client.find('GET /v1/acl/token/*accessor', { params: { accessor } }),
    remove: (accessor) => client.call('DELETE /v1/acl/token/*accessor', { params: { accessor } }),
    idsOf: ({ AccessorID }) => [AccessorID],
    warning: 'It is the token of your own login, so you need another one to log in again.',
  },
};

interface ItemActionsProps {
  readonly noun: keyof typeof TYPES;
  readonly id: string;
  /** The item as the page shows it. */
  readonly item: Item;
  readonly onEdit: () => void;
  /** The question before the deletion. */
  readonly children: ComponentChildren;
}

/** The buttons that edit and delete a policy, role or token. */
export function ItemActions({ noun, id, item, onEdit, children }: ItemActionsProps): JSX.Element {
  const type = TYPES[noun];
  const action = useAction();
  const { value: own } = useOnce(async (signal) => {
    if (storedToken() === '') return undefined;
    return await client.call('GET /v1/acl/token/self', { query: { stale: true, dc: '' }, signal });
  });
  const remove = async (): Promise<void> => {
    // The page shows a stale read, and the API has no conditional deletion.
    const present = await type.read(id);
    if (present !== undefined && present.ModifyIndex !== item.ModifyIndex)
      throw new Error(`Nothing was deleted: somebody else has just changed this ${noun}.`);
    await type.remove(id);
    location.hash = linkTo(type.view);
  };
  return (
    <>
      <IfAllowed needs={[toWrite('acl')]} to={`change this ${noun}`}>
        <div class="actions">
          <button class="main" type="button" onClick={onEdit}>
            Edit
          </button>
          {/* The key closes the question after a write, so that no unseen change is deleted. */}
          <Confirmed key={item.ModifyIndex} label={type.label} onConfirm={() => action.run(remove)}>
            {children} {own && type.idsOf(own).includes(id) && <strong>{type.warning}</strong>}
          </Confirmed>
        </div>
      </IfAllowed>
      <Problem action={action} />
    </>
  );
}

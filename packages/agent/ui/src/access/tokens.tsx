import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { momentOf } from '../data/words';
import type { Column } from '../parts/rows';
import { AclList } from './acl-list';
import { grantsText } from './grants';
import { NewToken } from './token-form';

const columns: readonly Column<api.AclTokenListEntry>[] = [
  {
    title: 'Token',
    cell: ({ AccessorID, Description }) => (
      <a href={linkTo('tokens', AccessorID)}>{Description || AccessorID}</a>
    ),
  },
  { title: 'Permissions', cell: grantsText },
  {
    title: 'Expires',
    cell: ({ ExpirationTime }) => (ExpirationTime ? momentOf(ExpirationTime) : 'never'),
    isExtra: true,
  },
];

export function Tokens(): JSX.Element {
  return (
    <AclList
      title="Tokens"
      noun="token"
      purpose="A token is a secret that gives permissions to its callers."
      live={useLive('GET /v1/acl/tokens', { query: { stale: true } })}
      columns={columns}
      keyOf={({ AccessorID }) => AccessorID}
      textOf={(one) => `${one.Description} ${one.AccessorID} ${grantsText(one)}`}
      NewForm={NewToken}
    />
  );
}

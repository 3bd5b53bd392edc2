import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useUnsaved } from '../data/unsaved';
import { durationIn } from '../data/words';
import { Choice, Field } from '../parts/controls';
import { Copyable } from '../parts/copyable';
import { Form } from '../parts/form';
import { GrantFields } from './grant-fields';
import { definitionOf, draftOf, type GrantsDraft } from './grants';
import { ItemForm } from './item-form';

function bodyOf(description: string, grants: GrantsDraft): api.AclTokenDefinition {
  const Roles = grants.roles.map((ID) => ({ ID }));
  return { Description: description.trim(), Roles, ...definitionOf(grants) };
}

/** Creates a token, and then shows its secret. */
export function NewToken({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [description, setDescription] = useState('');
  const [grants, setGrants] = useState(draftOf());
  const [lifetime, setLifetime] = useState('');
  const [isLocal, setLocal] = useState(false);
  const [secret, setSecret] = useState('');
  const isBlank = JSON.stringify(grants) === JSON.stringify(draftOf()) && description === '';
  useUnsaved(!isBlank && secret === '');
  useUnsaved(secret !== '', 'Leave this page? It does not show the secret of the new token again.');
  const create = async (): Promise<void> => {
    const expiry = lifetime.trim() === '' ? {} : { ExpirationTTL: durationIn(lifetime) };
    const body = { ...bodyOf(description, grants), ...expiry, Local: isLocal };
    setSecret((await client.call('PUT /v1/acl/token', { body })).SecretID);
  };
  if (secret !== '') {
    return (
      <div class="card">
        <p role="status">
          The token was created. Copy its secret: this page does not show it again.
        </p>
        <Copyable text={secret} />
        <button class="main" type="button" onClick={onClose}>
          Done
        </button>
      </div>
    );
  }
  return (
    <Form title="New token" verb="Create" onSubmit={create} onCancel={onClose}>
      <div class="fields">
        <Field label="Description" value={description} onChange={setDescription} />
        <Field
          label="Expires after"
          isOptional
          placeholder="never"
          hint="From 1m to 24h, such as 90m."
          suggestions={['15m', '1h', '8h', '24h']}
          value={lifetime}
          onChange={setLifetime}
        />
      </div>
      <GrantFields draft={grants} onChange={setGrants} hasRoles />
      <Choice label="Valid in this datacenter alone" isOn={isLocal} onChange={setLocal} />
    </Form>
  );
}

interface EditTokenProps {
  /** The token as it is now; undefined once it has been deleted. */
  readonly token: api.AclToken | undefined;
  readonly onClose: () => void;
}

function tokenDraftOf(token: api.AclToken | undefined) {
  return { ...draftOf(token), description: token?.Description ?? '' };
}

/** Changes the description and the rights of a token. Its other fields cannot change. */
export function EditToken({ token, onClose }: EditTokenProps): JSX.Element {
  const [draft, setDraft] = useState(tokenDraftOf(token));
  const save = async (base: api.AclToken | undefined): Promise<void> => {
    if (base === undefined) return;
    await client.call('PUT /v1/acl/token/*accessor', {
      params: { accessor: base.AccessorID },
      query: { cas: base.ModifyIndex },
      body: { ...bodyOf(draft.description, draft), Local: base.Local },
    });
    onClose();
  };
  return (
    <ItemForm
      noun="token"
      item={token}
      draft={draft}
      draftOf={tokenDraftOf}
      onChange={setDraft}
      onSave={save}
      onCancel={onClose}
    >
      <Field
        label="Description"
        isOptional
        value={draft.description}
        onChange={(description) => setDraft({ ...draft, description })}
      />
      <GrantFields draft={draft} onChange={setDraft} holder={token} hasRoles />
    </ItemForm>
  );
}

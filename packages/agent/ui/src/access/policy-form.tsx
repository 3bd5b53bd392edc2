import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { linkTo } from '../data/place';
import { leaveSaved } from '../data/unsaved';
import { namesIn } from '../data/words';
import { CodeEditor } from '../parts/code-editor';
import { Field } from '../parts/controls';
import { ItemForm } from './item-form';

const EXAMPLE = `service "web" {
  policy = "write"
}
key_prefix "web/" {
  policy = "read"
}`;

interface PolicyFormProps {
  /** The policy as it is now; undefined if it is new, or has been deleted. */
  readonly policy?: api.AclPolicy | undefined;
  readonly onClose: () => void;
}

function draftOf(policy: api.AclPolicy | undefined) {
  return {
    name: policy?.Name ?? '',
    description: policy?.Description ?? '',
    datacenters: policy?.Datacenters?.join(', ') ?? '',
    rules: policy?.Rules ?? '',
  };
}

/** Creates or changes a policy. The rules come last, so that the agent's error is next to them. */
export function PolicyForm({ policy, onClose }: PolicyFormProps): JSX.Element {
  const [draft, setDraft] = useState(draftOf(policy));
  const { name, description, datacenters, rules } = draft;
  const set = (field: keyof typeof draft) => (text: string) =>
    setDraft({ ...draft, [field]: text });
  const save = async (base: api.AclPolicy | undefined): Promise<void> => {
    const body = {
      Name: name.trim(),
      Description: description.trim(),
      Datacenters: namesIn(datacenters),
      Rules: rules,
    };
    const { ID } = await (base === undefined
      ? client.call('PUT /v1/acl/policy', { body })
      : client.call('PUT /v1/acl/policy/*id', {
          params: { id: base.ID },
          query: { cas: base.ModifyIndex },
          body,
        }));
    onClose();
    leaveSaved(linkTo('policies', ID));
  };
  return (
    <ItemForm
      noun="policy"
      item={policy}
      draft={draft}
      draftOf={draftOf}
      onChange={setDraft}
      onSave={save}
      onCancel={onClose}
    >
      <div class="fields">
        <Field label="Name" value={name} onChange={set('name')} />
        <Field
          label="In datacenters"
          isOptional
          placeholder="all"
          value={datacenters}
          onChange={set('datacenters')}
        />
      </div>
      <Field label="Description" isOptional value={description} onChange={set('description')} />
      <div>
        Rules <span class="small">in HCL or JSON</span>
        <CodeEditor
          label="Rules"
          placeholder={EXAMPLE}
          value={rules}
          onChange={set('rules')}
          onSave={({ form }) => form?.requestSubmit()}
        />
      </div>
    </ItemForm>
  );
}

import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client, reasonOf } from '../data/api';
import { useOnce } from '../data/once';
import { chosenDatacenter, linkTo } from '../data/place';
import { matching } from '../data/words';
import { Choice, Field } from '../parts/controls';
import {
  type GrantsDraft,
  grantsOf,
  type Holder,
  type IdentityDraft,
  templateText,
} from './grants';

/** A longer list of policies or roles gets a search field, and shows only its first matches. */
const CHOICE_COUNT_MAX = 12;

/** The sources of rights, with links to the policies and roles. */
export function GrantList({ holder }: { readonly holder: Holder }): JSX.Element {
  const grants = grantsOf(holder);
  return (
    <section>
      <h2>Permissions</h2>
      {grants.length === 0 ? (
        <p>None: only the default policy applies.</p>
      ) : (
        <ul class="grants">
          {grants.map(({ text, place }) => (
            <li key={text}>{place ? <a href={linkTo(...place)}>{text}</a> : text}</li>
          ))}
        </ul>
      )}
    </section>
  );
}

interface GrantFieldsProps<Draft> {
  readonly draft: Draft;
  readonly onChange: (draft: Draft) => void;
  /** The token or role as it is now. It may have a policy or role that is newer than the form. */
  readonly holder?: Holder | undefined;
  /** A token can have roles; a role cannot. */
  readonly hasRoles?: boolean;
}

/** The fields of a form that give rights to a token or a role. */
export function GrantFields<Draft extends GrantsDraft>(
  props: GrantFieldsProps<Draft>,
): JSX.Element {
  const { draft, onChange, holder, hasRoles } = props;
  const { value: [ownDatacenter = ''] = [] } = useOnce((signal) =>
    client.call('GET /v1/catalog/datacenters', { signal }),
  );
  const add = (kind: 'services' | 'nodes', datacenters: string) => () =>
    onChange({ ...draft, [kind]: [...draft[kind], { name: '', datacenters }] });
  return (
    <>
      <Links
        title="Policies"
        route="GET /v1/acl/policies"
        attached={holder?.Policies ?? []}
        chosen={draft.policies}
        onChange={(policies) => onChange({ ...draft, policies })}
      />
      {hasRoles && (
        <Links
          title="Roles"
          route="GET /v1/acl/roles"
          attached={holder?.Roles ?? []}
          chosen={draft.roles}
          onChange={(roles) => onChange({ ...draft, roles })}
        />
      )}
      {draft.templates.length > 0 && (
        <fieldset>
          <legend>Templated policies</legend>
          {draft.templates.map((one) => (
            <div class="actions" key={templateText(one)}>
              <span>{templateText(one)}</span>
              <button
                type="button"
                aria-label={`Remove template ${templateText(one)}`}
                onClick={() =>
                  onChange({
                    ...draft,
                    templates: draft.templates.filter((other) => other !== one),
                  })
                }
              >
                Remove
              </button>
            </div>
          ))}
        </fieldset>
      )}
      <fieldset>
        <legend>Identities</legend>
        <p class="small">
          An identity gives the permissions to register one service or node, and to discover others.
        </p>
        <Identities
          kind="Service"
          identities={draft.services}
          onChange={(services) => onChange({ ...draft, services })}
        />
        <Identities
          kind="Node"
          identities={draft.nodes}
          onChange={(nodes) => onChange({ ...draft, nodes })}
        />
        <div class="actions">
          <button class="chip" type="button" onClick={add('services', '')}>
            Add a service
          </button>
          <button
            class="chip"
            type="button"
            onClick={add('nodes', chosenDatacenter() || ownDatacenter)}
          >
            Add a node
          </button>
        </div>
      </fieldset>
    </>
  );
}

interface LinksProps {
  readonly title: string;
  readonly route: 'GET /v1/acl/policies' | 'GET /v1/acl/roles';
  /** The list is read again when these change. */
  readonly attached: readonly api.AclLink[];
  readonly chosen: readonly string[];
  readonly onChange: (ids: readonly string[]) => void;
}

function Links({ title, route, attached, chosen, onChange }: LinksProps): JSX.Element {
  const { value, error } = useOnce<readonly api.AclLink[]>(
    (signal) => client.call(route, { signal }),
    JSON.stringify(attached),
  );
  const [sought, setSought] = useState('');
  const all = [...(value ?? [])].sort((left, right) => left.Name.localeCompare(right.Name));
  const found = matching(all, sought, ({ Name }) => Name).slice(0, CHOICE_COUNT_MAX);
  const searchLabel = `Search all ${all.length} ${title.toLowerCase()}`;
  const shown = all.filter((one) => chosen.includes(one.ID) || found.includes(one));
  return (
    <fieldset>
      <legend>{title}</legend>
      {error !== undefined && <p class="problem">{reasonOf(error)}</p>}
      {value?.length === 0 && <p class="small">There are none.</p>}
      {all.length > CHOICE_COUNT_MAX && (
        <input
          type="search"
          aria-label={searchLabel}
          placeholder={searchLabel}
          value={sought}
          onInput={(event) => setSought(event.currentTarget.value)}
          // Enter would submit the form before anything is chosen.
          onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
        />
      )}
      <div class="choices">
        {shown.map(({ ID, Name }) => (
          <Choice
            key={ID}
            label={Name}
            isOn={chosen.includes(ID)}
            onChange={(isOn) => onChange(isOn ? [...chosen, ID] : chosen.filter((id) => id !== ID))}
          />
        ))}
      </div>
    </fieldset>
  );
}

interface IdentitiesProps {
  readonly kind: 'Service' | 'Node';
  readonly identities: readonly IdentityDraft[];
  readonly onChange: (identities: readonly IdentityDraft[]) => void;
}

function Identities({ kind, identities, onChange }: IdentitiesProps): JSX.Element {
  const change = (at: number, part: Partial<IdentityDraft>): void =>
    onChange(identities.map((one, index) => (index === at ? { ...one, ...part } : one)));
  return (
    <>
      {identities.map(({ name, datacenters }, at) => (
        <div class="fields" key={at}>
          <Field label={kind} value={name} onChange={(text) => change(at, { name: text })} />
          <Field
            label={kind === 'Service' ? 'In datacenters' : 'In datacenter'}
            isOptional={kind === 'Service'}
            placeholder={kind === 'Service' ? 'all' : ''}
            value={datacenters}
            onChange={(text) => change(at, { datacenters: text })}
          />
          <button
            type="button"
            aria-label={`Remove ${kind.toLowerCase()} ${name}`}
            onClick={() => onChange(identities.filter((_, index) => index !== at))}
          >
            Remove
          </button>
        </div>
      ))}
    </>
  );
}

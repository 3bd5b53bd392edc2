import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client, isAclOff } from '../data/api';
import { useLive } from '../data/follow';
import { useAction, useOnce } from '../data/once';
import { linkTo } from '../data/place';
import { countOf, matching, momentOf } from '../data/words';
import { Choice, Field, Problem, Search } from '../parts/controls';
import { Empty, Head } from '../parts/page';
import { type Column, Rows } from '../parts/rows';
import { grantsOf } from './token-answer';

const columns: readonly Column<api.AclTokenListEntry>[] = [
  {
    title: 'Token',
    cell: ({ AccessorID, Description }) => (
      <a href={linkTo('tokens', AccessorID)}>{Description || AccessorID}</a>
    ),
    isWide: true,
  },
  { title: 'Rights', cell: grantsOf },
  {
    title: 'Expires',
    cell: ({ ExpirationTime }) => (ExpirationTime ? momentOf(ExpirationTime) : 'never'),
    isNumber: true,
    isExtra: true,
  },
];

/** All tokens, and a form for a new one. */
export function Tokens(): JSX.Element {
  const live = useLive('GET /v1/acl/tokens', { query: { stale: true } });
  const [sought, setSought] = useState('');
  const [isCreating, setCreating] = useState(false);
  if (isAclOff(live.error)) {
    return (
      <>
        <h1>Tokens</h1>
        <Empty command="konsul secure -help">
          Access control is off: there are no tokens, and every caller may do everything. To turn it
          on, begin with:
        </Empty>
      </>
    );
  }
  const all = live.value ?? [];
  return (
    <>
      <Head title="Tokens" live={live}>
        {all.length > 0 && `${countOf(all.length, 'token')}.`}
      </Head>
      {isCreating && <NewToken onClose={() => setCreating(false)} />}
      {all.length > 0 && (
        <>
          <div class="tools">
            <Search label="Search tokens" value={sought} onChange={setSought} />
            <button type="button" disabled={isCreating} onClick={() => setCreating(true)}>
              New token
            </button>
          </div>
          <Rows
            label="Tokens"
            items={matching(
              all,
              sought,
              (one) => `${one.Description} ${one.AccessorID} ${grantsOf(one)}`,
            )}
            keyOf={({ AccessorID }) => AccessorID}
            columns={columns}
          />
        </>
      )}
    </>
  );
}

const LIFETIMES = { never: undefined, 'in an hour': '1h', 'in a day': '24h' };

function NewToken({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const { value: policies = [] } = useOnce((signal) =>
    client.call('GET /v1/acl/policies', { signal }),
  );
  const [description, setDescription] = useState('');
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const [lifetime, setLifetime] = useState<keyof typeof LIFETIMES>('never');
  const [secret, setSecret] = useState('');
  const action = useAction();
  const create = async (): Promise<void> => {
    const token = await client.call('PUT /v1/acl/token', {
      body: {
        Description: description.trim(),
        Policies: chosen.map((Name): Partial<api.AclLink> => ({ Name })),
        ExpirationTTL: LIFETIMES[lifetime],
      },
    });
    setSecret(token.SecretID);
  };
  if (secret !== '') {
    return (
      <div class="card">
        <p role="status">
          The token was created. Copy its secret: this page does not show it again.
          <code>{secret}</code>
        </p>
        <button type="button" onClick={onClose}>
          Done
        </button>
      </div>
    );
  }
  return (
    <form
      class="card"
      onSubmit={(event) => {
        event.preventDefault();
        void action.run(create);
      }}
    >
      <Field label="Description" value={description} onChange={setDescription} />
      <fieldset>
        <legend>Policies</legend>
        {policies.map(({ Name }) => (
          <Choice
            key={Name}
            label={Name}
            isOn={chosen.includes(Name)}
            onChange={(isOn) =>
              setChosen(isOn ? [...chosen, Name] : chosen.filter((one) => one !== Name))
            }
          />
        ))}
      </fieldset>
      <label>
        Expires
        <select
          value={lifetime}
          onChange={(event) => setLifetime(event.currentTarget.value as typeof lifetime)}
        >
          {Object.keys(LIFETIMES).map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <div class="actions">
        <button class="main" type="submit" disabled={action.isBusy}>
          Create
        </button>
        <button type="button" onClick={onClose}>
          Cancel
        </button>
      </div>
      <Problem action={action} />
    </form>
  );
}

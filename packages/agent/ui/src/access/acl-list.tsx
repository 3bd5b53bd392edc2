import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { isAclOff } from '../data/api';
import type { Live } from '../data/follow';
import { toWrite } from '../data/permissions';
import { countOf, matching } from '../data/words';
import { Search } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';
import { Empty, Head } from '../parts/page';
import { type Column, Rows } from '../parts/rows';

interface AclListProps<T> {
  readonly title: string;
  /** The singular of the title, in lower case. */
  readonly noun: string;
  /** One sentence that says what these objects are for. */
  readonly purpose: string;
  readonly live: Live<readonly T[]>;
  readonly columns: readonly Column<T>[];
  readonly keyOf: (item: T) => string;
  /** The text by which an item is sorted and found. */
  readonly textOf: (item: T) => string;
  readonly NewForm: (props: { readonly onClose: () => void }) => JSX.Element;
}

/** The page of all tokens, policies or roles, with a form for a new one. */
export function AclList<T>(props: AclListProps<T>): JSX.Element {
  const { title, noun, purpose, live, columns, keyOf, textOf, NewForm } = props;
  const [sought, setSought] = useState('');
  const [isCreating, setCreating] = useState(false);
  const plural = title.toLowerCase();
  if (isAclOff(live.error)) {
    return (
      <>
        <h1>{title}</h1>
        <Empty command="konsul secure -help">
          Access control is off: there are no {plural}, and every caller may do everything. To turn
          it on, begin with:
        </Empty>
      </>
    );
  }
  const all = live.value ?? [];
  const found = matching(all, sought, textOf).sort((left, right) =>
    textOf(left).localeCompare(textOf(right)),
  );
  return (
    <>
      <Head title={title} live={live}>
        {all.length > 0 && `${countOf(all.length, noun, plural)}. `}
        {purpose}
      </Head>
      {isCreating && <NewForm onClose={() => setCreating(false)} />}
      {live.value !== undefined && (
        <div class="tools">
          {all.length > 0 && (
            <Search label={`Search ${plural}`} value={sought} onChange={setSought} />
          )}
          {!isCreating && (
            <IfAllowed needs={[toWrite('acl')]} to={`create ${plural}`}>
              <button class="main" type="button" onClick={() => setCreating(true)}>
                New {noun}
              </button>
            </IfAllowed>
          )}
        </div>
      )}
      {all.length > 0 && <Rows label={title} items={found} keyOf={keyOf} columns={columns} />}
    </>
  );
}

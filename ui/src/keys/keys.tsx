import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { countOf, sizeOf } from '../data/words';
import { Choice, Search } from '../parts/controls';
import { Empty, Head } from '../parts/page';
import { type Column, Rows } from '../parts/rows';

/** A search is sent to the agent once the user has stopped typing for this long. */
const TYPING_PAUSE_MS = 250;

const keyColumn: Column<api.UiKey> = {
  title: 'Key',
  cell: ({ Key, Locked }) => (
    <>
      <a href={linkTo('keys', Key)}>{Key}</a> {Locked && <span class="small">locked</span>}
    </>
  ),
};
const excerptColumn: Column<api.UiKey> = {
  title: 'In the value',
  cell: (one) => one.Excerpt,
  isWide: true,
};
const sizeColumn: Column<api.UiKey> = {
  title: 'Size',
  cell: (one) => sizeOf(one.Size),
  isNumber: true,
  isExtra: true,
};

/** All keys, with a search over their whole names and, on demand, their values. */
export function Keys(): JSX.Element {
  const [typed, setTyped] = useState('');
  const [sought, setSought] = useState('');
  const [isInValues, setInValues] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setSought(typed.trim()), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const live = useLive('GET /v1/internal/ui/keys', {
    query: { stale: true, search: sought, values: isInValues },
  });
  const { Count = 0, Keys: found = [] } = live.value ?? {};
  const isNew = sought !== '' && !found.some(({ Key }) => Key === sought);
  return (
    <>
      <Head title="Keys" live={live}>
        {live.value !== undefined && summaryOf(Count, found.length, sought)}
      </Head>
      <div class="tools">
        <Search label="Search or name a key" value={typed} onChange={setTyped} />
        <Choice label="Search values, too" isOn={isInValues} onChange={setInValues} />
        {isNew && <a href={linkTo('keys', sought)}>Create {sought}</a>}
      </div>
      {live.value?.Count === 0 && sought === '' && (
        <Empty command="konsul kv put app/greeting hello">
          Enter a name above to create the first key, or run:
        </Empty>
      )}
      {found.length > 0 && (
        <Rows
          label="Keys"
          items={found}
          keyOf={({ Key }) => Key}
          columns={isInValues ? [keyColumn, excerptColumn, sizeColumn] : [keyColumn, sizeColumn]}
        />
      )}
    </>
  );
}

function summaryOf(count: number, shownCount: number, sought: string): string {
  const all = `${count === 0 ? 'No keys' : countOf(count, 'key')}${sought === '' ? '' : ' found'}.`;
  if (shownCount === count) return all;
  return `${all} The first ${shownCount.toLocaleString('en')} are listed; the search covers all.`;
}

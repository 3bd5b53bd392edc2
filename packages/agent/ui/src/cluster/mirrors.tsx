import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { client } from '../data/api';
import { useOnce } from '../data/once';
import { linkTo } from '../data/place';
import { spanOf } from '../data/words';
import { Mark, type Tone } from '../parts/mark';
import { type Column, NameLink, Rows } from '../parts/rows';

const TONES: Readonly<Partial<Record<api.CopyState, Tone>>> = { current: 'good', copying: 'quiet' };

const COLUMNS: readonly Column<api.MirrorCopy>[] = [
  { title: 'Copy', cell: ({ To }) => <NameLink href={linkTo('keys', To)} name={To} /> },
  { title: 'Source', cell: ({ Datacenter }) => Datacenter, isExtra: true },
  { title: 'State', cell: ({ State }) => <Mark tone={TONES[State] ?? 'warning'}>{State}</Mark> },
  { title: 'Keys', cell: ({ Keys }) => Keys.toLocaleString('en'), isNumber: true, isExtra: true },
  { title: 'Age', cell: ({ AgeMs }) => (AgeMs === undefined ? 'never confirmed' : spanOf(AgeMs)) },
];

/** The copies that this datacenter keeps of others' keys. They are read again when `round` changes. */
export function Mirrors({ round }: { readonly round: number }): JSX.Element | null {
  const { value: mirrors = [] } = useOnce(
    (signal) => client.call('GET /v1/mirror', { signal }),
    `${round}`,
  );
  const copies = mirrors.flatMap(({ Copies }) => Copies);
  if (copies.length === 0) return null;
  return (
    <section>
      <h2>Mirrors</h2>
      {copies
        .filter(({ State }) => TONES[State] === undefined)
        .map(({ To, Reason, State }) => (
          <p key={`${To} ${State}`} class="small">
            {To}: {Reason || State}
          </p>
        ))}
      <Rows
        label="Copies of other datacenters' keys"
        columns={COLUMNS}
        items={copies}
        keyOf={({ To, State }) => `${To} ${State}`}
      />
    </section>
  );
}

import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { linkTo } from '../data/place';
import { countOf, matching } from '../data/words';
import { Search } from '../parts/controls';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Rows } from '../parts/rows';

interface InstancesProps {
  readonly instances: readonly api.UiInstance[];
  /** The first column. */
  readonly by: 'Node' | 'Service';
  /** True if all instances are on one node and that node is down, whatever their checks say. */
  readonly isNodeDown?: boolean;
  /** Shows only the first rows until the visitor asks for all, so that later sections stay near. */
  readonly isFolded?: boolean;
}

/** A list of this length needs neither a search nor folding. */
const SHORT_COUNT_MAX = 10;

/** A table of instances, those in trouble first. */
export function Instances({
  instances,
  by,
  isNodeDown,
  isFolded,
}: InstancesProps): JSX.Element | null {
  const [sought, setSought] = useState('');
  const [showsAll, setShowsAll] = useState(!isFolded);
  if (instances.length === 0) return null;
  const found = matching(
    instances,
    sought,
    (one) => `${one[by]} ${one.ID} ${addressOf(one)} ${one.Status}`,
  );
  return (
    <section>
      <h2>Instances</h2>
      {(instances.length > SHORT_COUNT_MAX || sought !== '') && (
        <Search label="Search instances" value={sought} onChange={setSought} />
      )}
      <Rows
        label="Instances"
        items={found.sort(worstFirst).slice(0, showsAll ? undefined : SHORT_COUNT_MAX)}
        keyOf={({ Node, ID }) => `${Node}/${ID}`}
        columns={[
          {
            title: by,
            cell: (one) => (
              <a href={linkTo(by === 'Node' ? 'nodes' : 'services', one[by])}>{one[by]}</a>
            ),
          },
          {
            title: 'Health',
            cell: (one) =>
              isNodeDown ? <Mark tone="bad">node is down</Mark> : <Health instance={one} />,
          },
          { title: 'ID', cell: ({ ID }) => ID, isExtra: true },
          { title: 'Address', cell: addressOf, isExtra: true },
        ]}
      />
      {!showsAll && found.length > SHORT_COUNT_MAX && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all {countOf(found.length, 'instance')}
        </button>
      )}
    </section>
  );
}

function Health({ instance }: { readonly instance: api.UiInstance }): JSX.Element {
  const { Service, Node, Status, CheckName, IsOfNode } = instance;
  if (Status === 'passing') return <Mark tone="good">works</Mark>;
  return (
    <Mark
      tone={toneOf(Status)}
      href={IsOfNode ? linkTo('nodes', Node) : linkTo('services', Service)}
    >
      {CheckName}
    </Mark>
  );
}

function addressOf({ Address, Port }: api.UiInstance): string {
  if (Port === 0) return Address;
  return Address.includes(':') ? `[${Address}]:${Port}` : `${Address}:${Port}`;
}

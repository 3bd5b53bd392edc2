import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { countOf, matching } from '../data/words';
import { Search } from '../parts/controls';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { type Column, Rows } from '../parts/rows';

const columns: readonly Column<api.UiNode>[] = [
  { title: 'Node', cell: ({ Node }) => <a href={linkTo('nodes', Node)}>{Node}</a> },
  {
    title: 'Health',
    cell: ({ Node, Status, CheckName }) => (
      <Mark tone={toneOf(Status)} href={CheckName === '' ? undefined : linkTo('nodes', Node)}>
        {CheckName || 'works'}
      </Mark>
    ),
  },
  { title: 'Address', cell: ({ Address }) => Address, isExtra: true },
  { title: 'Instances', cell: (node) => node.InstanceCount, isNumber: true, isExtra: true },
];

/** All nodes, those in trouble first. */
export function Nodes(): JSX.Element {
  const live = useLive('GET /v1/internal/ui/short-nodes', { query: { stale: true } });
  const [sought, setSought] = useState('');
  const all = live.value ?? [];
  const criticalCount = all.filter(({ Status }) => Status === 'critical').length;
  return (
    <>
      <Head title="Nodes" live={live}>
        {all.length > 0 && `${countOf(all.length, 'node')}, ${criticalCount || 'none'} critical.`}
      </Head>
      {live.value?.length === 0 && (
        <Empty command="konsul agent -retry-join=ADDRESS">
          No node is visible. A machine becomes a node when its agent joins:
        </Empty>
      )}
      {all.length > 0 && (
        <>
          <Search label="Search nodes" value={sought} onChange={setSought} />
          <Rows
            label="Nodes"
            items={matching(all, sought, ({ Node, Address }) => `${Node} ${Address}`).sort(
              worstFirst,
            )}
            keyOf={({ Node }) => Node}
            columns={columns}
          />
        </>
      )}
    </>
  );
}

import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { matchesTerms, termsOf, useSought, withoutKind, withTerm } from '../data/search';
import { countOf } from '../data/words';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { type Column, NameLink, Rows } from '../parts/rows';
import { useInstanceSearch } from './instance-search';
import { pairsOf } from './labels';
import { ListSearch, Tags } from './list-search';

const columns: readonly Column<api.UiNode>[] = [
  { title: 'Node', cell: ({ Node }) => <NameLink href={linkTo('nodes', Node)} name={Node} /> },
  {
    title: 'Health',
    cell: ({ Node, Status, CheckName }) => (
      <Mark tone={toneOf(Status)} href={CheckName === '' ? undefined : linkTo('nodes', Node)}>
        {CheckName || 'works'}
      </Mark>
    ),
  },
  { title: 'Address', cell: ({ Address }) => Address, isExtra: true },
];

const instanceCount: Column<api.UiNode> = {
  title: 'Instances',
  cell: (node) => node.InstanceCount,
  isNumber: true,
  isExtra: true,
};

/** The metadata that an operator gave to a node, as `KEY=VALUE`. */
function ownPairsOf({ Meta }: api.UiNode): string[] {
  return pairsOf(Meta)
    .filter(([key]) => !/^[ck]onsul-/.test(key))
    .map((pair) => pair.join('='));
}

/** All nodes, those in trouble first. */
export function Nodes(): JSX.Element {
  const live = useLive('GET /v1/internal/ui/short-nodes', { query: { stale: true } });
  const [sought, setSought] = useSought();
  const all = live.value ?? [];
  // A node has the tags of the instances on it. Only those that the search names matter.
  const tags = termsOf(sought).flatMap(({ kind, value }) => (kind === 'tag' ? [value] : []));
  const { answers, gap } = useInstanceSearch(
    tags.map((tag) => ({ search: withTerm('', 'tag', tag) })),
  );
  const tagged = answers?.map((answer) => new Set(answer?.Nodes));
  const find = (search: string): api.UiNode[] => {
    const terms = termsOf(search);
    return all.filter(({ Node, Address, Status, Meta = {} }) =>
      matchesTerms(terms, {
        texts: [Node, Address, Status],
        tags: tags.filter((_, at) => tagged?.[at]?.has(Node)),
        meta: Meta,
        status: Status,
      }),
    );
  };
  const found = find(sought).sort(worstFirst);
  const hasMetadata = all.some((node) => ownPairsOf(node).length > 0);
  const metadata: Column<api.UiNode> = {
    title: 'Metadata',
    cell: (node) => (
      <Tags
        tags={ownPairsOf(node)}
        onChoose={(pair) => setSought(withTerm(sought, 'meta', pair))}
      />
    ),
    isExtra: true,
  };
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
          <ListSearch
            noun="node"
            sought={sought}
            onChange={setSought}
            foundCount={found.length}
            allCount={all.length}
            candidates={find(withoutKind(sought, 'health'))}
          >
            {gap}
          </ListSearch>
          <Rows
            label="Nodes"
            items={found}
            keyOf={({ Node }) => Node}
            columns={[...columns, ...(hasMetadata ? [metadata] : []), instanceCount]}
          />
        </>
      )}
    </>
  );
}

import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { instanceLink, linkTo, searchIn } from '../data/place';
import { addressText, matchesTerms, termsOf, withoutKind, withTerm } from '../data/search';
import { countOf } from '../data/words';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { type Column, NameLink, Rows } from '../parts/rows';
import { ListSearch, Tags } from './list-search';

interface InstancesProps {
  readonly instances: readonly api.UiInstance[];
  /** The column beside the instance's id. */
  readonly by: 'Node' | 'Service';
  readonly sought: string;
  readonly onSearch: (sought: string) => void;
  /** True if all instances are on one node and that node is down, whatever their checks say. */
  readonly isNodeDown?: boolean;
  /** Shows only the first rows until the visitor asks for all, so that later sections stay near. */
  readonly isFolded?: boolean;
}

/** A list of this length needs neither a search nor folding. */
const SHORT_COUNT_MAX = 10;

/** A table of instances, those in trouble first. */
export function Instances(props: InstancesProps): JSX.Element | null {
  const { instances, by, sought, onSearch, isNodeDown, isFolded } = props;
  const [showsAll, setShowsAll] = useState(!isFolded);
  const [hasSearched, setSearched] = useState(false);
  const tagsOf = useMemo(() => tagChooser(instances), [instances]);
  const section = useRef<HTMLElement>(null);
  const isLoaded = instances.length > 0;
  // A link with a search leads to its result, which may be far down the page.
  useEffect(() => {
    const show = (): void => {
      const top = section.current?.getBoundingClientRect().top ?? 0;
      if (searchIn(location.hash) && top > innerHeight / 2) section.current?.scrollIntoView();
    };
    show();
    addEventListener('hashchange', show);
    return () => removeEventListener('hashchange', show);
  }, [isLoaded]);
  if (!isLoaded) return null;
  const found = findInstances(instances, sought).sort(worstFirst);
  const search = (text: string): void => {
    setSearched(true);
    onSearch(text);
  };
  const tags: Column<api.UiInstance> = {
    title: 'Tags',
    cell: (one) => (
      <Tags {...tagsOf(one)} onChoose={(tag) => search(withTerm(sought, 'tag', tag))} />
    ),
  };
  return (
    <section ref={section} class="instances">
      <h2>Instances</h2>
      {(instances.length > SHORT_COUNT_MAX || sought !== '' || hasSearched) && (
        <ListSearch
          noun="instance"
          sought={sought}
          onChange={search}
          foundCount={found.length}
          allCount={instances.length}
          candidates={findInstances(instances, withoutKind(sought, 'health'))}
        />
      )}
      <Rows
        label="Instances"
        hasTwoLines
        items={found.slice(0, showsAll ? undefined : SHORT_COUNT_MAX)}
        keyOf={({ Node, ID }) => `${Node}/${ID}`}
        columns={[
          {
            title: 'Instance',
            cell: ({ Node, ID }) => <NameLink href={instanceLink(Node, ID)} name={ID} />,
          },
          {
            title: 'Health',
            cell: (one) =>
              isNodeDown ? <Mark tone="bad">node is down</Mark> : <Health instance={one} />,
          },
          {
            title: by,
            cell: (one) => (
              <NameLink
                href={linkTo(by === 'Node' ? 'nodes' : 'services', one[by])}
                name={one[by]}
              />
            ),
          },
          { title: 'Address', cell: (one) => addressText(one.Address, one.Port), isExtra: true },
          ...(instances.some((one) => one.Tags?.length) ? [tags] : []),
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

export function findInstances(all: readonly api.UiInstance[], sought: string): api.UiInstance[] {
  const terms = termsOf(sought);
  return all.filter(({ Service, Node, ID, Address, Port, Status, Tags = [], Meta = {} }) => {
    const texts = [Service, Node, ID, addressText(Address, Port), Status];
    return matchesTerms(terms, { texts, tags: Tags, meta: Meta, status: Status });
  });
}

/**
 * Orders the tags of an instance, the rarest first. If some tell it from other instances, a row shows
 * only those.
 */
export function tagChooser(
  all: readonly api.UiInstance[],
): (instance: api.UiInstance) => { readonly tags: readonly string[]; readonly shownCount: number } {
  const counts = new Map<string, number>();
  for (const tag of all.flatMap(({ Tags }) => [...new Set(Tags)]))
    counts.set(tag, (counts.get(tag) ?? 0) + 1);
  const countOfTag = (tag: string): number => counts.get(tag) ?? 0;
  return ({ Tags }) => {
    const tags = [...new Set(Tags)].sort((left, right) => countOfTag(left) - countOfTag(right));
    const shownCount = tags.filter((tag) => countOfTag(tag) < all.length).length || tags.length;
    return { tags, shownCount };
  };
}

function Health({ instance }: { readonly instance: api.UiInstance }): JSX.Element {
  const { Node, ID, Status, CheckName, IsOfNode } = instance;
  if (Status === 'passing') return <Mark tone="good">passing</Mark>;
  return (
    <Mark tone={toneOf(Status)} href={IsOfNode ? linkTo('nodes', Node) : instanceLink(Node, ID)}>
      {CheckName}
    </Mark>
  );
}

import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { verdictTone } from '../cluster/verdict';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { useSought, withTerm } from '../data/search';
import { countOf } from '../data/words';
import { Mark, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { type Column, Rows } from '../parts/rows';
import { ListSearch, Tags } from './list-search';
import { findServices, useServiceSearch, useTags } from './service-search';
import { healthTextOf } from './service-share';

/** All services, the failing ones first. */
export function Services(): JSX.Element {
  const live = useLive('GET /v1/internal/ui/short-services', { query: { stale: true } });
  const tagsOf = useTags(undefined, live.asOfMs);
  const [sought, setSought] = useSought();
  const search = useServiceSearch(sought);
  const all = live.value ?? [];
  const found = findServices(all, sought, tagsOf, search).sort(troubledFirst);
  const matches: Column<api.UiService> = {
    title: 'Instances',
    cell: ({ Name }) => {
      const count = search.countIn?.(Name) ?? 0;
      return (
        count > 0 && (
          <a href={linkTo('services', Name, sought)}>{countOf(count, 'match', 'matches')}</a>
        )
      );
    },
  };
  const isPartial = found.some(
    ({ Name, InstanceCount }) => (search.countIn?.(Name) || InstanceCount) < InstanceCount,
  );
  return (
    <>
      <Head title="Services" live={live}>
        {all.length > 0 && summaryOf(all)}
      </Head>
      {live.value?.length === 0 && (
        <Empty command="konsul services register -name=web -port=80">
          No service is visible. A service registers with the agent on its machine:
        </Empty>
      )}
      {all.length > 0 && (
        <>
          <ListSearch
            noun="service"
            sought={sought}
            onChange={setSought}
            foundCount={found.length}
            allCount={all.length}
          >
            {search.gap}
          </ListSearch>
          <Rows
            label="Services"
            hasTwoLines
            items={found}
            keyOf={({ Name }) => Name}
            columns={[
              {
                title: 'Service',
                cell: ({ Name }) => <a href={linkTo('services', Name)}>{Name}</a>,
              },
              { title: 'Health', cell: (service) => <Health service={service} /> },
              ...(isPartial ? [matches] : []),
              {
                title: 'Tags',
                cell: ({ Name }) => (
                  <Tags
                    tags={tagsOf(Name)}
                    onChoose={(tag) => setSought(withTerm(sought, 'tag', tag))}
                  />
                ),
                isExtra: true,
              },
            ]}
          />
        </>
      )}
    </>
  );
}

function Health({ service }: { readonly service: api.UiService }): JSX.Element {
  const { Name, Verdict } = service;
  const isWell = Verdict.Status === 'passing';
  return (
    <Mark tone={verdictTone(Verdict)} href={isWell ? undefined : linkTo('services', Name)}>
      {healthTextOf(service)}
    </Mark>
  );
}

/** Sorts services by their verdict, the worst first, and then by name. */
export function troubledFirst(
  left: Pick<api.UiService, 'Name' | 'Verdict'>,
  right: Pick<api.UiService, 'Name' | 'Verdict'>,
): number {
  return worstFirst(left.Verdict, right.Verdict) || (left.Name < right.Name ? -1 : 1);
}

function summaryOf(services: readonly api.UiService[]): string {
  const countWith = (status: string): number =>
    services.filter(({ Verdict }) => Verdict.Status === status).length;
  const [down, poor] = [countWith('critical'), countWith('warning')];
  const parts = [
    countOf(services.length, 'service'),
    ...(down > 0 ? [`${down} down`] : []),
    ...(poor > 0 ? [`${poor} with a warning`] : []),
    ...(down + poor === 0 ? ['and every instance counts as healthy'] : []),
  ];
  return `${parts.join(', ')}.`;
}

import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { countOf, matching } from '../data/words';
import { Search } from '../parts/controls';
import { Mark } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { Rows } from '../parts/rows';

/** All services, the failing ones first. */
export function Services(): JSX.Element {
  const live = useLive('GET /v1/internal/ui/services', { query: { stale: true } });
  const [sought, setSought] = useState('');
  const all = live.value ?? [];
  const found = matching(all, sought, ({ Name }) => Name).sort(troubledFirst);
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
          <Search label="Search services" value={sought} onChange={setSought} />
          <Rows
            label="Services"
            items={found}
            keyOf={({ Name }) => Name}
            columns={[
              {
                title: 'Service',
                cell: ({ Name }) => <a href={linkTo('services', Name)}>{Name}</a>,
              },
              { title: 'Health', cell: (service) => <Health service={service} /> },
            ]}
          />
        </>
      )}
    </>
  );
}

function Health({ service }: { readonly service: api.UiService }): JSX.Element {
  const { Name, InstanceCount, InstancesPassing, InstancesWarning } = service;
  const usable = InstancesPassing + InstancesWarning;
  const isWell = InstancesPassing === InstanceCount;
  // The tone `bad` (red) is only for services that have no usable instance.
  const tone = usable === 0 ? 'bad' : isWell ? 'good' : 'warning';
  return (
    <Mark tone={tone} href={isWell ? undefined : linkTo('services', Name)}>
      {usable.toLocaleString('en')} of {InstanceCount.toLocaleString('en')} working
      {InstancesWarning > 0 && `, ${InstancesWarning} with a warning`}
    </Mark>
  );
}

/**
 * Sorts the services with most critical instances first, then those with most warnings, then by
 * name.
 */
export function troubledFirst(left: api.UiService, right: api.UiService): number {
  return (
    right.InstancesCritical - left.InstancesCritical ||
    right.InstancesWarning - left.InstancesWarning ||
    (left.Name < right.Name ? -1 : 1)
  );
}

function summaryOf(services: readonly api.UiService[]): string {
  const all = countOf(services.length, 'service');
  const poor = services.filter(({ InstancesCritical }) => InstancesCritical > 0);
  const down = poor.filter(
    ({ InstanceCount, InstancesCritical }) => InstancesCritical === InstanceCount,
  );
  if (poor.length === 0) return `${all}, and every instance works.`;
  const parts = [
    ...(down.length > 0 ? [`${down.length} down`] : []),
    ...(poor.length > down.length ? [`${poor.length - down.length} with failed instances`] : []),
  ];
  return `${all}, ${parts.join(', ')}.`;
}

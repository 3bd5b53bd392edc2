import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useLive } from './follow';
import { Empty, Freshness, Mark } from './parts';
import { Rows } from './rows';
import { countOf } from './verdict';

export interface CountedService {
  readonly Name: string;
  readonly InstanceCount: number;
  readonly InstancesPassing: number;
  readonly InstancesWarning: number;
  readonly InstancesCritical: number;
}

/** All services, the failing ones first. */
export function Services(): JSX.Element {
  const live = useLive<readonly CountedService[]>('internal/ui/services?stale');
  const [sought, setSought] = useState('');
  const all = live.value ?? [];
  const found = matching(all, sought);
  return (
    <>
      <h1>Services</h1>
      <p class="lead">{live.value !== undefined && all.length > 0 && summaryOf(all)}</p>
      <Freshness live={live} />
      {live.value?.length === 0 && (
        <Empty>
          No service is registered, or you may not see any. A service registers with the agent on
          its machine: <code>konsul services register -name=web -port=80</code>
        </Empty>
      )}
      {all.length > 0 && (
        <>
          <Search label="Search services" value={sought} onChange={setSought} />
          {found.length === 0 && <Empty>No service has this in its name.</Empty>}
          <Rows
            label="Services"
            items={found}
            keyOf={({ Name }) => Name}
            columns={[
              {
                title: 'Service',
                cell: ({ Name }) => <a href={`#/services/${encodeURIComponent(Name)}`}>{Name}</a>,
              },
              { title: 'Health', cell: (service) => <Health service={service} /> },
            ]}
          />
        </>
      )}
    </>
  );
}

/** A field that selects entries of a list. */
export function Search({
  label,
  value,
  onChange,
}: {
  readonly label: string;
  readonly value: string;
  readonly onChange: (text: string) => void;
}): JSX.Element {
  return (
    <input
      class="search"
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}

function Health({ service }: { readonly service: CountedService }): JSX.Element {
  const { InstanceCount, InstancesPassing, InstancesWarning } = service;
  const usable = InstancesPassing + InstancesWarning;
  const isWell = InstancesPassing === InstanceCount;
  // Red is for services that callers cannot use at all.
  const tone = usable === 0 ? 'bad' : isWell ? 'good' : 'warning';
  return (
    <Mark tone={tone}>
      {usable} of {InstanceCount} work
      {InstancesWarning > 0 && `, ${InstancesWarning} with a warning`}
    </Mark>
  );
}

/** The services with this text in their name: first those with most critical instances, then by name. */
export function matching(
  services: readonly CountedService[],
  sought: string,
): readonly CountedService[] {
  const text = sought.trim().toLowerCase();
  return services
    .filter(({ Name }) => Name.toLowerCase().includes(text))
    .sort(
      (left, right) =>
        right.InstancesCritical - left.InstancesCritical ||
        right.InstancesWarning - left.InstancesWarning ||
        (left.Name < right.Name ? -1 : 1),
    );
}

function summaryOf(services: readonly CountedService[]): string {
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

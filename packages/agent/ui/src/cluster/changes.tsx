import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useOnce } from '../data/once';
import { linkTo, revisionLink } from '../data/place';
import { matching, momentOf, shortTimeOf } from '../data/words';
import { entryOf } from '../history/revisions';
import { Search } from '../parts/controls';
import { Mark, type Tone } from '../parts/mark';
import { Empty, Head } from '../parts/page';

const TONES: Readonly<Record<string, Tone>> = {
  critical: 'bad',
  failed: 'bad',
  lost: 'bad',
  halted: 'bad',
  warning: 'warning',
  gone: 'warning',
  passing: 'good',
  back: 'good',
  alive: 'good',
  elected: 'good',
  reached: 'good',
};

const KINDS: Readonly<Record<string, readonly string[]>> = {
  Checks: ['check', 'service', 'instance'],
  Members: ['member'],
  Leaders: ['leader'],
  Links: ['link'],
  'Global data': ['key', 'entry', 'policy', 'role', 'token', 'rollout'],
};

/** The page of the latest changes, the newest first. `name` is the initial search text. */
export function Changes({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/internal/ui/changes', {});
  const [sought, setSought] = useState(name);
  const [group, setGroup] = useState('All');
  const all = live.value ?? [];
  const found = matching(
    all.filter(({ Kind }) => KINDS[group]?.includes(Kind) ?? true),
    sought,
    (change) => `${momentOf(change.Time)} ${sentenceOf(change)} ${change.Detail}`,
  );
  return (
    <>
      <Head title="What changed" live={live}>
        Checks, members, leaders, links and global data, the newest first.
      </Head>
      {live.value?.length === 0 && <Empty>Nothing has changed since the leader started.</Empty>}
      {all.length > 0 && (
        <div class="tools">
          <Search label="Search changes" value={sought} onChange={setSought} />
          {['All', ...Object.keys(KINDS)].map((one) => (
            <button
              key={one}
              type="button"
              class="chip"
              aria-pressed={one === group}
              onClick={() => setGroup(one)}
            >
              {one}
            </button>
          ))}
        </div>
      )}
      {all.length > 0 && found.length === 0 && <Empty>No change matches.</Empty>}
      <ChangeList changes={found} />
    </>
  );
}

const HISTORY_COUNT_MAX = 6;

/**
 * Reads the latest changes of one service or node. They show since when it has been failing, and
 * how often it failed before.
 *
 * @param version - the changes are read again when this changes.
 */
export function useHistory(
  of: 'service' | 'node',
  name: string,
  version: number,
): readonly api.UiChange[] {
  const read = (signal: AbortSignal): Promise<readonly api.UiChange[]> =>
    client.call('GET /v1/internal/ui/changes', {
      query: of === 'node' ? { 'of-node': name } : { 'of-service': name },
      signal,
    });
  return useOnce(read, `${of} ${name} ${version}`).value ?? [];
}

/** Names a change of global data that came just before a failure. */
export function Suspect({
  change,
  failedAt,
}: {
  readonly change: api.UiChange;
  readonly failedAt: string;
}): JSX.Element {
  return (
    <div class="suspect">
      <strong>Possible cause:</strong> <a href={pageOf(change)}>{sentenceOf(change)}</a>{' '}
      {shortTimeOf(Date.parse(failedAt) - Date.parse(change.Time))} before the failure.
      {/* Other names would need quotes, which differ between shells. */}
      {change.Kind === 'key' &&
        change.Revision !== undefined &&
        /^[\w./-]+$/.test(change.Subject) && (
          <div>
            This undoes the change, unless another has followed:{' '}
            <code class="inline">
              konsul global undo -cas={change.Revision} {change.Subject}
            </code>
          </div>
        )}
    </div>
  );
}

/** A section with the first few of these changes, and a link to all. */
export function LatestChanges({
  changes,
  about = '',
}: {
  readonly changes: readonly api.UiChange[];
  readonly about?: string;
}): JSX.Element | null {
  if (changes.length === 0) return null;
  return (
    <section>
      <h2>
        Latest changes <a href={linkTo('changes', about)}>Show all</a>
      </h2>
      <ChangeList changes={changes.slice(0, HISTORY_COUNT_MAX)} />
    </section>
  );
}

function ChangeList({ changes }: { readonly changes: readonly api.UiChange[] }): JSX.Element {
  return (
    <ol class="changes">
      {changes.map((change, at) => (
        <li key={`${change.Time}/${changes.length - at}`}>
          <time dateTime={change.Time}>{momentOf(change.Time)}</time>
          <div>
            <Mark tone={TONES[change.After] ?? 'quiet'} href={pageOf(change)}>
              {sentenceOf(change)}
            </Mark>
            <Detail change={change} />
          </div>
        </li>
      ))}
    </ol>
  );
}

function Detail({ change }: { readonly change: api.UiChange }): JSX.Element | null {
  const entry = entryOf(change);
  if (entry === undefined)
    return change.Detail === '' ? null : <p class="small">{change.Detail}</p>;
  if (change.Revision === undefined) return null;
  return (
    <p class="small">
      <a href={revisionLink(entry, change.Revision)}>Values and undo</a>
    </p>
  );
}

/** The page of the thing that changed. */
function pageOf({ Kind, Subject, Node, Service, Detail }: api.UiChange): string {
  switch (Kind) {
    case 'leader':
      return linkTo('servers');
    case 'member':
      return linkTo('nodes', Subject);
    case 'link':
      return linkTo('map', Subject);
    case 'rollout':
      return linkTo('rollouts', Subject);
    case 'key':
      return linkTo('keys', Subject);
    case 'policy':
      return linkTo('policies', Detail);
    case 'role':
      return linkTo('roles', Detail);
    case 'token':
      return linkTo('tokens', Detail);
    case 'entry':
      return Subject === 'service-intentions'
        ? linkTo('intentions', Service)
        : linkTo('services', Service);
    default:
      return Service === '' ? linkTo('nodes', Node) : linkTo('services', Service);
  }
}

/** A change in words. */
export function sentenceOf({ Kind, Subject, Node, Service, Before, After }: api.UiChange): string {
  switch (Kind) {
    case 'leader':
      return After === 'lost' ? 'The datacenter lost its leader' : `${Subject} became the leader`;
    case 'member':
      return After === 'alive' ? `${Subject} joined` : `${Subject} ${After}`;
    case 'link':
      return After === 'lost' ? `The link to ${Subject} broke` : `${Subject} is reached`;
    case 'key':
      return `Global key ${Subject} was ${After}`;
    case 'policy':
      return `Policy ${Subject} was ${After}`;
    case 'role':
      return `Role ${Subject} was ${After}`;
    case 'token':
      return `Token ${Subject} was ${After}`;
    case 'entry':
      return Subject === 'service-intentions'
        ? `The intentions of ${Service} were ${After}`
        : `Config entry ${Subject}/${Service} was ${After}`;
    case 'rollout':
      return `Rollout ${Subject} is ${After}`;
    case 'service':
      return `${Service} lost its last instance, on ${Node}`;
    case 'instance':
      return `${Service} has an instance again, on ${Node}`;
    default: {
      const place = Service === '' ? `Node ${Node}` : `${Service} on ${Node}`;
      if (After === 'removed') return `${place}: ${Subject} was removed`;
      return `${place}: ${Subject} is ${After}${Before === '' ? '' : `, was ${Before}`}`;
    }
  }
}

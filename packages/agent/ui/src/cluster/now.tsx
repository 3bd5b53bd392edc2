import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { countOf, momentOf } from '../data/words';
import { Mark, type Tone } from '../parts/mark';
import { Denied, Empty, Freshness, Head } from '../parts/page';
import { LatestChanges, Suspect } from './changes';
import { Explain } from './explain';
import { type Trouble, troublesOf } from './troubles';
import { type Examination, useExamination, verdictData, verdictTone } from './verdict';

/** The first page: whether the cluster works, what to do, and why things are critical. */
export function Now(): JSX.Element {
  // Use a short wait for the blocking query, so that a frozen agent is noticed soon.
  const live = useLive('GET /v1/internal/ui/now', {}, 5);
  const { value } = live;
  const quick = value?.Verdict;
  const examination = useExamination({
    kind: 'datacenter',
    name: '',
    quick,
    isWanted: quick !== undefined,
  });
  if (value === undefined) return <Head title="Now" live={live} />;
  const troubles = troublesOf(value, live.asOfMs);
  // A caller whose token cannot read any agent may be unable to read checks too. For that caller,
  // an empty list of troubles would wrongly look like good news.
  const mayLook = value.Members === null || (value.Members.Value?.Alive ?? 0) > 0;
  return (
    <>
      <p class="place">
        {value.Datacenter}, seen from {value.Node}
      </p>
      {live.error === undefined ? (
        <Headline examination={examination} datacenter={value.Datacenter} />
      ) : (
        <h1>The state is unknown</h1>
      )}
      <Freshness live={live} />
      {value.Raft.Denied && live.caveat !== 'anonymous' && <Denied reason={value.Raft.Error} />}
      <DownServices names={value.DownServices} />
      <Figures now={value} />
      {(mayLook || troubles.length > 0) && (
        <section>
          <h2>Needs attention</h2>
          {troubles.length === 0 && (
            <Empty>
              {value.DownServices.length === 0
                ? 'Nothing. No check is critical.'
                : 'No check is critical. The page of each service that is down gives the cause.'}
            </Empty>
          )}
          <ol class="causes">
            {troubles.map((trouble) => (
              <OneTrouble key={`${trouble.title}/${trouble.text}`} trouble={trouble} />
            ))}
          </ol>
        </section>
      )}
      <LatestChanges changes={value.Changes.Value ?? []} />
    </>
  );
}

/** The causes that the verdict, its steps or the list of troubles already state. */
const STATED = [
  'no-leader',
  'no-spare-server',
  'server-lost',
  'server-unhealthy',
  'frequent-elections',
  'node-failed',
];

function Headline({
  examination,
  datacenter,
}: {
  readonly examination: Examination;
  readonly datacenter: string;
}): JSX.Element | null {
  const { verdict } = examination;
  if (verdict === undefined) return null;
  const { Title, Detail, Steps } = verdict;
  // The primary and the secondaries can lack a leader, too, and the verdict gives no steps for them.
  const isStated = ({ Cause, Subject }: api.ExplanationCause): boolean =>
    STATED.includes(Cause) && (Cause !== 'no-leader' || Subject === datacenter);
  return (
    <section class={`headline headline-${verdictTone(verdict)}`} aria-live="polite">
      <div {...verdictData(examination)}>
        <h1>{Title}</h1>
        {Detail !== '' && <p class="lead">{Detail}</p>}
      </div>
      {Steps.length > 0 && (
        <ul class="steps" aria-label="What to do">
          {Steps.map(({ Text, Command }) => (
            <li key={Text}>
              {Text}
              {Command !== '' && <code>{Command}</code>}
            </li>
          ))}
        </ul>
      )}
      <Explain examination={examination} isStated={isStated} />
    </section>
  );
}

/** How many servers, agents and datacenters answer. */
function Figures({ now }: { readonly now: api.UiNow }): JSX.Element {
  const servers = now.Raft.Value?.Servers ?? [];
  const { Alive = 0, FailedCount = 0, Failed = [] } = now.Members?.Value ?? {};
  const others = now.Reached.Value ?? [];
  const hasLeader = Boolean(now.Leader.Value);
  // Only a leader knows whether a running server is healthy. Without a leader, count the servers
  // that are alive in gossip.
  const wellCount = servers.filter(({ Status, Healthy }) =>
    hasLeader ? Healthy : Status === 'alive',
  ).length;
  const lost = now.LostServers?.filter(({ Replaced }) => !Replaced) ?? [];
  // Gossip lists most lost servers as if they had left.
  const unlisted = lost.filter(({ Name }) => !Failed.some((one) => one.Name === Name));
  const agentCount = Alive === 0 ? FailedCount : Alive + FailedCount + unlisted.length;
  const serverCount = servers.length === 0 ? 0 : servers.length + lost.length;
  const reachedCount = others.filter(({ Route }) => Route.length > 0).length;
  const figures = [
    ['servers', 'server', hasLeader ? 'healthy' : 'up', wellCount, serverCount],
    ['nodes', 'agent', 'up', Alive, agentCount],
    ['map', 'other datacenter', 'reached', reachedCount, others.length],
  ] as const;
  return (
    <ul class="figures">
      {figures
        .filter(([, , , , all]) => all > 0)
        .map(([view, noun, state, well, all]) => {
          const lack: Tone = view === 'servers' && !hasLeader ? 'bad' : 'warning';
          return (
            <li key={view}>
              <Mark tone={well === all ? 'good' : lack} href={linkTo(view)}>
                {well.toLocaleString('en')} of {countOf(all, noun)} {state}
              </Mark>
            </li>
          );
        })}
    </ul>
  );
}

function DownServices({ names }: { readonly names: readonly string[] }): JSX.Element | null {
  if (names.length === 0) return null;
  return (
    <p class="lead">
      <Mark tone="bad" href={linkTo('services', names.length === 1 ? names[0] : '')}>
        <strong>
          {names.join(', ')} {names.length === 1 ? 'is' : 'are'} down.
        </strong>
      </Mark>
    </p>
  );
}

function OneTrouble({ trouble }: { readonly trouble: Trouble }): JSX.Element {
  const { tone, title, href, since, suspect, text, output = '', outputNode } = trouble;
  return (
    <li>
      <h3>
        <Mark tone={tone} href={href}>
          {title}
        </Mark>
        {since && <time dateTime={since}>since {momentOf(since)}</time>}
      </h3>
      <p>{text}</p>
      {output !== '' && <pre>{output}</pre>}
      {output !== '' && outputNode && (
        <p class="small">
          This is the output of one instance on {outputNode}. The others may differ.
        </p>
      )}
      {since && suspect && <Suspect change={suspect} failedAt={since} />}
    </li>
  );
}

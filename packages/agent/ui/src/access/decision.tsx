import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from '../data/api';
import { useAction } from '../data/once';
import { toWrite } from '../data/permissions';
import { Confirmed, Field, Problem } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';
import { changeIntention, type Ends, endsOf, keyOf, queryOf } from './intention-writes';
import { Rule } from './rule';

/** The result of checking a connection. */
interface Checked {
  readonly key: string;
  readonly Allowed: boolean;
  /** The intention between exactly these two services at the time of the check. */
  readonly present: api.Intention | undefined;
  /** The deciding intention, if it has rules for single HTTP requests. */
  readonly byRequest: api.Intention | undefined;
}

async function checkEnds(ends: Ends): Promise<Checked> {
  const query = queryOf(ends);
  // Read the intention first. If it changes between the requests, a later write is refused.
  const present = await client.find('GET /v1/connect/intentions/exact', { query });
  const { Allowed } = await client.call('GET /v1/connect/intentions/check', { query });
  // As in Consul, the check answers false for an intention with rules for single requests.
  const deciding = Allowed ? undefined : await decidingIntention(ends);
  const byRequest = deciding?.Permissions?.length ? deciding : undefined;
  return { key: keyOf(ends), Allowed, present, byRequest };
}

async function decidingIntention(ends: Ends): Promise<api.Intention | undefined> {
  const { SourceName: source, DestinationName: name } = ends;
  const query = { by: 'destination', name } as const;
  const found = await client.call('GET /v1/connect/intentions/match', { query });
  // Only a denial ignores the letter case of its source.
  return Object.values(found)
    .flatMap((list) => list ?? [])
    .find(
      ({ SourceName, Action }) =>
        ['*', source].includes(SourceName) ||
        (Action === 'deny' && SourceName.toLowerCase() === source.toLowerCase()),
    );
}

interface DecisionProps {
  readonly intentions: readonly api.Intention[];
  /** The check is repeated when this changes. */
  readonly version: number;
}

/** A form that checks whether one service may connect to another, and offers to change that. */
export function Decision({ intentions, version }: DecisionProps): JSX.Element {
  const [source, setSource] = useState('');
  const [destination, setDestination] = useState('');
  const [answer, setAnswer] = useState<Checked>();
  const action = useAction();
  const ends = endsOf(source, destination, intentions);
  const latest = useRef({ key: '' });
  const check = async (): Promise<void> => {
    const own = { key: keyOf(ends) };
    latest.current = own;
    let found: Checked | undefined;
    try {
      found = await checkEnds(ends);
    } finally {
      if (latest.current === own) setAnswer(found);
    }
  };
  useEffect(() => {
    // A check that fails shows no answer, and the button then gives the reason.
    if (latest.current.key === keyOf(ends)) check().catch(() => undefined);
  }, [version, keyOf(ends)]);
  const set = (change: 'allow' | 'deny'): Promise<void> =>
    action.run(async () => {
      try {
        await changeIntention(ends, answer?.present, change);
      } finally {
        await check();
      }
    });
  return (
    <div class="card">
      <h2>May one service connect to another?</h2>
      <form
        class="fields"
        onSubmit={(event) => {
          event.preventDefault();
          void action.run(check);
        }}
      >
        <Field label="Source" value={source} onChange={setSource} />
        <Field label="Destination" value={destination} onChange={setDestination} />
        <button type="submit">Check</button>
      </form>
      {answer?.key === keyOf(ends) && (
        // The key closes a question that was asked about an earlier intention.
        <Answer
          key={`${answer.Allowed} ${answer.present?.ModifyIndex}`}
          ends={ends}
          answer={answer}
          onSet={set}
        />
      )}
      <Problem action={action} />
    </div>
  );
}

interface AnswerProps {
  readonly ends: Ends;
  readonly answer: Checked;
  readonly onSet: (change: 'allow' | 'deny') => void;
}

function Answer({ ends, answer, onSet }: AnswerProps): JSX.Element {
  const { SourceName: source, DestinationName: destination } = ends;
  const { Allowed, present, byRequest } = answer;
  const loss =
    present !== undefined && !present.Action && ' This deletes the rules for single HTTP requests.';
  return (
    <>
      <div class="actions">
        <span role="status">
          {byRequest
            ? `HTTP rules decide about each request from ${source} to ${destination}.`
            : `${source} ${Allowed ? 'may' : 'may not'} connect to ${destination}.`}
        </span>
        <IfAllowed needs={[toWrite('intention', destination)]}>
          {!Allowed && (
            <Confirmed label="Allow" onConfirm={() => onSet('allow')}>
              Allow all connections from {source} to {destination}?{loss}
            </Confirmed>
          )}
          {(Allowed || byRequest) && (
            <Confirmed label="Deny" onConfirm={() => onSet('deny')}>
              Deny connections from {source} to {destination}? Open ones are closed.{loss}
            </Confirmed>
          )}
        </IfAllowed>
      </div>
      {byRequest && (
        <>
          <ul class="entries" aria-label="HTTP rules">
            {byRequest.Permissions?.map(({ Action, HTTP }, at) => (
              <li key={at}>
                <span>{requestsText(HTTP)}</span>
                <Rule action={Action} />
              </li>
            ))}
          </ul>
          <p class="small">
            The first rule that matches decides. For any other request, the default policy does.
          </p>
        </>
      )}
    </>
  );
}

function requestsText(http: api.IntentionHttpPermission = {}): string {
  const { Methods = [], PathExact, PathPrefix, PathRegex, Header = [] } = http;
  const parts = [
    Methods.join(', '),
    PathExact,
    PathPrefix && `${PathPrefix}…`,
    PathRegex && `paths that match ${PathRegex}`,
    Header.length > 0 && `depending on ${Header.map(({ Name }) => Name).join(', ')}`,
  ];
  return parts.filter(Boolean).join(' ') || 'all requests';
}

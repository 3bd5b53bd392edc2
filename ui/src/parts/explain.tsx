import type * as api from '@konsul/client/api';
import type { ComponentChildren, JSX } from 'preact';
import { client, isDenied, reasonOf } from '../data/api';
import { useOnce, useRound } from '../data/once';

/** The most subjects that are listed for one kind of cause. */
const SHOWN_COUNT_MAX = 3;
/**
 * The cause of a failure is looked for again at this interval: a search can fail or time out, and
 * the cause can change while the failure lasts.
 */
const REFRESH_MS = 20_000;

interface ExplainProps {
  /**
   * The name of the datacenter, service or node to explain. Empty means the agent's own datacenter.
   */
  readonly name: string;
  /**
   * A text that identifies the current failure. The explanation is fetched again when this text
   * changes.
   */
  readonly version?: string;
  /** Show nothing unless a cause is found. */
  readonly isQuiet?: boolean;
  /** A kind of cause to leave out, because the page already states it. */
  readonly known?: string;
  /** Further hints, which are shown before the servers' answer. */
  readonly children?: ComponentChildren;
}

/** The cause of a failure and its cure, as `konsul explain` finds them. */
export function Explain({
  name,
  version,
  isQuiet,
  known,
  children,
}: ExplainProps): JSX.Element | null {
  const round = useRound(REFRESH_MS, !isQuiet);
  const { value, error } = useOnce(
    (signal) => client.call('GET /v1/internal/explain/*name', { params: { name }, signal }),
    `${name} ${round} ${version}`,
  );
  const found = withoutConsequences(value?.Causes ?? []).filter(({ Cause }) => Cause !== known);
  const isSaid = found.length === 0 && (value?.Causes.length ?? 0) > 0;
  if (!children && found.length === 0 && (isQuiet || isSaid)) return null;
  return (
    <div class="explanation" role="status">
      <p class="label">Cause</p>
      {children}
      {value === undefined && error === undefined && <p class="waiting">Looking for the cause …</p>}
      {error !== undefined && (
        <p>{isDenied(error) ? 'Explanations need a token with operator:read.' : reasonOf(error)}</p>
      )}
      {value?.Causes.length === 0 && (
        <p>{value.Working ? 'The server that was asked finds no fault.' : 'No cause was found.'}</p>
      )}
      {byKind(found).map((causes) => (
        <div key={causes[0]?.Cause}>
          {causes.slice(0, SHOWN_COUNT_MAX).map(({ Text, Evidence }) => (
            <p key={Text + Evidence.join()}>
              <strong>{Text}.</strong>
              <span class="small">{Evidence.join('; ')}</span>
            </p>
          ))}
          {causes.length > SHOWN_COUNT_MAX && <p class="small">Others fail in the same way.</p>}
          <Cure text={causes[0]?.Cure ?? ''} />
        </div>
      ))}
    </div>
  );
}

/**
 * Groups causes by kind, since causes of one kind have the same remedy. Keeps their order, in which
 * the root cause comes first.
 */
export function byKind(
  causes: readonly api.ExplanationCause[],
): readonly (readonly api.ExplanationCause[])[] {
  const kinds = new Set(causes.map(({ Cause }) => Cause));
  return [...kinds].map((kind) => causes.filter(({ Cause }) => Cause === kind));
}

/**
 * Drops the cause `node-failed` for a node if the first cause already explains why that node does
 * not answer.
 */
function withoutConsequences(
  causes: readonly api.ExplanationCause[],
): readonly api.ExplanationCause[] {
  const [first] = causes;
  return causes.filter(
    (one) => one === first || one.Cause !== 'node-failed' || one.Subject !== first?.Subject,
  );
}

/** The text of a remedy. Commands in parentheses are formatted as code. */
function Cure({ text }: { readonly text: string }): JSX.Element {
  const pieces = text.split(/(?<=\()(konsul [^)]+)(?=\))/);
  return (
    <p>
      {pieces.map((piece, at) =>
        at % 2 === 0 ? (
          piece
        ) : (
          <code key={piece} class="inline">
            {piece}
          </code>
        ),
      )}
    </p>
  );
}

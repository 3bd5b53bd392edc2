import type * as api from '@konsul/client/api';
import type { ComponentChildren, JSX } from 'preact';
import { isDenied, reasonOf } from '../data/api';
import type { Examination } from './verdict';

/** The most subjects that are listed for one kind of cause. */
const SHOWN_COUNT_MAX = 3;

interface ExplainProps {
  readonly examination: Examination;
  /** Whether to leave a cause out, because the page already states it. */
  readonly isStated?: (cause: api.ExplanationCause) => boolean;
  /** Further hints, which are shown before the servers' answer. */
  readonly children?: ComponentChildren;
}

/** The causes of a verdict and their cures, as `konsul explain` finds them. */
export function Explain({ examination, isStated, children }: ExplainProps): JSX.Element | null {
  const { verdict, explanation, error } = examination;
  const found = withoutConsequences(explanation?.Causes ?? []).filter((one) => !isStated?.(one));
  const isAwaited =
    explanation === undefined && verdict !== undefined && verdict.Status !== 'passing';
  const unchecked = (
    <>
      <Notes examination={examination} />
      <Scope examination={examination} />
    </>
  );
  if (!children && found.length === 0 && !isAwaited) return unchecked;
  return (
    <div class="explanation" role="status">
      <p class="label">Cause</p>
      {children}
      {isAwaited && error === undefined && <p class="waiting">Looking for the cause …</p>}
      {isAwaited && error !== undefined && (
        <p>{isDenied(error) ? 'Explanations need a token with operator:read.' : reasonOf(error)}</p>
      )}
      {explanation?.Suggestion !== undefined && <p>Did you mean {explanation.Suggestion}?</p>}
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
      {unchecked}
    </div>
  );
}

/** The findings that can be intended, one of each kind. */
function Notes({ examination }: Pick<ExplainProps, 'examination'>): JSX.Element {
  return (
    <>
      {byKind(examination.explanation?.Notes ?? []).map(([first, ...others]) => (
        <p key={first?.Cause} class="small">
          Note: {first?.Text}: {first?.Evidence.join('; ')}. {first?.Cure}
          {others.length > 0 && ' The same holds for others.'}
        </p>
      ))}
    </>
  );
}

/** The things that the verdict rests on, and the places in which a fault could still hide. */
function Scope({ examination }: Pick<ExplainProps, 'examination'>): JSX.Element {
  const { Checked = [], Unchecked = [] } = examination.explanation ?? {};
  return (
    <>
      {Checked.length > 0 && (
        <details class="small">
          <summary>Checked for this verdict</summary>
          <ul>
            {Checked.map((what) => (
              <li key={what}>{what}</li>
            ))}
          </ul>
        </details>
      )}
      {Unchecked.length > 0 && (
        <p class="small">{Unchecked.map((what) => `Not checked: ${what}.`).join(' ')}</p>
      )}
    </>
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

import { type ComponentChildren, type JSX, toChildArray } from 'preact';
import { isDenied, isTokenUnknown, reasonOf } from '../data/api';
import type { Live } from '../data/follow';
import { linkTo } from '../data/place';
import { momentOf } from '../data/words';
import { Mark } from './mark';

interface HeadProps {
  readonly title: string;
  /** The list that the page belongs to. */
  readonly within?: readonly [view: string, title: string];
  readonly live: Live<unknown>;
  /** One sentence that sums up the page. */
  readonly children?: ComponentChildren;
}

/** The top of a page: its title, its summary, and how far its data can be trusted. */
export function Head({ title, within, live, children }: HeadProps): JSX.Element {
  return (
    <>
      {within !== undefined && (
        <p class="place">
          <a href={linkTo(within[0])}>{within[1]}</a>
        </p>
      )}
      <h1>{title}</h1>
      {toChildArray(children).length > 0 && <p class="lead">{children}</p>}
      <Freshness live={live} />
    </>
  );
}

/**
 * The text that is shown instead of an empty list. `command` is a command that creates the first
 * entry.
 */
export function Empty({
  children,
  command,
}: {
  readonly children: ComponentChildren;
  readonly command?: string;
}): JSX.Element {
  return (
    <p class="empty">
      {children}
      {command !== undefined && <code>{command}</code>}
    </p>
  );
}

/**
 * A notice that there is no answer yet, or that the displayed answer is old or incomplete, with the
 * reason.
 */
export function Freshness({ live }: { readonly live: Live<unknown> }): JSX.Element | null {
  const { value, error, asOfMs, caveat } = live;
  if (error !== undefined) {
    const age = value !== undefined && ` This page shows the state at ${momentOf(asOfMs)}.`;
    if (isTokenUnknown(error)) {
      return (
        <p class="notice" role="alert">
          {reasonOf(error)} <a href={linkTo('log-in')}>Log in</a> again.{age}
        </p>
      );
    }
    if (isDenied(error)) return <Denied reason={reasonOf(error)}>{age}</Denied>;
    return (
      <p class="notice" role="alert">
        <Mark tone="bad" href={linkTo('now')}>
          No answer.
        </Mark>{' '}
        {reasonOf(error)}
        {age}
      </p>
    );
  }
  if (asOfMs === 0) {
    return (
      <p class="waiting" role="status">
        Asking the agent …
      </p>
    );
  }
  if (caveat === undefined) return null;
  if (caveat === 'region') return <p class="small">A part of this stays inside its region.</p>;
  if (caveat === 'filtered') return <p class="small">Your token may see only a part of this.</p>;
  return caveat === 'anonymous' ? (
    <p class="notice">
      Access control is on, and you have no token. <a href={linkTo('log-in')}>Log in</a> to see
      more.
    </p>
  ) : (
    <p class="notice">
      <Mark tone="warning" href={linkTo('now')}>
        There is no leader.
      </Mark>{' '}
      This page shows the last state that a server knows, which may be old.
    </p>
  );
}

/** The notice for things that the caller may not see. */
export function Denied({
  reason,
  children,
}: {
  readonly reason: string;
  readonly children?: ComponentChildren;
}): JSX.Element {
  return (
    <p class="notice">
      You may not see this. <a href={linkTo('log-in')}>Log in</a> with a token that has the
      permission.{children}
      <span class="small">{reason}</span>
    </p>
  );
}

/** Names with their values. Those with an empty value are left out. */
export function Facts({
  facts,
}: {
  readonly facts: Readonly<Record<string, string>>;
}): JSX.Element {
  return (
    <dl class="facts">
      {Object.entries(facts)
        .filter(([, value]) => value !== '')
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

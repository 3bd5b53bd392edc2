import { useEffect, useState } from 'preact/hooks';
import { hasUnsaved, mayLeave } from './unsaved';

const SEARCH = '?search=';

/** A place in the interface: a view, and the name of the thing that it shows. */
export interface Place {
  readonly view: string;
  /** Empty: the view's list. */
  readonly name: string;
}

/**
 * The URL of a place. It is a fragment that begins with `#/`, so the agent needs no route for each
 * view.
 */
export function linkTo(view: string, name = '', search = ''): string {
  return withSearch(name === '' ? `#/${view}` : `#/${view}/${encodeURIComponent(name)}`, search);
}

/** The URL of the page of one change in the history of a global entry. */
export function revisionLink(entry: string, revision: number): string {
  return `${linkTo('revision', String(revision))}/${encodeURIComponent(entry)}`;
}

/** The URL of the page of an instance, whose id is unique only on its node. */
export function instanceLink(node: string, id: string): string {
  return `${linkTo('instances', node)}/${encodeURIComponent(id)}`;
}

/** Parses a URL of {@link instanceLink}. */
export function instanceAt(hash: string): { readonly node: string; readonly id: string } {
  const [, , node = '', ...rest] = hash.split('/');
  return { node: decoded(node), id: decoded(rest.join('/')) };
}

/** The fragment with another search. The page's own default needs no mention. */
export function withSearch(hash: string, search: string, initial = ''): string {
  const [place = ''] = hash.split(SEARCH);
  if (search === initial) return place;
  return place + SEARCH + encodeURIComponent(search).replace(/%3A|%3D/g, decodeURIComponent);
}

/** The search in a fragment; undefined if it has none. */
export function searchIn(hash: string): string | undefined {
  const at = hash.indexOf(SEARCH);
  return at < 0 ? undefined : decoded(hash.slice(at + SEARCH.length));
}

/** A text with an unescaped `%` is used as it is. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Parses the fragment of a URL, from `#` on. */
export function placeOf(hash: string): Place {
  const [view = '', ...rest] = withSearch(hash, '').slice(2).split('/');
  return { view, name: decoded(rest.join('/')) };
}

/**
 * The place that the page's URL points to. A page with unsaved edits stays if the user says so.
 *
 * @param onLogIn - called in place of a question if a link would lead from such a page to the login.
 */
export function usePlace(onLogIn: () => void): Place {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const turn = ({ oldURL }: HashChangeEvent): void => {
      const isLogIn = hasUnsaved() && placeOf(location.hash).view === 'log-in';
      if (isLogIn) onLogIn();
      if (isLogIn || !mayLeave()) {
        // The event cannot be canceled. Replacing the entry would, after Back, erase the page before.
        history.pushState(null, '', oldURL);
        return;
      }
      setHash(location.hash);
      scrollTo(0, 0);
      // Move the focus to the new view, so that keyboards and screen readers continue there and not
      // in the menu.
      document.getElementById('main')?.focus({ preventScroll: true });
    };
    addEventListener('hashchange', turn);
    return () => removeEventListener('hashchange', turn);
  }, []);
  return placeOf(hash);
}

/** The datacenter in the URL's `?dc=` parameter; empty for the agent's own. */
export function chosenDatacenter(): string {
  return new URLSearchParams(location.search).get('dc') ?? '';
}

import { useEffect, useState } from 'preact/hooks';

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
export function linkTo(view: string, name = ''): string {
  return name === '' ? `#/${view}` : `#/${view}/${encodeURIComponent(name)}`;
}

/** Parses the fragment of a URL, from `#` on. A name with an unescaped `%` is used as it is. */
export function placeOf(hash: string): Place {
  const [view = '', ...rest] = hash.slice(2).split('/');
  const name = rest.join('/');
  try {
    return { view, name: decodeURIComponent(name) };
  } catch {
    return { view, name };
  }
}

/** The place that the page's URL points to. */
export function usePlace(): Place {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const turn = (): void => {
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

import { useEffect, useState } from 'preact/hooks';

/** A place in the interface: a view, and the name of the thing that it shows. */
export interface Place {
  readonly view: string;
  /** Empty: the view's list. */
  readonly name: string;
}

/** The address of a place. It lies behind `#/`, so the agent needs no rule for each view. */
export function linkTo(view: string, name = ''): string {
  return name === '' ? `#/${view}` : `#/${view}/${encodeURIComponent(name)}`;
}

/** Reads the part of an address from `#` on. A name that was typed with a bare `%` is taken as it is. */
export function placeOf(hash: string): Place {
  const [view = '', ...rest] = hash.slice(2).split('/');
  const name = rest.join('/');
  try {
    return { view, name: decodeURIComponent(name) };
  } catch {
    return { view, name };
  }
}

/** The place that the address names. */
export function usePlace(): Place {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const turn = (): void => {
      setHash(location.hash);
      scrollTo(0, 0);
      // Keyboards and screen readers continue in the new view, not in the menu.
      document.getElementById('main')?.focus({ preventScroll: true });
    };
    addEventListener('hashchange', turn);
    return () => removeEventListener('hashchange', turn);
  }, []);
  return placeOf(hash);
}

/** The datacenter that the address names by `?dc=`; empty: that of the agent. */
export function chosenDatacenter(): string {
  return new URLSearchParams(location.search).get('dc') ?? '';
}

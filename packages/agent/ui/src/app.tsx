import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { AccountName } from './access/account-name';
import { LogIn, LogInDialog } from './access/log-in';
import { client, storedToken, storeToken } from './data/api';
import { useOnce } from './data/once';
import { chosenDatacenter, linkTo, type Place, usePlace } from './data/place';
import { mayLeave } from './data/unsaved';
import { Empty, Facts } from './parts/page';
import { useShortcuts } from './parts/shortcuts';
import { menu, pageAt, viewAt, views } from './views';

/** The whole interface: the menu and the view that the URL selects. */
export function App(): JSX.Element {
  const [isLoggingIn, setLoggingIn] = useState(false);
  const { view, name } = usePlace(() => setLoggingIn(true));
  const place = { view: view || 'now', name };
  const [token, setToken] = useState(storedToken());
  const [visit, setVisit] = useState(0);
  const [isMenuOpen, setMenuOpen] = useState(false);
  const keepToken = (secret: string): void => {
    storeToken(secret);
    setToken(secret);
  };
  const beginVisit = (secret: string): void => {
    keepToken(secret);
    setVisit((count) => count + 1);
  };
  useShortcuts(views);
  useEffect(() => {
    document.title = [name, viewAt(place)?.title, 'Konsul'].filter(Boolean).join(' · ');
    setMenuOpen(false);
  }, [place.view, name]);
  return (
    <>
      <button class="skip" type="button" onClick={() => document.getElementById('main')?.focus()}>
        Skip the menu
      </button>
      <header class={isMenuOpen ? 'open' : ''}>
        <a class="brand" href={linkTo('now')}>
          Konsul
        </a>
        <Datacenters view={place.view} />
        <button
          class="menu"
          type="button"
          aria-expanded={isMenuOpen}
          onClick={() => setMenuOpen(!isMenuOpen)}
        >
          <svg class="sign" viewBox="0 0 16 16" aria-hidden="true">
            <path d={isMenuOpen ? 'M3.5 3.5l9 9M12.5 3.5l-9 9' : 'M2 4h12M2 8h12M2 12h12'} />
          </svg>
          Menu
        </button>
        <Menu current={viewAt(place)?.name} onChoose={() => setMenuOpen(false)} />
        <div class="account">
          {token !== '' && <AccountName key={token} view={place.view} />}
          <a href={linkTo('keyboard')}>Keyboard</a>
          {token === '' ? (
            <a href={linkTo('log-in')}>Log in</a>
          ) : (
            <button type="button" onClick={() => mayLeave() && beginVisit('')}>
              Log out
            </button>
          )}
        </div>
      </header>
      <main id="main" tabIndex={-1}>
        {/* The key discards the state of a page when the place changes, and at a logout. */}
        <Page key={`${visit}/${view}/${name}`} place={place} onToken={beginVisit} />
      </main>
      {isLoggingIn && <LogInDialog onToken={keepToken} onClose={() => setLoggingIn(false)} />}
    </>
  );
}

function Page({
  place,
  onToken,
}: {
  readonly place: Place;
  readonly onToken: (secret: string) => void;
}): JSX.Element {
  if (place.view === 'log-in') return <LogIn onToken={onToken} />;
  if (place.view === 'keyboard') return <Keyboard />;
  const Shown = pageAt(place);
  if (Shown === undefined) {
    return (
      <>
        <h1>No such page</h1>
        <Empty>The interface has no view named {place.view}.</Empty>
      </>
    );
  }
  return <Shown name={place.name} />;
}

function Menu({
  current,
  onChoose,
}: {
  readonly current: string | undefined;
  readonly onChoose: () => void;
}): JSX.Element {
  return (
    <nav aria-label="Views">
      {Object.entries(menu).map(([group, entries]) => (
        <ul key={group} aria-label={group}>
          {entries.map(({ name, title }) => (
            <li key={name}>
              <a
                href={linkTo(name)}
                aria-current={name === current ? 'page' : undefined}
                onClick={onChoose}
              >
                {title}
              </a>
            </li>
          ))}
        </ul>
      ))}
    </nav>
  );
}

/**
 * The selector for the datacenter that all views show. The agent lists its own datacenter first.
 */
function Datacenters({ view }: { readonly view: string }): JSX.Element | null {
  const { value = [] } = useOnce(
    (signal) => client.call('GET /v1/catalog/datacenters', { query: { dc: '' }, signal }),
    view,
  );
  const chosen = chosenDatacenter() || value[0];
  const names = [...new Set(chosen === undefined ? value : [...value, chosen])];
  if (names.length < 2) return null;
  return (
    <select
      aria-label="Datacenter"
      value={chosen}
      onChange={({ currentTarget }) => {
        const name = currentTarget.value;
        // The page stays in its datacenter if the user keeps unsaved edits.
        currentTarget.value = chosen ?? name;
        location.search = name === value[0] ? '' : `?dc=${encodeURIComponent(name)}`;
      }}
    >
      {names.map((name) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
}

function Keyboard(): JSX.Element {
  return (
    <>
      <h1>Keyboard</h1>
      <Facts
        facts={{
          '/': 'Search in this view',
          Enter: 'Open the first result of the search',
          'Ctrl + Enter': 'Save in the editor',
          ...Object.fromEntries(views.map(({ letter, title }) => [`g, then ${letter}`, title])),
          '?': 'This page',
        }}
      />
    </>
  );
}

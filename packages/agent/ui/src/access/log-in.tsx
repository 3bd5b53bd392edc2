import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client, isAclOff, isDenied } from '../data/api';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { Problem } from '../parts/controls';

interface LogInProps {
  readonly onToken: (secret: string) => void;
}

const PROMISE = 'The token stays in this tab. It is forgotten when you close the tab or log out.';

/** The page of the login. */
export function LogIn({ onToken }: LogInProps): JSX.Element {
  const enter = (token: string): void => {
    location.hash = linkTo('now');
    onToken(token);
  };
  return (
    <>
      <h1>Log in</h1>
      <p class="lead">{PROMISE}</p>
      <TokenForm onToken={enter} />
    </>
  );
}

/** The login above a page that keeps its unsaved edits. `onClose` also follows a login. */
export function LogInDialog({
  onToken,
  onClose,
}: LogInProps & { readonly onClose: () => void }): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  const enter = (token: string): void => {
    onToken(token);
    dialog.current?.close();
  };
  return (
    <dialog ref={dialog} aria-label="Log in" onClose={onClose}>
      <p>Your edits stay on the page. {PROMISE}</p>
      <TokenForm onToken={enter} onCancel={() => dialog.current?.close()} />
    </dialog>
  );
}

function TokenForm({
  onToken,
  onCancel,
}: LogInProps & { readonly onCancel?: () => void }): JSX.Element {
  const [secret, setSecret] = useState('');
  const action = useAction();
  const logIn = async (): Promise<void> => {
    const token = secret.trim().replace(/^(["'])(.*)\1$/, '$2');
    if (!/^[!-~]+$/.test(token)) throw new Error('A token has no spaces or special characters.');
    // A stale read lets an operator log in while there is no leader.
    const query = { stale: true, dc: '' };
    await client.call('GET /v1/acl/token/self', { query, token }).catch((error: Error) => {
      if (isAclOff(error)) throw new Error('Access control is off, so you need no token.');
      throw isDenied(error) ? new Error('This token is unknown or has expired.') : error;
    });
    onToken(token);
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        void action.run(logIn);
      }}
    >
      <label>
        Token
        <input
          type="password"
          autocomplete="off"
          required
          value={secret}
          onInput={(event) => setSecret(event.currentTarget.value)}
        />
      </label>
      <div class="actions">
        <button class="main" type="submit">
          Log in
        </button>
        {onCancel && (
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        )}
      </div>
      <Problem action={action} />
    </form>
  );
}

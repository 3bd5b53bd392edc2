import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import type { Action } from '../data/once';

interface TextProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (text: string) => void;
}

interface SearchProps extends TextProps {
  /** Opens the first match. A list needs this if its rows follow the typed text with a delay. */
  readonly onEnter?: (() => void) | undefined;
}

function openFirstRow(): void {
  document.querySelector<HTMLElement>('main tbody a')?.click();
}

/** A search field that filters a list. Enter opens the first matching entry. */
export function Search(props: SearchProps): JSX.Element {
  const { label, value, onChange, onEnter = openFirstRow } = props;
  return (
    <input
      class="search"
      type="search"
      aria-label={label}
      aria-keyshortcuts="/"
      placeholder={label}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
      onKeyDown={({ key }) => {
        if (key === 'Enter') onEnter();
      }}
    />
  );
}

interface FieldProps extends TextProps {
  readonly isOptional?: boolean;
  readonly placeholder?: string;
  /** A short explanation below the field. */
  readonly hint?: string;
  /** Values that the browser offers. Others can be typed, too. */
  readonly suggestions?: readonly string[];
}

/** A text field of a form, with its label. */
export function Field(props: FieldProps): JSX.Element {
  const { label, value, onChange, isOptional = false, hint, suggestions } = props;
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        id={id}
        required={!isOptional}
        placeholder={props.placeholder ?? (isOptional ? 'optional' : '')}
        aria-describedby={hint && `${id}-hint`}
        list={suggestions && `${id}-list`}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
      {hint && (
        <span id={`${id}-hint`} class="small">
          {hint}
        </span>
      )}
      {suggestions && (
        <datalist id={`${id}-list`}>
          {suggestions.map((one) => (
            <option key={one} value={one} />
          ))}
        </datalist>
      )}
    </div>
  );
}

/** A check box with its label. */
export function Choice({
  label,
  isOn,
  onChange,
}: {
  readonly label: string;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}): JSX.Element {
  return (
    <label class="choice">
      <input
        type="checkbox"
        checked={isOn}
        onChange={(event) => onChange(event.currentTarget.checked)}
      />
      {label}
    </label>
  );
}

/** The reason why a write failed. */
export function Problem({ action }: { readonly action: Action }): JSX.Element {
  return (
    <p class="problem" role="alert">
      {action.problem}
    </p>
  );
}

interface ConfirmedProps {
  readonly label: string;
  readonly onConfirm: () => void;
  /** The consequences, which the user reads before confirming. */
  readonly children: ComponentChildren;
}

/** A button for a change that cannot be undone. It asks first. */
export function Confirmed(props: ConfirmedProps): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  return (
    <>
      <button type="button" onClick={() => setAsking(true)}>
        {props.label}
      </button>
      {isAsking && <Question {...props} onClose={() => setAsking(false)} />}
    </>
  );
}

/** A dialog that opens when it is rendered. `onClose` follows either answer. */
export function Question({
  label,
  onConfirm,
  onClose,
  children,
}: ConfirmedProps & { readonly onClose: () => void }): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  const close = (): void => dialog.current?.close();
  return (
    <dialog ref={dialog} aria-label={label} onClose={onClose}>
      <p>{children}</p>
      <div class="actions">
        <button type="button" onClick={close}>
          Cancel
        </button>
        <button
          class="main"
          type="button"
          onClick={() => {
            close();
            onConfirm();
          }}
        >
          {label}
        </button>
      </div>
    </dialog>
  );
}

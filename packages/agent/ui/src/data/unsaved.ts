import { useLayoutEffect } from 'preact/hooks';

const EDITS_QUESTION = 'Leave this page, and discard your unsaved edits?';

/** One entry for each part of the page that holds something unsaved. */
const editors = new Set<{ readonly question: string }>();

/**
 * Makes the interface ask before it leaves the page, as the browser does before a reload.
 *
 * @returns a function that ends this.
 */
export function guardEdits(question = EDITS_QUESTION): () => void {
  const editor = { question };
  const ask = (event: Event): void => {
    if (editors.has(editor)) event.preventDefault();
  };
  editors.add(editor);
  addEventListener('beforeunload', ask);
  return () => {
    editors.delete(editor);
    removeEventListener('beforeunload', ask);
  };
}

/** Guards the edits of a component while `isUnsaved` holds. */
export function useUnsaved(isUnsaved: boolean, question?: string): void {
  useLayoutEffect(() => (isUnsaved ? guardEdits(question) : undefined), [isUnsaved, question]);
}

export function hasUnsaved(): boolean {
  return editors.size > 0;
}

/** Whether the page may be replaced. If it has unsaved edits, the user decides. */
export function mayLeave(): boolean {
  const [editor] = editors;
  return editor === undefined || confirm(editor.question);
}

/** Opens a link of the interface without asking, because the edits have just been saved. */
export function leaveSaved(link: string): void {
  editors.clear();
  location.hash = link;
}

import { useLayoutEffect } from 'preact/hooks';

/** One entry for each editor that holds unsaved edits. */
const editors = new Set<object>();

/**
 * Makes the interface ask before it leaves the page, as the browser does before a reload.
 *
 * @returns a function that ends this.
 */
export function guardEdits(): () => void {
  const editor = {};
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
export function useUnsaved(isUnsaved: boolean): void {
  useLayoutEffect(() => (isUnsaved ? guardEdits() : undefined), [isUnsaved]);
}

/** Whether the page may be replaced. If it has unsaved edits, the user decides. */
export function mayLeave(): boolean {
  return editors.size === 0 || confirm('Leave this page, and discard your unsaved edits?');
}

/** Opens a link of the interface without asking, because the edits have just been saved. */
export function leaveSaved(link: string): void {
  editors.clear();
  location.hash = link;
}

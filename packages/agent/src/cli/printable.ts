// Commands print names, notes and outputs that others have written. `say` and `complain` escape
// their control characters, but cannot tell a foreign line end from one of the command.
import { escapeControls } from '@konsul/runtime/internal';

/** A text of several lines that cannot control a terminal. JSON keeps its meaning. */
export function printable(text: string): string {
  return text
    .split('\r\n')
    .map((part) => escapeControls(part, '\n\t'))
    .join('\r\n');
}

/** A text that cannot pass for further lines of the command. */
export function oneLine(text: string): string {
  return escapeControls(text.replace(/\r?\n/g, '\\n'), '\t');
}

/** An agent's error, which may list several causes. Only the command may begin a line. */
export function withIndentedLines(text: string): string {
  return text.replace(/\n(?=[^\t\n])/g, '\n\t');
}

/** Stored data as it is, for files and other programs; for a terminal, {@link printable}. */
export function dataFor(
  { isOutputTerminal }: { readonly isOutputTerminal?: boolean },
  data: Uint8Array | string,
): Uint8Array | string {
  if (isOutputTerminal !== true) return data;
  return printable(typeof data === 'string' ? data : new TextDecoder().decode(data));
}

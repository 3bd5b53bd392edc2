/**
 * Finds the position of a syntax error: the length of the longest prefix of the text that could
 * still be completed to valid JSON.
 */
export function jsonMistakeOffset(text: string): number {
  let low = 0;
  let high = text.length;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (isBeginning(text.slice(0, middle))) low = middle;
    else high = middle - 1;
  }
  return low;
}

function isBeginning(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch (error) {
    const message = error instanceof Error ? error.message : '';
    const position = /at position (\d+)/.exec(message)?.[1];
    return /end of JSON input|Unterminated/.test(message) || Number(position) === text.length;
  }
}

/** The place of an offset for a message, such as `(line 3 column 8)`. */
export function placeInText(text: string, offset: number): string {
  const before = text.slice(0, offset).split(/\r\n?|\n/);
  return `(line ${before.length} column ${(before.at(-1)?.length ?? 0) + 1})`;
}

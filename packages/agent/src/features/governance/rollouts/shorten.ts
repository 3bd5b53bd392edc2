/** Makes one line of a text. A long one is cut after a word, and ends with an ellipsis. */
export function shorten(text: string, lengthMax: number): string {
  const line = text
    .slice(0, 8 * lengthMax)
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  const wordEnd = line.lastIndexOf(' ', lengthMax);
  const end = wordEnd > lengthMax / 2 ? wordEnd : lengthMax;
  const shown = line.length <= lengthMax ? line : `${line.slice(0, end)}...`;
  // A cut may leave half of a surrogate pair, which cannot be encoded.
  return shown.replace(/\p{Cs}/gu, '');
}

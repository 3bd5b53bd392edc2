import { jsonMistakeOffset, placeInText } from '@konsul/runtime/core/internal';

/**
 * Parses the JSON of a file.
 *
 * @throws SyntaxError with line and column. It does not quote the text, which may hold a key.
 */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    const place = placeInText(text, jsonMistakeOffset(text));
    throw new SyntaxError(`the text is not valid JSON ${place}`);
  }
}

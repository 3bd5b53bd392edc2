import { jsonMistakeOffset, placeInText } from '@konsul/runtime/core/internal';

/**
 * Parses JSON that a person wrote.
 *
 * @throws Error with line and column for text that is no JSON, and for a key that occurs twice in one
 * object. JSON.parse would silently keep the last one.
 */
export function parseJsonDocument(text: string): unknown {
  const document = parse(text);
  const repeated = findRepeatedKey(text);
  if (repeated === undefined) return document;
  throw new Error(`key ${repeated.key} is given twice ${placeInText(text, repeated.offset)}`);
}

/** Tells JSON from HCL: whether a text begins with a brace, after any comments. */
export function isJsonObjectText(text: string): boolean {
  return text.replace(/^(?:\s+|(?:#|\/\/)[^\r\n]*|\/\*[\s\S]*?\*\/)*/, '').startsWith('{');
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    const message = cause instanceof Error ? cause.message : String(cause);
    // Remove the position and excerpt that some engines add to the message.
    const reason = message.replace(
      / (?:in JSON )?at position \d[\s\S]*$|, (?:\.\.\.)?"[\s\S]*$/,
      '',
    );
    const offset = jsonMistakeOffset(text);
    const isComment = /^(?:#|\/[/*])/.test(text.slice(offset, offset + 2));
    const description = isComment ? 'JSON allows no comments' : reason;
    throw new SyntaxError(`${description} ${placeInText(text, offset)}`, { cause });
  }
}

export interface RepeatedKey {
  /** The key as written, in quotes. */
  readonly key: string;
  readonly offset: number;
}

/** Matches strings, the braces of objects and lists, and the colon that makes a string a key. */
const TOKEN = /"(?:[^"\\]|\\.)*"(\s*:)?|[{}[\]]/g;

/**
 * Finds a key that occurs twice in one object. The text must be valid JSON.
 *
 * @param nameOf - gives equal names for keys that count as the same. By default they are compared as written.
 */
export function findRepeatedKey(
  text: string,
  nameOf: (quoted: string, valueOffset: number) => string = (quoted) => quoted,
): RepeatedKey | undefined {
  const open: Set<string>[] = [];
  for (const match of text.matchAll(TOKEN)) {
    const [token, colon] = match;
    if (token === '{' || token === '[') open.push(new Set());
    else if (token === '}' || token === ']') open.pop();
    else if (colon !== undefined) {
      const key = token.slice(0, -colon.length);
      const keys = open.at(-1);
      const name = nameOf(key, match.index + token.length);
      if (keys?.has(name)) return { key, offset: match.index };
      keys?.add(name);
    }
  }
  return undefined;
}

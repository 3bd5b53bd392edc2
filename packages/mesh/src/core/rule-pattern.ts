import { compileWholePattern, type LinearPattern } from '@konsul/runtime/core/internal';
import { PATTERN_SPELLINGS, type Respell } from './path-readings.js';

/** Compiled patterns by their source. The cache is emptied when it is full. */
const compiled = new Map<string, LinearPattern>();
const COMPILED_COUNT_MAX = 1000;

/**
 * Matches quoted text, backslash escapes and character classes in a pattern. Group 1 matches
 * percent escapes and non-ASCII characters, which a URL can spell in several ways.
 */
const TOKEN =
  /\\Q.*?(?:\\E|$)|\\[^%]|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]|\\?(%[\da-fA-F]{2}|[^\p{ASCII}])/gsu;

/**
 * Tests whether a pattern in RE2's syntax matches a whole text, in time proportional to the length of the text.
 *
 * @param respell - applied to the literal characters of a pattern for paths.
 * @throws SyntaxError if the pattern cannot be compiled.
 */
export function matchesPattern(source: string, text: string, respell?: Respell): boolean {
  const pattern = compile(source, respell);
  if (pattern.type === 'failure') throw new SyntaxError(`${source}: ${pattern.message}`);
  return pattern.test(text);
}

/**
 * Returns the reason why the pattern of a permission cannot be compiled, or undefined if it can.
 */
export function patternProblem(source: string): string | undefined {
  for (const respell of [undefined, ...PATTERN_SPELLINGS]) {
    const pattern = compile(source, respell);
    if (pattern.type === 'failure') return pattern.message;
  }
  return undefined;
}

function compile(source: string, respell: Respell | undefined): LinearPattern {
  const spelled = respell === undefined ? source : respelled(source, respell);
  const known = compiled.get(spelled);
  if (known !== undefined) return known;
  if (compiled.size >= COMPILED_COUNT_MAX) compiled.clear();
  const pattern = compileWholePattern(spelled);
  compiled.set(spelled, pattern);
  return pattern;
}

/** The pattern that matches only this text. */
export function quotePattern(text: string): string {
  return text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
}

export function respelled(source: string, respell: Respell): string {
  return source.replace(TOKEN, (token, literal: string | undefined) => {
    if (token.startsWith('\\Q')) return respell(token);
    if (literal === undefined) return token;
    const spelled = respell(literal);
    // Wrap the escapes in a group, so that a quantifier after `é` applies to all of `%C3%A9`.
    if (!literal.startsWith('%')) return `(?:${spelled})`;
    return spelled.length === 1 ? `\\x${literal.slice(1)}` : spelled;
  });
}

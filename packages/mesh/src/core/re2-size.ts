// Tells whether RE2 compiles a pattern. `compilePattern` cannot: it lacks parts of RE2's syntax, has
// lower limits, and takes some patterns that RE2 refuses. Source: RE2's page "Syntax".

import { decodeUtf8, encodeUtf8 } from '@konsul/runtime/core/internal';
import { POSIX_CLASSES, UNICODE_CLASSES, unicodeClassSizeOf } from './re2-classes.js';

/** RE2 gives up at about 700,000 instructions. */
const SIZE_MAX = 650_000;
/** The most repetitions, also as the product of nested ones. */
const REPEAT_COUNT_MAX = 1000;
/** The last character of Latin-1. */
const ESCAPED_POINT_MAX = 0xff;
/** The most instructions for a set of characters, each of which has up to four bytes. */
const SIZES = { character: 12, asciiRange: 3, range: 40, asciiClass: 24, unicodeClass: 1600 };

const REPETITION = /(?:[*+?]|\{(0|[1-9]\d{0,8})(?:,(0|[1-9]\d{0,8})?)?\})\??/y;
const FLAGS = /\(\?[imsU]*(?:-[imsU]+)?\)/y;
const OPENING = /\((?:\?(?:P?<\w+>|[imsU]*(?:-[imsU]+)?:)|(?!\?))/y;
const QUOTED = /\\Q(.*?)(?:\\E|$)/sy;
const NO_SET = /[$^]|\\[AbBCz]/y;
const NAMED_CLASS = /\\(?:[dDsSwW]|[pP](?:\{\^?(\w+)\}|(\w)))/y;
const POSIX_CLASS = /\[:\^?(.*?):\]/sy;
const CHARACTER =
  /([^\\])|\\(?:(0[0-7]{0,2}|[1-7][0-7]{1,2})|x(?:([\da-fA-F]{2})|\{([\da-fA-F]+)\})|([afnrtv]|[^\P{ASCII}\da-zA-Z]))/uy;
const CONTROLS: Readonly<Record<string, number>> = { a: 7, f: 12, n: 10, r: 13, t: 9, v: 11 };

interface Part {
  readonly size: number;
  /** The largest product of nested repetitions in it. */
  readonly repeatCount: number;
}

/** The parts of an open group. Undefined stands for its start, or for `|`. */
type Group = (Part | undefined)[];

/**
 * An upper bound of the instructions into which RE2 compiles a pattern. Infinity if the pattern is
 * invalid, or too large. Envoy 1.40 reads a pattern as Latin-1, a character for each byte, whereas
 * RE2's default is UTF-8. The pattern must be valid in both.
 */
export function re2SizeOf(source: string): number {
  const bytes = encodeUtf8(source);
  const latin1 = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
  const readings = new Set([decodeUtf8(bytes) ?? source, latin1]);
  const size = Math.max(...Array.from(readings, (text) => new PatternReader(text).read()));
  return size <= SIZE_MAX ? size : Number.POSITIVE_INFINITY;
}

/** Its sizes are NaN for invalid syntax. It also gives up once a pattern is sure to be too large. */
class PatternReader {
  readonly #source: string;
  readonly #mayIgnoreCase: boolean;
  readonly #lastPosixEnd: number;
  #at = 0;

  constructor(source: string) {
    this.#source = source;
    this.#mayIgnoreCase = /\(\?[msU]*i/.test(source);
    this.#lastPosixEnd = source.lastIndexOf(':]');
  }

  read(): number {
    const outer: Group[] = [];
    let group: Group = [];
    let sizeMin = 0;
    while (this.#at < this.#source.length) {
      const repetition = this.#take(REPETITION);
      if (repetition) {
        const part = repeated(group.pop(), repetition);
        if (part === undefined || this.#take(REPETITION)) return Number.NaN;
        group.push(part);
      } else if (this.#take(OPENING)) {
        outer.push(group);
        group = [];
      } else if (this.#takeText(')')) {
        const parent = outer.pop();
        if (parent === undefined) return Number.NaN;
        parent.push(joined(group));
        group = parent;
      } else if (this.#takeText('|')) group.push(undefined);
      else if (!this.#take(FLAGS)) {
        for (const size of this.#readAtoms()) {
          sizeMin += size;
          if (!(sizeMin <= SIZE_MAX)) return Number.NaN;
          group.push({ size, repeatCount: 1 });
        }
      }
    }
    return outer.length === 0 ? joined(group).size : Number.NaN;
  }

  #readAtoms(): readonly number[] {
    const quoted = this.#take(QUOTED)?.[1];
    if (quoted !== undefined) return Array.from(quoted, (one) => this.#literalSize(pointOf(one)));
    if (this.#takeText('(')) return [Number.NaN];
    if (this.#takeText('[')) return [this.#readBrackets()];
    if (this.#takeText('.')) return [SIZES.character];
    if (this.#take(NO_SET)) return [1];
    return [this.#takeNamedClass() ?? this.#literalSize(this.#readCharacter())];
  }

  #readBrackets(): number {
    this.#takeText('^');
    let size = SIZES.character;
    do size += this.#takePosixClass() ?? this.#takeNamedClass() ?? this.#readRange();
    while (!Number.isNaN(size) && !this.#takeText(']'));
    return size;
  }

  #readRange(): number {
    const low = this.#readCharacter();
    const isRange = !this.#source.startsWith('-]', this.#at) && this.#takeText('-');
    const high = isRange ? this.#readCharacter() : low;
    if (!(low <= high)) return Number.NaN;
    if (!isRange) return this.#literalSize(low) + 1;
    if (high < 0x80) return this.#mayIgnoreCase ? SIZES.asciiClass : SIZES.asciiRange;
    return this.#mayIgnoreCase ? SIZES.unicodeClass : SIZES.range;
  }

  #takePosixClass(): number | undefined {
    // Without an end, each search would read the rest of the pattern.
    const name = this.#at < this.#lastPosixEnd ? this.#take(POSIX_CLASS)?.[1] : undefined;
    if (name === undefined) return undefined;
    return POSIX_CLASSES.has(name) ? SIZES.asciiClass : Number.NaN;
  }

  #takeNamedClass(): number | undefined {
    const found = this.#take(NAMED_CLASS);
    if (found === undefined) return undefined;
    const name = found[1] ?? found[2];
    if (name === undefined) return SIZES.asciiClass;
    return UNICODE_CLASSES.has(name) ? unicodeClassSizeOf(name) : Number.NaN;
  }

  /** The code point of a character or of an escape. */
  #readCharacter(): number {
    const [, plain, octal, byte, long, escaped] = this.#take(CHARACTER) ?? [];
    if (plain !== undefined) return pointOf(plain);
    if (escaped !== undefined) return CONTROLS[escaped] ?? pointOf(escaped);
    const point = octal ? Number.parseInt(octal, 8) : Number.parseInt(byte ?? long ?? '', 16);
    return point <= ESCAPED_POINT_MAX ? point : Number.NaN;
  }

  #literalSize(point: number): number {
    if (Number.isNaN(point)) return point;
    if (this.#mayIgnoreCase) return SIZES.character;
    return point < 0x80 ? 1 : 4;
  }

  #take(token: RegExp): RegExpExecArray | undefined {
    token.lastIndex = this.#at;
    const found = token.exec(this.#source) ?? undefined;
    this.#at += found?.[0].length ?? 0;
    return found;
  }

  #takeText(text: string): boolean {
    const isNext = this.#source.startsWith(text, this.#at);
    if (isNext) this.#at += text.length;
    return isNext;
  }
}

/** Undefined if there is nothing to repeat, or the counts are out of bounds. */
function repeated(
  part: Part | undefined,
  [, min = '1', max = min]: RegExpExecArray,
): Part | undefined {
  if (part === undefined || Number(max) < Number(min)) return undefined;
  const count = Math.max(Number(max), 1);
  const repeatCount = part.repeatCount * count;
  return repeatCount > REPEAT_COUNT_MAX
    ? undefined
    : { size: (part.size + 1) * count + 1, repeatCount };
}

function joined(group: Group): Part {
  return {
    size: group.reduce((sum, part) => sum + (part?.size ?? 2), 3),
    repeatCount: group.reduce((most, part) => Math.max(most, part?.repeatCount ?? 1), 1),
  };
}

function pointOf(character: string): number {
  return character.codePointAt(0) ?? 0;
}

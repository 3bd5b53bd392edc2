import type { BodyCodec } from '@konsul/rpc';
import { stringifyMarked } from '@konsul/rpc/core/internal';
import type { Logger } from '@konsul/runtime';
import type { ClusterOptions } from '../cluster.js';
import { isAlive, type Member, someOf } from '../core/member.js';
import { ClusterError, isClusterError, reasonOf } from '../errors.js';
import {
  decodeValue,
  encodePlain,
  encodeTyped,
  findDamage,
  type Json,
  parseAnswer,
  refuseEmptied,
  TYPED_PREFIX,
  textOfBytes,
} from '../wire/json.js';
import { describeKind, kindOf } from '../wire/typed-json.js';

const WARNING_COUNT_MAX = 32;

export interface CodecParts {
  readonly name: ClusterOptions['codec'];
  /** Members of every status. */
  readonly members: () => readonly Member[];
  readonly voterNames: () => readonly string[];
  readonly logger: Logger;
}

/**
 * Chooses between plain and typed JSON for each value that this member sends, and tells the program
 * of a value that would not arrive as it is. Every member reads both, whatever its option says.
 */
export class Codec {
  readonly isTyped: boolean;
  /** The program has chosen plain JSON, with all that it changes. */
  readonly #isLenient: boolean;
  readonly #parts: CodecParts;
  readonly #warned = new Set<string>();

  constructor(parts: CodecParts) {
    this.#parts = parts;
    this.isTyped = parts.name === 'typed';
    this.#isLenient = parts.name === 'json';
  }

  /**
   * The reason why typed values cannot be sent yet; undefined if they can. A voter that is down counts,
   * since it may return with its old program, and stop at a typed command.
   */
  get obstacle(): string | undefined {
    const { members, voterNames } = this.#parts;
    const others = members().filter(
      (member) =>
        member.isTyped !== true && (isAlive(member) || voterNames().includes(member.name)),
    );
    if (others.length === 0) return undefined;
    return `that needs codec: 'typed' on every member, and is missing at ${someOf(others.map(({ name }) => name))}`;
  }

  /**
   * Encodes a message or a command.
   *
   * @throws ClusterError INVALID_VALUE
   */
  encode(value: unknown, subject: string): Json {
    try {
      return this.#encodeForAll(value, subject, (json) => refuseEmptied(value, json, subject));
    } catch (cause) {
      throw this.#invalid(cause, subject, this.isTyped);
    }
  }

  /**
   * Encodes the answer of a command. Its length decides which ids a copy forgets, so the log's entry
   * alone chooses the codec.
   *
   * @throws ClusterError INVALID_VALUE
   */
  encodeAnswer(value: unknown, isTyped: boolean): Json {
    try {
      return isTyped ? encodeTyped(value) : this.#encodePlain(value, 'the answer of apply');
    } catch (cause) {
      throw this.#invalid(cause, 'its answer', isTyped);
    }
  }

  /** The answer of a command with marks for the parts that `json` has emptied; undefined if it needs none. */
  markAnswer(value: unknown, json: Json): Json | undefined {
    if (this.#isLenient || json.hasMarks || !json.text.includes('{}')) return undefined;
    return { text: stringifyMarked(value), hasMarks: false };
  }

  /** Parses the outcomes of commands. */
  parseOutcomes(text: string): unknown {
    return this.#parseAnswer(text, 'the answer of apply');
  }

  /** The codec for the caller of a method. */
  ofCaller(method: string): BodyCodec<unknown> {
    const subject = `the request of ${method}`;
    const encode = (value: unknown): Json =>
      this.#encodeForAll(value, subject, (json) => {
        if (!this.#isLenient) refuseEmptied(value, json, subject);
      });
    const parse = (text: string): unknown => this.#parseAnswer(text, `the answer of ${method}`);
    return {
      encode: (value) => bodyOf(encode(value)),
      decode: (bytes) => decodeBody(bytes, parse),
    };
  }

  /** The codec for the handler of a method. */
  ofHandler(method: string, isCallerTyped: boolean): BodyCodec<unknown> {
    const subject = `the answer of ${method}`;
    // A caller without the option expects plain JSON.
    const isTyped = this.isTyped && isCallerTyped;
    return {
      encode: (value) => bodyOf(isTyped ? encodeTyped(value) : this.#encodeMarked(value, subject)),
      decode: (bytes) => decodeBody(bytes, JSON.parse),
    };
  }

  /** Warns of a kind of value that a snapshot cannot keep. */
  readonly onSnapshotLoss = (kind: string): void => {
    const message = `a snapshot loses the content of ${kind}; let machine.snapshot return plain data for it`;
    if (this.#isFirst(`snapshot ${kind}`)) this.#parts.logger.warn(message);
  };

  #encodeForAll(value: unknown, subject: string, checkPlain?: (json: Json) => void): Json {
    if (!this.isTyped) return this.#encodePlain(value, subject, checkPlain);
    const json = encodeTyped(value);
    const obstacle = json.hasMarks ? this.obstacle : undefined;
    if (obstacle === undefined) return json;
    if (json.damage === undefined) return encodePlain(value);
    throw new Error(`it holds ${json.damage}; ${obstacle}`);
  }

  #encodePlain(value: unknown, subject: string, check?: (json: Json) => void): Json {
    const json = encodePlain(value);
    check?.(json);
    this.#warnOfDamage(value, subject);
    return json;
  }

  #encodeMarked(value: unknown, subject: string): Json {
    if (this.#isLenient) return encodePlain(value);
    const text = stringifyMarked(value);
    this.#warnOfDamage(value, subject);
    return { text, hasMarks: false };
  }

  #parseAnswer(text: string, subject: string): unknown {
    return this.#isLenient ? JSON.parse(text) : parseAnswer(text, subject);
  }

  #warnOfDamage(value: unknown, subject: string): void {
    if (!this.#isLenient && value !== undefined)
      findDamage(value, (part) => this.#warn(part, subject));
  }

  #warn(part: unknown, subject: string): void {
    const kind = describeKind(part);
    if (!this.#isFirst(kind)) return;
    const advice =
      kindOf(part) === 'other'
        ? 'convert it to plain data'
        : "give startCluster codec: 'typed' on every member to keep it";
    const silence = this.isTyped ? '' : ", or give codec: 'json' if that is intended";
    this.#parts.logger.warn(`${subject} holds ${kind}, which JSON changes; ${advice}${silence}`);
  }

  #isFirst(kind: string): boolean {
    if (this.#warned.has(kind) || this.#warned.size >= WARNING_COUNT_MAX) return false;
    this.#warned.add(kind);
    return true;
  }

  #invalid(cause: unknown, subject: string, isTyped: boolean): ClusterError {
    if (isClusterError(cause)) return cause;
    const verdict = isTyped ? 'cannot be encoded' : 'is not JSON';
    return new ClusterError('INVALID_VALUE', `${subject} ${verdict}: ${reasonOf(cause)}`, {
      cause,
    });
  }
}

function bodyOf({ text, hasMarks }: Json): Uint8Array {
  return Buffer.from(hasMarks ? TYPED_PREFIX + text : text);
}

function decodeBody(bytes: Uint8Array, parsePlain: (text: string) => unknown): unknown {
  const text = textOfBytes(bytes);
  try {
    if (!text.startsWith(TYPED_PREFIX)) return text === '' ? undefined : parsePlain(text);
    return decodeValue({ text: text.slice(TYPED_PREFIX.length), hasMarks: true });
  } catch (error) {
    // The parser's error quotes the body, which may be secret.
    throw (error as Error).name === 'SyntaxError' ? new Error('it is not JSON') : error;
  }
}

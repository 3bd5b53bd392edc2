import { parseHcl } from '../../../../config/hcl.js';
import { isJsonObjectText, parseJsonDocument } from '../../../../config/json-document.js';
import { foldCase } from '../../../../store/byte-string.js';
import { type AccessLevel, type AclRule, namedWords, scalarWords } from './rule.js';

/** The longest text of one policy. Reading a text of this length takes a few milliseconds. */
export const RULES_LENGTH_MAX: number = 128 * 1024;

/** The parsed text of a policy. */
export interface PolicyRules {
  readonly type: 'rules';
  readonly rules: readonly AclRule[];
  /**
   * Parts of the text that have no effect, such as `intention in service "web"`. They are accepted,
   * because the policy may also be used by agents that support more rules.
   */
  readonly unknown: readonly string[];
}

/** Why a text is not a valid policy. */
export interface RulesProblem {
  readonly type: 'problem';
  readonly reason: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** Reads the rules of a policy, in HCL or as the same tree in JSON. An empty text has no rules. */
export function readRules(text: string): PolicyRules | RulesProblem {
  if (text.length > RULES_LENGTH_MAX) {
    const reason = `Invalid Policy: Rules are longer than ${RULES_LENGTH_MAX} characters`;
    return { type: 'problem', reason };
  }
  let document: unknown;
  try {
    document = parseRules(text);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { type: 'problem', reason: `Failed to parse ACL rules: ${reason}` };
  }
  const reader = new RuleReader();
  reader.read(document as Fields);
  return reader.problem === undefined
    ? { type: 'rules', rules: reader.rules, unknown: reader.unknown }
    : { type: 'problem', reason: reader.problem };
}

/** The tree of a policy's text. @throws if the text is neither HCL nor JSON. */
export function parseRules(text: string): unknown {
  return isJsonObjectText(text) ? parseJsonDocument(text) : parseHcl(text);
}

/** Walks the tree that both HCL and JSON are parsed into: objects, with lists of objects for blocks. */
class RuleReader {
  readonly rules: AclRule[] = [];
  readonly unknown: string[] = [];
  /** The first problem that was found. */
  problem: string | undefined;

  read(document: Fields): void {
    for (const [key, value] of Object.entries(document)) {
      const given = foldCase(key);
      const scalar = scalarWords.find((word) => word === given);
      const named = namedWords.find((word) => word === given || `${word}_prefix` === given);
      if (scalar !== undefined) this.#scalar(scalar, value);
      else if (named !== undefined) this.#named(named, given !== named, value);
      else this.unknown.push(key);
    }
  }

  #scalar(word: (typeof scalarWords)[number], value: unknown): void {
    // Skip an empty text: policy templates write it for an access level that was not set.
    if (value === '') return;
    const level = this.#level(word, value);
    if (level !== undefined) this.rules.push({ word, name: '', isPrefix: false, level });
  }

  #named(word: (typeof namedWords)[number], isPrefix: boolean, value: unknown): void {
    const form = isPrefix ? `${word}_prefix` : word;
    for (const blocks of this.#blocks(form, value)) {
      for (const [name, body] of Object.entries(blocks)) {
        for (const fields of this.#blocks(form, body)) {
          this.#rule({ word, isPrefix, name }, form, fields);
        }
      }
    }
  }

  #rule(subject: Pick<AclRule, 'word' | 'isPrefix' | 'name'>, form: string, fields: Fields): void {
    const place = `${form} ${JSON.stringify(subject.name)}`;
    let given: unknown = '';
    let intentions: AccessLevel | undefined;
    let strange = '';
    for (const [key, value] of Object.entries(fields)) {
      const field = foldCase(key);
      if (field === 'policy') given = value;
      else if (field !== 'intentions' || subject.word !== 'service') {
        this.unknown.push(`${key} in ${place}`);
        strange = `; ${JSON.stringify(key)} has no meaning there`;
      } else if (value !== '') {
        intentions = this.#level(`${form} intentions`, value, subject.name);
      }
    }
    // The unknown field is most likely a misspelled `policy`, so name it in the error.
    if (given === '' && strange !== '') {
      this.problem ??= `Invalid ${form} policy: "" of ${JSON.stringify(subject.name)}${strange}`;
    }
    const level = this.#level(form, given, subject.name);
    if (level === undefined) return;
    this.rules.push({ ...subject, level, ...(intentions === undefined ? {} : { intentions }) });
  }

  /**
   * Reads an access level.
   *
   * @param form the kind of rule, such as `key_prefix`. Only key rules may have the level `list`.
   */
  #level(form: string, value: unknown, name?: string): AccessLevel | undefined {
    const level = typeof value === 'string' ? foldCase(value) : '';
    if (level === 'read' || level === 'write' || level === 'deny') return level;
    if (level === 'list' && (form === 'key' || form === 'key_prefix')) return level;
    const subject = name === undefined ? '' : ` of ${JSON.stringify(name)}`;
    this.problem ??= `Invalid ${form} policy: ${JSON.stringify(value)}${subject}`;
    return undefined;
  }

  #blocks(form: string, value: unknown): readonly Fields[] {
    const blocks = Array.isArray(value) ? value : [value];
    if (blocks.every(isObject)) return blocks;
    this.problem ??=
      `Failed to parse ACL rules: ${form} needs a name and a block, ` +
      `as in ${form} "name" { policy = "read" }`;
    return [];
  }
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

import { HclFields, type HclObject, type HclValue } from './hcl-fields.js';
import { HclLexer, HclSyntaxError, type HclToken } from './hcl-lexer.js';

/** Greatest nesting depth. Configuration needs about six levels. */
const DEPTH_MAX = 64;
const SHOWN_LENGTH_MAX = 20;

/**
 * Reads HCL 1, the language of Consul's configuration files. Blocks of one name are collected in a
 * list (`service {...} service {...}`). If a key is assigned twice, the later value wins, converted
 * to the type of the first (`a = ""` and then `a = 1` gives `"1"`). Two lists are joined. Nothing
 * is evaluated: `${...}` stays text.
 *
 * @param onRepeated - gets each key that is assigned a second single value in its block, in any letter case.
 * @throws HclSyntaxError whose message begins with line and column.
 *
 * Source: the HCL 1 syntax description (github.com/hashicorp/hcl, branch hcl1).
 */
export function parseHcl(text: string, onRepeated?: (key: string) => void): HclObject {
  // A carriage return ends a line only in a text without other line ends.
  const lines = text.trimEnd().includes('\n') ? text : text.replaceAll('\r', '\n');
  // The rules of a policy arrive inside JSON, so no decoder has dropped their byte order mark.
  const source = lines.replace(/^\ufeff/, '');
  const parser = new HclParser(source, onRepeated);
  try {
    return parser.parse();
  } catch (error) {
    if (!(error instanceof HclSyntaxError)) throw error;
    const before = source.slice(0, error.offset);
    const line = before.split('\n').length;
    const column = error.offset - before.lastIndexOf('\n');
    throw new HclSyntaxError(`line ${line}, column ${column}: ${error.message}`, error.offset);
  }
}

class HclParser {
  readonly #lexer: HclLexer;
  readonly #onRepeated: ((key: string) => void) | undefined;
  #token: HclToken;
  #depth = 0;

  constructor(source: string, onRepeated: ((key: string) => void) | undefined) {
    this.#onRepeated = onRepeated;
    this.#lexer = new HclLexer(source);
    this.#token = { type: 'end', text: '', value: '', offset: 0 };
  }

  parse(): HclObject {
    this.#advance();
    return this.#fields('end of file');
  }

  #advance(): void {
    this.#token = this.#lexer.next();
  }

  #is(punctuation: string): boolean {
    return this.#token.type === 'punctuation' && this.#token.text === punctuation;
  }

  #fail(expected: string): never {
    const { text, offset } = this.#token;
    // A long text may be a secret, such as a token without its quotes.
    // glossary-ignore: the primary stores refusals of global writes in replicated state.
    const shown = text.length > SHOWN_LENGTH_MAX ? `a text of ${text.length} characters` : text;
    throw new HclSyntaxError(`expected ${expected}, got ${shown}`, offset);
  }

  #braced(): HclObject {
    this.#depth += 1;
    if (this.#depth > DEPTH_MAX) {
      throw new HclSyntaxError(`nesting is deeper than ${DEPTH_MAX}`, this.#token.offset);
    }
    this.#advance();
    const value = this.#fields('}');
    if (!this.#is('}')) this.#fail('a key or }');
    this.#advance();
    this.#depth -= 1;
    return value;
  }

  #fields(closing: string): HclObject {
    const fields = new HclFields(this.#onRepeated);
    while (
      this.#token.type === 'identifier' ||
      this.#token.type === 'string' ||
      this.#token.type === 'boolean'
    ) {
      this.#field(fields);
      if (this.#is(',')) this.#advance();
    }
    if (this.#token.text !== closing) this.#fail(`a key or ${closing}`);
    return fields.toObject();
  }

  /** Reads `key = value`, or `key "label"... { }`. */
  #field(fields: HclFields): void {
    const key = String(this.#token.value);
    this.#advance();
    if (this.#is('=')) {
      this.#advance();
      const first = this.#token;
      fields.assign(key, this.#value(), first);
      return;
    }
    const labels: string[] = [];
    while (this.#token.type === 'identifier' || this.#token.type === 'string') {
      labels.push(String(this.#token.value));
      this.#advance();
    }
    const first = this.#token;
    if (!this.#is('{')) this.#fail(labels.length === 0 ? '= or {' : '{');
    let body: HclObject = this.#braced();
    for (const label of labels.reverse()) body = Object.fromEntries([[label, [body]]]);
    fields.assign(key, [body], first);
  }

  #value(): HclValue {
    if (this.#is('{')) return [this.#braced()];
    return this.#element();
  }

  #element(): HclValue {
    if (this.#is('[')) return this.#list();
    if (this.#is('{')) return this.#braced();
    const { type, value } = this.#token;
    if (type !== 'string' && type !== 'number' && type !== 'boolean') this.#fail('a value');
    this.#advance();
    return value;
  }

  #list(): HclValue[] {
    this.#depth += 1;
    if (this.#depth > DEPTH_MAX) {
      throw new HclSyntaxError(`nesting is deeper than ${DEPTH_MAX}`, this.#token.offset);
    }
    this.#advance();
    const elements: HclValue[] = [];
    while (!this.#is(']')) {
      if (this.#is(',') && elements.length === 0) this.#advance();
      if (this.#is(']')) break;
      elements.push(this.#element());
      if (this.#is(',')) this.#advance();
      else if (!this.#is(']')) this.#fail(', or ]');
    }
    this.#advance();
    this.#depth -= 1;
    return elements;
  }
}

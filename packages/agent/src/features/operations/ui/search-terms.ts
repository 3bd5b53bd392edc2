// The pages bundle this file, so that they and the servers read a search alike. It imports nothing.

/** One condition of a search, in lower case. */
export interface Term {
  readonly kind: 'word' | 'tag' | 'meta' | 'health';
  readonly value: string;
  readonly isNegated: boolean;
}

/** An instance, a node or a service, as far as a search looks at it. */
export interface Searchable {
  /** Its names and addresses. */
  readonly texts: readonly string[];
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly status: string;
}

const TERM =
  /(-(?=tag:|meta:|health:))?(?:(tag|meta|health): *(?!-?(?:tag|meta|health):))?((?:"(?:[^"]|"")*"?|[^\s"])*)/g;
const QUOTED = /"((?:[^"]|"")*)"?/g;

/**
 * Reads a search: words, `tag:NAME`, `meta:KEY`, `meta:KEY=VALUE` and `health:STATUS`. A minus
 * negates the last four. Quotes keep spaces in a value, and a quote inside them is doubled. A term
 * without a value is left out, since it is still being typed.
 */
export function termsOf(search: string): Term[] {
  return Array.from(
    search.toLowerCase().matchAll(TERM),
    ([, minus, kind = 'word', value = '']) => ({
      kind: kind as Term['kind'],
      value: value.replace(QUOTED, (_, inner: string) => inner.replaceAll('""', '"')),
      isNegated: minus !== undefined,
    }),
  ).filter(({ value }) => value !== '');
}

/** The text that {@link termsOf} reads as this term. */
export function textOfTerm({ kind, value, isNegated }: Term): string {
  const isPlain = !/[\s"]|^-?(tag|meta|health):/i.test(value);
  const quoted = isPlain ? value : `"${value.replaceAll('"', '""')}"`;
  return `${isNegated ? '-' : ''}${kind === 'word' ? '' : `${kind}:`}${quoted}`;
}

/** Whether all terms hold. A word may be any part of a text, a tag or `KEY=VALUE`. */
export function matchesTerms(terms: readonly Term[], item: Searchable): boolean {
  let lower: LowerCase | undefined;
  return terms.every(({ kind, value, isNegated }) => {
    if (kind === 'health') return item.status.startsWith(value) !== isNegated;
    lower ??= lowerCaseOf(item);
    return holds(kind, value, lower) !== isNegated;
  });
}

/** The texts of an item, which are prepared once for all terms. */
type LowerCase = Readonly<Record<'texts' | 'tags' | 'keys' | 'pairs', readonly string[]>>;

function lowerCaseOf({ texts, tags, meta }: Searchable): LowerCase {
  const lower = (text: string): string => text.toLowerCase();
  return {
    texts: texts.map(lower),
    tags: tags.map(lower),
    keys: Object.keys(meta).map(lower),
    pairs: Object.entries(meta).map(([key, text]) => lower(`${key}=${text}`)),
  };
}

function holds(
  kind: Term['kind'],
  value: string,
  { texts, tags, keys, pairs }: LowerCase,
): boolean {
  if (kind === 'tag') return tags.includes(value);
  if (kind === 'meta') return pairs.includes(value) || keys.includes(value);
  const hasPart = (text: string): boolean => text.includes(value);
  return texts.some(hasPart) || tags.some(hasPart) || pairs.some(hasPart);
}

/** An address with its port, if it has one. A tagged address may be any string, such as a URL. */
export function addressText(address: string, port: number): string {
  if (port === 0) return address;
  if (/^[\w.-]*$/.test(address)) return `${address}:${port}`;
  if (/^(?:[\da-f]*:){2,}[\da-f.]*(?:%[\w.-]+)?$/i.test(address)) return `[${address}]:${port}`;
  return address.endsWith(`:${port}`) ? address : `${address} (port ${port})`;
}

// Envoy reads the value of a header as a format, whose variables reach its environment and files.
// The owner of a service writes these values, and the Envoys of its callers fill them in.
import { toByteString } from '../../../store/byte-string.js';

const ADDRESS =
  '(?:DOWNSTREAM_(?:REMOTE|LOCAL)|UPSTREAM_REMOTE)_(?:ADDRESS(?:_WITHOUT_PORT)?|PORT)';
const HEADER = String.raw`(?:REQ|RESP)\(:?[\w-]+(?:\?:?[\w-]+)?\)`;
const TIME = String.raw`START_TIME(?:\((?:%[1-9]?f|%[sYmdHMSFTz]|[\w.:/ -])+\))?`;
/** Matches `%%`, a variable about the request, or else a lone `%`. */
const PERCENT = new RegExp(`%(?:(?:${ADDRESS}|${HEADER}|${TIME}|PROTOCOL|RESPONSE_CODE)?%)?`, 'g');
/** Source: RFC 9110 section 5.6.2. */
const NAME = /^[\w!#$%&'*+.^`|~-]{1,16384}$/;
const VALUE_BYTES_MAX = 16_384;
/** The most headers that Envoy sets and adds in one direction of a route or split. */
export const NEW_HEADER_COUNT_MAX = 1000;

type Change = readonly [name: string, value: string];

/** The `RequestHeaders` or `ResponseHeaders` of one route or split. */
interface Block {
  readonly added: readonly Change[];
  readonly removed: readonly Change[];
}

/** The format that gives a value as it is written, apart from `%%` and variables about the request. */
export function envoyFormatOf(value: string): string {
  return value.replace(PERCENT, (found) => (found === '%' ? '%%' : found));
}

/** Whether Envoy accepts the change of a header. For any other, it would refuse all routes. */
export function isChangeable(name: string, value = ''): boolean {
  if (!NAME.test(name) || name.toLowerCase() === 'host' || /[\0\r\n]/.test(value)) return false;
  return toByteString(envoyFormatOf(value)).length <= VALUE_BYTES_MAX;
}

/** Notices on the header changes of a router or splitter that do not act as their writer may think. */
export function headerNotices(content: unknown): readonly string[] {
  const blocks = blocksIn(content);
  const changes = blocks.flatMap(({ added, removed }) => [...added, ...removed]);
  const isCut = blocks.some(({ added }) => added.length > NEW_HEADER_COUNT_MAX);
  const hasVariable = changes.some(([, value]) => /%%[A-Z_]{2,}[%(:]/.test(envoyFormatOf(value)));
  const isDropped = changes.some(([name, value]) => !isChangeable(name, value));
  return [
    ...(hasVariable ? ['variables that are not about the request are sent literally'] : []),
    ...(isDropped
      ? ['changes of Host, of pseudo-headers and of invalid headers are left out']
      : []),
    ...(isCut ? [`only the first ${NEW_HEADER_COUNT_MAX} headers of Set and Add are sent`] : []),
  ];
}

function blocksIn(part: unknown): readonly Block[] {
  if (typeof part !== 'object' || part === null) return [];
  return Object.entries(part).flatMap(([field, inner]) => {
    if (field !== 'RequestHeaders' && field !== 'ResponseHeaders') return blocksIn(inner);
    const { Add, Set: set, Remove } = Object(inner) as Record<string, unknown>;
    const added = [...Object.entries(Add ?? {}), ...Object.entries(set ?? {})].map(
      ([name, value]): Change => [name, typeof value === 'string' ? value : JSON.stringify(value)],
    );
    return { added, removed: [Remove ?? []].flat().map((name): Change => [String(name), '']) };
  });
}

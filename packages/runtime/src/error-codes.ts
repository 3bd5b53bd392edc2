import { isError } from './core/is-error.js';

/** `refusalCode` is the peer's reason, and `faultCode` one that this side has found. */
const CODE_FIELDS: readonly string[] = ['code', 'refusalCode', 'faultCode'];

/**
 * The codes of an error and of its causes, the outermost first. Unlike the error, they are plain
 * data, which a protocol core can keep.
 */
export function errorCodesOf(error: unknown): readonly string[] {
  const chain = new Set<Error>();
  for (let link = error; isError(link) && !chain.has(link); link = link.cause) chain.add(link);
  const values = [...chain].flatMap((link) => CODE_FIELDS.map((name) => Reflect.get(link, name)));
  return [...new Set(values.filter((value) => typeof value === 'string'))];
}

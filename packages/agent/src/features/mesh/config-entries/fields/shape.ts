import type { JsonObject } from '../table.js';

/** The shape of a field's value. The value may also be a list of such values. */
export type Shape =
  /** A text, a number or a boolean. */
  | { readonly type: 'value' }
  /** Any value. Its field names are arbitrary, or are defined by the proxy that reads it. */
  | { readonly type: 'free' }
  /** A map with arbitrary keys, whose values all have the same shape. */
  | { readonly type: 'named'; readonly each: Shape }
  | ObjectShape;

/** An object with these fields and no others. */
export interface ObjectShape {
  readonly type: 'fields';
  /** The fields, keyed by their names as normalised by {@link plain}. */
  readonly known: ReadonlyMap<string, Field>;
}

interface Field {
  readonly name: string;
  readonly shape: Shape;
  /** Whether the field holds a list of objects, even if there is only one. */
  readonly isList: boolean;
}

/** A field that holds a text, a number or a boolean, or a list of them. */
export const VALUE: Shape = { type: 'value' };

/** A field that may hold anything. */
export const FREE: Shape = { type: 'free' };

/**
 * Describes the shape of an object.
 *
 * @param values names of scalar fields, separated by spaces. `Peer=PeerName` accepts either name on
 * input and uses the first on output.
 * @param others fields that contain objects. A name that ends in `[]`, such as `Sources[]`, marks a
 * list of objects.
 */
export function fieldsOf(
  values: string,
  others: Readonly<Record<string, Shape>> = {},
): ObjectShape {
  const plainOnes = values.split(' ').filter((name) => name !== '');
  const all = [...plainOnes.map((name) => [name, VALUE] as const), ...Object.entries(others)];
  const known = all.flatMap(([names, shape]) => {
    const isList = names.endsWith('[]');
    const [name = '', ...furtherNames] = names.replace('[]', '').split('=');
    return [name, ...furtherNames].map((one) => [plain(one), { name, shape, isList }] as const);
  });
  return { type: 'fields', known: new Map(known) };
}

/**
 * Describes an object that has a type in the API. The compiler demands a shape for each field of
 * that type, and refuses others. A shape in brackets marks a list of objects.
 */
export function shapeOf<Type>(fields: Readonly<Record<keyof Type, Shape | [Shape]>>): ObjectShape {
  const named = Object.entries<Shape | [Shape]>(fields).map(([name, shape]) =>
    Array.isArray(shape) ? [`${name}[]`, shape[0]] : [name, shape],
  );
  return fieldsOf('', Object.fromEntries(named));
}

/** Describes a map with arbitrary keys, whose values all have the same shape. */
export function namedOnes(each: Shape): Shape {
  return { type: 'named', each };
}

/** The shape of one field of an object; undefined: the object has no such field. */
export function shapeOfField({ known }: ObjectShape, name: string): Shape | undefined {
  return known.get(plain(name))?.shape;
}

/**
 * Reduces a field name to a common form, so that `upstream_config`, `upstreamConfig` and
 * `UpstreamConfig` are the same name.
 */
function plain(name: string): string {
  return name.replaceAll('_', '').toLowerCase();
}

/**
 * Renames the fields of a value to the names in Consul's answers, for example `ca_file` to
 * `CAFile`. Unknown names stay as they are.
 */
export function canonical(shape: Shape, value: unknown): unknown {
  if (shape.type === 'free' || shape.type === 'value') return value;
  if (Array.isArray(value)) return value.map((one) => canonical(shape, one));
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([key, inner]) => {
    if (shape.type === 'named') return [key, canonical(shape.each, inner)];
    const field = shape.known.get(plain(key));
    return field === undefined ? [key, inner] : [field.name, canonical(field.shape, inner)];
  });
  return Object.fromEntries(entries);
}

/**
 * Unwraps HCL blocks. The HCL parser turns every block into a list; a block that can occur only
 * once is turned back into an object.
 */
export function withoutBlocks(shape: Shape, value: unknown): unknown {
  if (shape.type === 'value') return value;
  if (Array.isArray(value)) return value.map((one) => withoutBlocks(shape, one));
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([key, inner]) => {
    const { shape: inside, isList } = below(shape, key);
    return [key, withoutBlocks(inside, isList ? inner : onlyBlock(inner))];
  });
  return Object.fromEntries(entries);
}

function below(shape: Exclude<Shape, { type: 'value' }>, key: string): Omit<Field, 'name'> {
  const anything = { shape: FREE, isList: false };
  if (shape.type === 'free') return anything;
  if (shape.type === 'named') return { shape: shape.each, isList: false };
  return shape.known.get(plain(key)) ?? anything;
}

/**
 * Merges a list of labelled HCL blocks, such as `subsets "v1" { ... }`, into one object. The parser
 * gives each block as an object with the label as its key. If a label occurs twice, the list is
 * returned unchanged.
 */
function onlyBlock(value: unknown): unknown {
  if (!Array.isArray(value) || value.length === 0 || !value.every(isObject)) return value;
  const names = value.flatMap((block) => Object.keys(block));
  return new Set(names).size === names.length ? Object.assign({}, ...value) : value;
}

/**
 * Validates a value against a shape. Returns the reason for a mismatch, or undefined if the value
 * fits.
 *
 * @param where the place of the value in the entry, for example `Sources[0].Permissions[1]`; empty
 * for the whole entry.
 */
export function valueProblem(shape: Shape, value: unknown, where = ''): string | undefined {
  if (value === null || value === undefined || shape.type === 'free') return undefined;
  if (Array.isArray(value)) {
    return first(value.entries(), ([at, one]) => valueProblem(shape, one, `${where}[${at}]`));
  }
  if (shape.type === 'value') {
    return isObject(value) ? `${where} must be a plain value, and is an object` : undefined;
  }
  if (!isObject(value)) return `${where} must be an object, got ${JSON.stringify(value)}`;
  const prefix = where === '' ? '' : `${where}.`;
  return first(Object.entries(value), ([key, inner]) => {
    const inside = `${prefix}${key}`;
    if (shape.type === 'named') return valueProblem(shape.each, inner, inside);
    const field = shape.known.get(plain(key));
    if (field !== undefined) return valueProblem(field.shape, inner, inside);
    const names = new Set([...shape.known.values()].map(({ name }) => name));
    const list = [...names].sort().join(', ');
    return `invalid config key ${JSON.stringify(inside)}; there are ${list}`;
  });
}

function first<Item>(
  items: Iterable<Item>,
  problem: (item: Item) => string | undefined,
): string | undefined {
  for (const item of items) {
    const found = problem(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

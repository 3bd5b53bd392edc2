import { createHash } from 'node:crypto';

const NICKNAMES = new Map([
  ['@secondly', '* * * * * *'],
  ['@minutely', '* * * * *'],
  ['@weekdays', '0 0 * * 1-5'],
  ['@weekends', '0 0 * * 0,6'],
]);

interface Field {
  readonly min: number;
  readonly max: number;
  /** The highest value for a plain `H`: every month has a 28th, and Sunday is both 0 and 7. */
  readonly hashedMax?: number;
  readonly stepMax: number;
}

/** Second, minute, hour, day, month, and day of the week. */
const FIELDS: readonly Field[] = [
  { min: 0, max: 59, stepMax: 60 },
  { min: 0, max: 59, stepMax: 60 },
  { min: 0, max: 23, stepMax: 24 },
  { min: 1, max: 31, stepMax: 31, hashedMax: 28 },
  { min: 1, max: 12, stepMax: 12 },
  { min: 0, max: 7, stepMax: 7, hashedMax: 6 },
];

/**
 * Rewrites the spellings that BullMQ takes and croner refuses. All others stay as they are, and
 * croner reports the mistakes.
 *
 * @param name - of the schedule. It decides the value of `H`, on which all members and releases must agree.
 */
export function spelledForCroner(expression: string, name: string): string {
  const texts = fieldsOf(expression);
  if (texts === undefined) return expression;
  const digest = createHash('sha256').update(name).digest();
  const rewritten = FIELDS.map((field, at) =>
    (texts[at] as string)
      .split(',')
      .map((item) => withoutHash(item, field, digest.readUInt32BE(4 * at)))
      .map((item) => withPlainStep(item, field).replace(/^[*?]#/, '0-6#'))
      .join(','),
  );
  return [...rewritten, ...texts.slice(FIELDS.length)].join(' ');
}

/** The first item whose step is longer than its field, and so matches only its first value. */
export function overlongStep(expression: string): string | undefined {
  const texts = fieldsOf(expression.trim());
  return FIELDS.flatMap(({ stepMax }, at) =>
    (texts?.[at] ?? '').split(',').filter((item) => Number(item.split('/')[1]) > stepMax),
  )[0];
}

/** Begins with the seconds. Undefined for a wrong number of fields. */
function fieldsOf(expression: string): string[] | undefined {
  const texts = (NICKNAMES.get(expression.toLowerCase()) ?? expression).split(/\s+/);
  if (texts.length < 5 || texts.length > 7) return undefined;
  return texts.length === 5 ? ['0', ...texts] : texts;
}

/** `H`, `H(0-29)`, `H/15` and `H(0-29)/10`. */
function withoutHash(item: string, field: Field, hash: number): string {
  const match = /^H(?:\((\d+)-(\d+)\))?(?:\/(0*[1-9]\d*)|(L|#\d))?$/i.exec(item);
  if (match === null) return item;
  const [, from, to, step, suffix = ''] = match;
  const min = Math.max(Number(from ?? 0), field.min);
  const max = Math.min(Number(to ?? field.max), field.max);
  if (min > max) throw new RangeError(`${item} has no value from ${field.min} to ${field.max}`);
  const firstMax = to === undefined ? (field.hashedMax ?? max) : max;
  const first = min + (hash % Math.min(firstMax - min + 1, Number(step ?? Infinity)));
  return step === undefined ? `${first}${suffix}` : `${first}-${max}/${step}`;
}

/** A step from a single value, as in `0/5`, and a step that is longer than its field. */
function withPlainStep(item: string, { min, max, stepMax }: Field): string {
  const match = /^(?:[*?]|(\w+)(?:-(\w+))?)\/(\d+)$/.exec(item);
  if (match === null) return item;
  const [, from, to = max, step] = match;
  return `${from ?? min}-${to}/${Math.min(Number(step), stepMax)}`;
}

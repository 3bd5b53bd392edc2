import { compilePattern } from '@konsul/runtime/core/internal';
import { FilterSyntaxError } from './filter-lexer.js';
import { type FilterNode, type FilterOperator, parseFilter } from './filter-parser.js';
import type { FilterField } from './filter-schema.js';

/** Tests whether a filter selects the JSON view of an object. */
export type FilterPredicate = (view: unknown) => boolean;

/** Why an expression is invalid. Clients of Consul see this text. */
export interface FilterFailure {
  readonly type: 'failure';
  readonly message: string;
}

/** A valid filter. */
export interface Filter {
  readonly type: 'filter';
  readonly matches: FilterPredicate;
  /** The first name of each selector. */
  readonly fields: readonly string[];
  /** The most time for a test, as a multiple of the time that encoding the object takes. At least 1. */
  readonly cost: number;
}

/** The result of compiling a filter: a test, or the reason why there is none. */
export type CompiledFilter = Filter | FilterFailure;

/** The cost of a comparison, and of each step of a regular expression. */
const COMPARISON_COST = 1 / 16;
const PATTERN_STEP_COST = 1 / 8;

/** The schema of a filter, and the facts that compiling it finds out. */
interface Compiling {
  readonly schema: FilterField;
  readonly fields: string[];
  cost: number;
}

type ValueTest = (value: unknown) => boolean;
type MatchNode = Extract<FilterNode, { type: 'match' }>;

/**
 * Compiles a filter expression for objects that a schema describes. Field names are those in the
 * JSON, and case-sensitive.
 */
export function compileFilter(expression: string, schema: FilterField): CompiledFilter {
  try {
    const compiling: Compiling = { schema, fields: [], cost: 1 };
    const matches = compileNode(parseFilter(expression), compiling);
    return { type: 'filter', matches, fields: compiling.fields, cost: Math.floor(compiling.cost) };
  } catch (error) {
    if (!(error instanceof FilterSyntaxError)) throw error;
    const message = `Failed to create boolean expression evaluator: ${error.detail}`;
    return { type: 'failure', message };
  }
}

function compileNode(node: FilterNode, compiling: Compiling): FilterPredicate {
  switch (node.type) {
    case 'or': {
      const [left, right] = [compileNode(node.left, compiling), compileNode(node.right, compiling)];
      return (view) => left(view) || right(view);
    }
    case 'and': {
      const [left, right] = [compileNode(node.left, compiling), compileNode(node.right, compiling)];
      return (view) => left(view) && right(view);
    }
    case 'not': {
      const operand = compileNode(node.operand, compiling);
      return (view) => !operand(view);
    }
    case 'match':
      return compileMatch(node, compiling);
  }
}

function compileMatch(node: MatchNode, compiling: Compiling): FilterPredicate {
  const { steps, field } = resolve(node.selector, compiling.schema);
  compiling.fields.push(node.selector[0] ?? '');
  compiling.cost += COMPARISON_COST;
  const test = compileTest(node, field, compiling);
  const { isNegated } = node;
  return (view) => anyValue(view, steps, (value) => test(value) !== isNegated);
}

/** One name in a selector such as `Service.Meta.zone`. */
interface Step {
  readonly name: string;
  /**
   * The value to assume if the field is missing. Undefined for a map key, because a missing key has
   * no default value.
   */
  readonly omitted: unknown;
}

/**
 * Finds the field that a selector names, and the path to it. If the path leads through lists, each
 * item is searched.
 */
function resolve(
  selector: readonly string[],
  schema: FilterField,
): { readonly steps: readonly Step[]; readonly field: FilterField } {
  let field = schema;
  const steps = selector.map((name): Step => {
    while (field.type === 'list') field = field.item;
    if (field.type === 'map') {
      field = field.value;
      return { name, omitted: undefined };
    }
    const inner =
      field.type === 'record' && Object.hasOwn(field.fields, name) ? field.fields[name] : undefined;
    if (inner === undefined) {
      throw new FilterSyntaxError(`Selector "${selector.join('.')}" is not valid`);
    }
    field = inner;
    return { name, omitted: emptyValues[inner.type] };
  });
  return { steps, field };
}

/** The values that missing fields of each type stand for. */
const emptyValues: Readonly<Record<FilterField['type'], unknown>> = {
  string: '',
  number: 0,
  boolean: false,
  list: [],
  map: {},
  record: {},
};

/** Tests all values that a selector leads to. A missing key of a map is tested as undefined. */
function anyValue(view: unknown, steps: readonly Step[], test: ValueTest, at = 0): boolean {
  const step = steps[at];
  if (step === undefined) return test(view);
  if (Array.isArray(view)) return view.some((item) => anyValue(item, steps, test, at));
  if (typeof view !== 'object' || view === null) return test(undefined);
  const held = Object.hasOwn(view, step.name)
    ? (view as Readonly<Record<string, unknown>>)[step.name]
    : undefined;
  return anyValue(held ?? step.omitted, steps, test, at + 1);
}

const operatorsByType: Readonly<Record<FilterField['type'], readonly FilterOperator[]>> = {
  string: ['equal', 'in', 'matches', 'empty'],
  number: ['equal'],
  boolean: ['equal'],
  list: ['in', 'empty'],
  map: ['in', 'empty'],
  record: [],
};

function compileTest(node: MatchNode, field: FilterField, compiling: Compiling): ValueTest {
  const { operator, value, selector } = node;
  if (!operatorsByType[field.type].includes(operator)) {
    throw new FilterSyntaxError(
      `Invalid match operator "${operator}" for selector "${selector.join('.')}"`,
    );
  }
  switch (operator) {
    case 'equal':
      return compileEqual(node, field);
    case 'in':
      return (held) => isIn(value, held);
    case 'matches': {
      const pattern = compilePattern(value);
      if (pattern.type === 'failure')
        throw new FilterSyntaxError(`error parsing regexp: ${pattern.message}`);
      compiling.cost += PATTERN_STEP_COST * (pattern.stepCount ?? 0);
      return (held) => typeof held === 'string' && pattern.test(held);
    }
    case 'empty':
      return isEmpty;
  }
}

function compileEqual({ value, selector }: MatchNode, field: FilterField): ValueTest {
  if (field.type === 'string') return (held) => held === value;
  const isNumber = field.type === 'number';
  const isValid = isNumber
    ? value.trim() !== '' && Number.isFinite(Number(value))
    : ['true', 'false'].includes(value);
  if (!isValid) {
    const name = selector.join('.');
    throw new FilterSyntaxError(
      `${JSON.stringify(value)} is no ${field.type}, which selector "${name}" is`,
    );
  }
  const wanted = isNumber ? Number(value) : value === 'true';
  return (held) => held === wanted;
}

/** Whether a value is an item of a list, a key of a map, or a part of a text. */
function isIn(value: string, held: unknown): boolean {
  if (typeof held === 'string') return held.includes(value);
  if (Array.isArray(held)) return held.some((item) => String(item) === value);
  return typeof held === 'object' && held !== null && Object.hasOwn(held, value);
}

function isEmpty(held: unknown): boolean {
  if (held === undefined || held === null || held === '') return true;
  if (Array.isArray(held)) return held.length === 0;
  return typeof held === 'object' && Object.keys(held).length === 0;
}

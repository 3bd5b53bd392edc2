// A mutation replaces one expression, so the same range can also be wrapped in a probe.
import { createHash } from 'node:crypto';
import { parseSync } from 'rolldown/utils';

const OPERATORS = {
  '===': ['!=='],
  '!==': ['==='],
  '<': ['<=', '>='],
  '<=': ['<', '>'],
  '>': ['>=', '<='],
  '>=': ['>', '<'],
  '+': ['-'],
  '-': ['+'],
  '+=': ['-='],
  '-=': ['+='],
};
const METHODS = { min: 'max', max: 'min', some: 'every', every: 'some' };
/** The callees of assertions and log lines, whose arguments decide nothing. */
const REPORTING = /(^invariant|\blog(ger)?\??\.(trace|debug|info|warn|error))$/;

/**
 * All mutations of a source, in the order of the text. Code outside of functions and classes has
 * none: it runs only for the first test file of a worker, so no probe could tell its tests.
 */
export function mutationsOf(path, source) {
  const { program, errors } = parseSync(path, source, { preserveParens: true });
  if (errors[0] !== undefined) throw new Error(`cannot parse ${path}: ${errors[0].message}`);
  const textOf = ({ start, end }) => source.slice(start, end);
  const mutations = [];
  const visit = (node, isInside) => {
    if (isSkipped(node, textOf)) return;
    for (const [target, replacement] of isInside ? editsOf(node, textOf) : []) {
      const [{ start, end }, text] = [target, textOf(target)];
      const line = source.slice(0, start).split('\n').length;
      const lastLine = line + text.split('\n').length - 1;
      if (replacement !== text)
        mutations.push({ path, line, lastLine, start, end, text, replacement });
    }
    const isBody = isInside || /Function|ClassBody/.test(node.type);
    for (const child of Object.values(node).flat()) if (child?.type) visit(child, isBody);
  };
  visit(program, false);
  return mutations.sort((one, other) => one.start - other.start);
}

function isSkipped(node, textOf) {
  if (node.type === 'ExpressionStatement') return isSkipped(node.expression, textOf);
  if (node.type === 'ChainExpression') return isSkipped(node.expression, textOf);
  if (node.type === 'CallExpression') return REPORTING.test(textOf(node.callee));
  return ['TSLiteralType', 'TemplateLiteral', 'ThrowStatement'].includes(node.type);
}

/** Pairs of an expression and its replacement. */
function editsOf(node, textOf) {
  switch (node.type) {
    case 'IfStatement':
    case 'ConditionalExpression':
      return ['true', 'false'].map((value) => [node.test, value]);
    case 'LogicalExpression':
      return node.operator === '??'
        ? []
        : [node.left, node.right].map((one) => [node, textOf(one)]);
    case 'BinaryExpression':
    case 'AssignmentExpression': {
      const [left, right] = [textOf(node.left), textOf(node.right)];
      if (node.operator.startsWith('+') && /['`]/.test(left + right)) return [];
      return (OPERATORS[node.operator] ?? []).map((one) => [node, `${left} ${one} ${right}`]);
    }
    case 'UnaryExpression':
      return node.operator === '!' ? [[node, textOf(node.argument)]] : [];
    case 'Literal':
      return typeof node.value === 'boolean' ? [[node, String(!node.value)]] : [];
    case 'CallExpression': {
      const { property } = node.callee;
      const isSwapped = property?.type === 'Identifier' && Object.hasOwn(METHODS, property.name);
      // Parentheses around a part of an optional chain would end the chain.
      if (!isSwapped || textOf(node.callee).includes('?.')) return [];
      const before = textOf({ start: node.start, end: property.start });
      const after = textOf({ start: property.end, end: node.end });
      return [[node, before + METHODS[property.name] + after]];
    }
    case 'ExpressionStatement':
      return node.expression.callee?.type === 'Super' ? [] : [[node.expression, 'undefined']];
    default:
      return [];
  }
}

/**
 * Chooses by a hash of each mutation, so a larger count keeps those of a smaller one, and an edit
 * of other files keeps most of them.
 */
export function sample(mutations, count, seed) {
  const rankOf = ({ path, start, end, replacement }) =>
    createHash('sha256').update(`${seed} ${path} ${start} ${end} ${replacement}`).digest('hex');
  return mutations
    .map((mutation) => ({ mutation, rank: rankOf(mutation) }))
    .sort((one, other) => (one.rank < other.rank ? -1 : 1))
    .slice(0, count)
    .map(({ mutation }) => mutation);
}

export function mutatedSource(source, { start, end, replacement }) {
  return `${source.slice(0, start)}(${replacement})${source.slice(end)}`;
}

/** The source, which also adds a mutation's number to `reachedMutations` when it runs that expression. */
export function probedSource(source, mutations) {
  const insertions = mutations.flatMap(({ number, start, end }) => [
    { at: start, end, text: `(globalThis.reachedMutations?.add(${number}), ` },
    { at: end, end: Infinity, text: ')' },
  ]);
  // From the back, and inner expressions first, so that offsets stay valid and the outer ones enclose.
  return insertions
    .sort((one, other) => other.at - one.at || one.end - other.end)
    .reduce((all, { at, text }) => all.slice(0, at) + text + all.slice(at), source);
}

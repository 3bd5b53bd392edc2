// Rewrites the syntax of modules, which a function cannot contain, into plain code on the same lines.
import {
  type AnyNode,
  type ExportDefaultDeclaration,
  type ExportNamedDeclaration,
  type Identifier,
  type ImportAttribute,
  type ImportDeclaration,
  type Literal,
  type Pattern,
  parse,
} from 'acorn';
import { type MappedCode, PositionMap } from './position-map.js';

/** The variable by which rewritten code reaches its `ModuleHooks`. */
export const HOOKS = '$$module';
const DEFAULT = '$$default';

export interface ModuleHooks {
  import(specifier: unknown, options?: { with?: { type?: string } }): Promise<object>;
  readonly meta?: object;
  /** Returns its argument. A call of the result has no `this`, as a call of an import has none. */
  readonly callee?: (value: unknown) => unknown;
  /** Receives a function for each export, which reads its variable. */
  readonly export?: (readers: [name: string, read: () => unknown][]) => void;
}

/** An export of another module; without a name, its whole namespace. */
export interface Imported {
  readonly specifier: string;
  readonly name?: string;
}

export interface ModuleLinks {
  /** The specifiers in the order of evaluation, each with its attribute `type`. */
  readonly requests: Map<string, string | undefined>;
  /** By the name of the variable. */
  readonly imports: Map<string, Imported>;
  /** By the name of the export. */
  readonly reexports: Map<string, Imported>;
  /** The specifiers of `export * from`. */
  readonly stars: string[];
  hasAwait: boolean;
}

export interface RewrittenModule extends MappedCode {
  /** Must precede the code on its first line. */
  readonly prologue: string;
  readonly links: ModuleLinks;
}

type Edit = readonly [start: number, end: number, text: string];

export function rewriteCommonJs(source: string): MappedCode {
  if (!/\bimport\s*\(/.test(source)) return applyEdits(source, []);
  const edits: Edit[] = [];
  walk(parse(source, { ecmaVersion: 'latest', sourceType: 'commonjs' }), (node) => {
    if (node.type === 'ImportExpression') edits.push([node.start, node.start, `${HOOKS}.`]);
  });
  return applyEdits(source, edits);
}

/**
 * Returns the body of a generator. It hands out its exports and yields; the module's code runs
 * when it resumes. So modules in a cycle see each other's functions before any of them has run.
 */
export function rewriteEsModule(source: string): RewrittenModule {
  return new Rewriter(source).rewrite();
}

class Rewriter {
  readonly #source: string;
  readonly #edits: Edit[] = [];
  /** The variable of each export. */
  readonly #variables = new Map<string, string>();
  readonly #links: ModuleLinks = {
    requests: new Map(),
    imports: new Map(),
    reexports: new Map(),
    stars: [],
    hasAwait: false,
  };

  constructor(source: string) {
    this.#source = source;
  }

  rewrite(): RewrittenModule {
    const links = this.#links;
    const program = parse(this.#source, { ecmaVersion: 'latest', sourceType: 'module' });
    for (const statement of program.body) this.#statement(statement);
    walk(program, (node, isInFunction) => this.#expression(node, isInFunction));
    const readers: string[] = [];
    for (const [name, variable] of this.#variables) {
      const imported = links.imports.get(variable);
      if (imported) links.reexports.set(name, imported);
      else readers.push(`[${JSON.stringify(name)},()=>${variable}]`);
    }
    const prologue = `'use strict';${HOOKS}.export([${readers}]);yield;`;
    return { prologue, links, ...applyEdits(this.#source, this.#edits) };
  }

  #statement(node: AnyNode): void {
    if (node.type === 'ImportDeclaration') this.#import(node);
    else if (node.type === 'ExportNamedDeclaration') this.#exportNamed(node);
    else if (node.type === 'ExportDefaultDeclaration') this.#exportDefault(node);
    else if (node.type === 'ExportAllDeclaration') {
      const specifier = this.#request(node.source, node.attributes);
      if (node.exported) this.#links.reexports.set(nameOf(node.exported), { specifier });
      else this.#links.stars.push(specifier);
      this.#remove(node.start, node.end);
    }
  }

  #import(node: ImportDeclaration): void {
    const specifier = this.#request(node.source, node.attributes);
    for (const part of node.specifiers) {
      const name = part.type === 'ImportSpecifier' ? nameOf(part.imported) : 'default';
      const isWhole = part.type === 'ImportNamespaceSpecifier';
      this.#links.imports.set(part.local.name, isWhole ? { specifier } : { specifier, name });
    }
    this.#remove(node.start, node.end);
  }

  #exportNamed(node: ExportNamedDeclaration): void {
    const { declaration, source } = node;
    this.#remove(node.start, declaration?.start ?? node.end);
    if (declaration) {
      const declared = 'id' in declaration ? [declaration] : declaration.declarations;
      for (const name of declared.flatMap(({ id }) => namesIn(id))) this.#variables.set(name, name);
    }
    const specifier = source ? this.#request(source, node.attributes) : undefined;
    for (const { exported, local } of node.specifiers) {
      if (specifier === undefined) this.#variables.set(nameOf(exported), nameOf(local));
      else this.#links.reexports.set(nameOf(exported), { specifier, name: nameOf(local) });
    }
  }

  #exportDefault({ start, end, declaration }: ExportDefaultDeclaration): void {
    const name = 'id' in declaration && /Declaration$/.test(declaration.type) && declaration.id;
    this.#variables.set('default', name ? name.name : DEFAULT);
    const keywordsEnd = this.#source.indexOf('default', start) + 'default'.length;
    this.#remove(start, keywordsEnd);
    if (name) return;
    if (declaration.type === 'FunctionDeclaration') {
      const at = this.#source.indexOf('(', declaration.start);
      this.#edits.push([at, at, ` ${DEFAULT}`]);
      return;
    }
    // The property gives an anonymous class or function the name `default`.
    this.#edits.push([keywordsEnd, keywordsEnd, `const {default:${DEFAULT}}={default:`]);
    this.#edits.push([this.#source[end - 1] === ';' ? end - 1 : end, end, '};']);
  }

  #expression(node: AnyNode, isInFunction: boolean): void {
    const { start, end } = node;
    if (node.type === 'ImportExpression') this.#edits.push([start, start, `${HOOKS}.`]);
    if (node.type === 'MetaProperty' && node.meta.name === 'import')
      this.#edits.push([start, end, `${HOOKS}.meta`]);
    const callee = node.type === 'CallExpression' ? node.callee : undefined;
    if (callee?.type === 'Identifier' && this.#links.imports.has(callee.name)) {
      // V8 places the new call at its parenthesis, so that must stand for the name, too.
      const open = this.#source[callee.end] === '(' ? '(' : '';
      const text = `${HOOKS}.callee(${callee.name})${open}`;
      this.#edits.push([callee.start, callee.end + open.length, text]);
    }
    if (!isInFunction && awaits(node)) this.#links.hasAwait = true;
  }

  #request(source: Literal, attributes: readonly ImportAttribute[]): string {
    const type = attributes.find(({ key }) => nameOf(key) === 'type');
    this.#links.requests.set(nameOf(source), type && nameOf(type.value));
    return nameOf(source);
  }

  /** The semicolon ends the statement before, which may have relied on the removed one for that. */
  #remove(start: number, end: number): void {
    const blanks = this.#source.slice(start + 1, end).replace(/[^\n]/g, ' ');
    this.#edits.push([start, end, `;${blanks}`]);
  }
}

function awaits(node: AnyNode): boolean {
  if (node.type === 'ForOfStatement') return node.await;
  if (node.type === 'VariableDeclaration') return node.kind === 'await using';
  return node.type === 'AwaitExpression';
}

function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value);
}

function namesIn(pattern: Pattern | null): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((part) => namesIn('value' in part ? part.value : part));
    case 'ArrayPattern':
      return pattern.elements.flatMap(namesIn);
    case 'AssignmentPattern':
      return namesIn(pattern.left);
    case 'RestElement':
      return namesIn(pattern.argument);
    default:
      return [];
  }
}

function walk(
  node: AnyNode,
  visit: (node: AnyNode, isInFunction: boolean) => void,
  isInFunction = false,
): void {
  visit(node, isInFunction);
  const areInFunction = isInFunction || node.type.includes('Function');
  for (const value of Object.values(node)) {
    if (typeof value !== 'object') continue;
    for (const child of Array.isArray(value) ? value : [value])
      if (typeof child?.type === 'string') walk(child, visit, areInFunction);
  }
}

/** Edits at the same place apply in the order in which they were made. */
function applyEdits(source: string, edits: Edit[]): MappedCode {
  const positions = new PositionMap();
  let [code, done] = ['', 0];
  let [line, lineStart, shift] = [1, 0, 0];
  let lineEnd = source.indexOf('\n');
  for (const [start, end, text] of edits.sort(([a], [b]) => a - b)) {
    code += source.slice(done, start) + text;
    done = end;
    if (text.length === end - start) continue;
    while (lineEnd !== -1 && lineEnd < start) {
      [line, lineStart, shift] = [line + 1, lineEnd + 1, 0];
      lineEnd = source.indexOf('\n', lineStart);
    }
    const [from, to] = [start - lineStart + 1, end - lineStart + 1];
    positions.add([line, from + shift], [line, from], false);
    shift += text.length - (end - start);
    positions.add([line, to + shift], [line, to], true);
  }
  return { code: code + source.slice(done), positions };
}

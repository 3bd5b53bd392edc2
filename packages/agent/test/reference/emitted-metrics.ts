import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

/** A place in the source code that emits a metric. */
export interface EmittedMetric {
  readonly kind: string;
  /** `*` stands for a part of the name that is only known at run time. */
  readonly name: string;
  /** Labels that are written out at this place. */
  readonly labels: readonly string[];
}

const PACKAGES = fileURLToPath(new URL('../../../', import.meta.url));

/** The packages that an agent consists of, each with the prefix that its metrics get. */
const prefixes: Readonly<Record<string, string>> = {
  agent: '',
  'area-transport': '',
  'federation-router': '',
  mesh: '',
  raft: '',
  replicator: '',
  rpc: '',
  runtime: 'memberlist.',
  serf: '',
  swim: 'memberlist.',
};

/** Sources that no agent runs: separate programs and test helpers. */
const FOREIGN = /^serf\/src\/(ipc|cli)\/|\/testing\/|\.test\.ts$/;

const kinds: Readonly<Record<string, string>> = {
  increment: 'counter',
  count: 'counter',
  gauge: 'gauge',
  sample: 'sample',
};

/** Every metric that the source code of an agent emits. */
export function emittedMetrics(): readonly EmittedMetric[] {
  return Object.entries(prefixes).flatMap(([packageName, prefix]) =>
    readdirSync(`${PACKAGES}${packageName}/src`, { recursive: true, encoding: 'utf8' })
      .map((path) => `${packageName}/src/${path}`)
      .filter((path) => path.endsWith('.ts') && !FOREIGN.test(path))
      .flatMap((path) => {
        const text = readFileSync(PACKAGES + path, 'utf8');
        if (!/\b(increment|gauge|sample|count|measure|measurement)\b/.test(text)) return [];
        // Metric names in Serf's core lack the prefix `serf.`, which the code around the core adds
        // at run time.
        const own = path.startsWith('serf/src/core/') ? 'serf.' : prefix;
        const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest);
        return measuredIn(file).map((metric) => ({ ...metric, name: own + metric.name }));
      }),
  );
}

function measuredIn(file: ts.SourceFile): readonly EmittedMetric[] {
  const found: EmittedMetric[] = [];
  const constants = constantsOf(file);
  const visit = (node: ts.Node): void => {
    const call = ts.isCallExpression(node) ? readCall(node) : readMeasurement(node);
    if (call !== undefined) {
      const { kind, name, labels } = call;
      for (const text of textsOf(name, constants)) found.push({ kind, name: text, labels });
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return found;
}

interface Place {
  readonly kind: string;
  readonly name: ts.Expression;
  readonly labels: readonly string[];
}

/**
 * Reads the metric from a call of one of these forms: `metrics.gauge(name, value, labels)`,
 * `context.count(name)` or `context.measure(kind, name, value)`.
 */
function readCall({ expression, arguments: given }: ts.CallExpression): Place | undefined {
  if (!ts.isPropertyAccessExpression(expression)) return undefined;
  const method = expression.name.text;
  const [first, second, third] = given;
  if (first === undefined) return undefined;
  if (method === 'measure') {
    if (second === undefined || !ts.isStringLiteral(first)) return undefined;
    return { kind: first.text, name: second, labels: [] };
  }
  const kind = Object.hasOwn(kinds, method) ? kinds[method] : undefined;
  return kind === undefined ? undefined : { kind, name: first, labels: keysOf(third) };
}

/** Reads `{ kind, name, value, labels }`, the form of a measurement in the effects of a pure core. */
function readMeasurement(node: ts.Node): Place | undefined {
  if (!ts.isPropertyAssignment(node)) return undefined;
  const { name: key, initializer } = node;
  if (!ts.isIdentifier(key) || key.text !== 'measurement') return undefined;
  if (!ts.isObjectLiteralExpression(initializer)) return undefined;
  const fields = new Map(
    initializer.properties
      .filter(ts.isPropertyAssignment)
      .map((field) => [ts.isIdentifier(field.name) ? field.name.text : '', field.initializer]),
  );
  const kind = fields.get('kind');
  const name = fields.get('name');
  if (kind === undefined || name === undefined || !ts.isStringLiteral(kind)) return undefined;
  return { kind: kind.text, name, labels: keysOf(fields.get('labels')) };
}

function keysOf(node: ts.Expression | undefined): readonly string[] {
  if (node === undefined || !ts.isObjectLiteralExpression(node)) return [];
  return node.properties.flatMap(({ name }) =>
    name !== undefined && ts.isIdentifier(name) ? [name.text] : [],
  );
}

/**
 * The metric names that an expression can evaluate to. Empty if the name comes from a parameter.
 */
function textsOf(
  node: ts.Expression,
  constants: ReadonlyMap<string, ts.Expression>,
): readonly string[] {
  if (ts.isStringLiteralLike(node)) return [node.text];
  if (ts.isTemplateExpression(node)) {
    return [node.head.text + node.templateSpans.map(({ literal }) => `*${literal.text}`).join('')];
  }
  if (ts.isConditionalExpression(node)) {
    return [node.whenTrue, node.whenFalse].flatMap((branch) => textsOf(branch, constants));
  }
  const constant = ts.isIdentifier(node) ? constants.get(node.text) : undefined;
  // Skip a constant that is a template: it only adds a prefix to a name from a parameter.
  return constant === undefined || ts.isTemplateExpression(constant)
    ? []
    : textsOf(constant, new Map());
}

function constantsOf(file: ts.SourceFile): ReadonlyMap<string, ts.Expression> {
  const constants = new Map<string, ts.Expression>();
  const visit = (node: ts.Node): void => {
    if (ts.isVariableDeclaration(node) && ts.isIdentifier(node.name) && node.initializer) {
      constants.set(node.name.text, node.initializer);
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return constants;
}

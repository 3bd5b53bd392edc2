import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { agentKeys } from '../src/config/schema/agent-keys.js';
import type { KeyList } from '../src/config/schema/key-list.js';

const SOURCE = fileURLToPath(new URL('../src/', import.meta.url));
const CONFIG = `${SOURCE}config/`;

/** This file only displays settings, which does not count as an effect. */
const REPORTS = new Set([`${SOURCE}control/debug-config.ts`]);

/** These files lie in the configuration's folder, but read certificates, tokens and area blocks for the agent. */
const READERS = new Set(
  [
    'tls-material.ts',
    'certificate-files.ts',
    'own-tokens.ts',
    'auto-encrypt.ts',
    'tls-algorithms.ts',
    'area-settings.ts',
  ].map((name) => CONFIG + name),
);

/** Parts of a configuration that are not settings. */
const OTHER_PARTS: readonly string[] = ['settings', 'warnings', 'security'];

/** Every setting of a running agent by its path, with its declaration. */
function settingsOf(program: ts.Program): Map<string, ts.Declaration> {
  const checker = program.getTypeChecker();
  const file = program.getSourceFile(`${CONFIG}agent-config.ts`);
  const declared = file?.statements.find(
    (statement) => ts.isInterfaceDeclaration(statement) && statement.name.text === 'AgentConfig',
  );
  if (file === undefined || declared === undefined) throw new Error('AgentConfig is gone');
  const settings = new Map<string, ts.Declaration>();
  const visit = (type: ts.Type, path: string): void => {
    for (const property of checker.getPropertiesOfType(type)) {
      const declaration = property.declarations?.[0];
      const at = path === '' ? property.name : `${path}.${property.name}`;
      if (declaration === undefined || OTHER_PARTS.includes(at)) continue;
      const own = checker.getNonNullableType(checker.getTypeOfSymbolAtLocation(property, file));
      const entry = checker.getIndexTypeOfType(own, ts.IndexKind.Number) ?? own;
      const isBlock = entry.symbol?.declarations?.some((place) =>
        place.getSourceFile().fileName.startsWith(CONFIG),
      );
      if (isBlock === true) visit(entry, at);
      else settings.set(at, declaration);
    }
  };
  visit(checker.getTypeAtLocation(declared), '');
  return settings;
}

/** The paths of the settings that no file outside the configuration's folder reads. */
function unreadPaths(program: ts.Program, settings: ReadonlyMap<string, ts.Declaration>): string[] {
  const checker = program.getTypeChecker();
  const unread = new Map(settings);
  // Finding the type of an expression is slow, so look only at names of settings that are unread.
  const unreadNames = (): Set<string> =>
    new Set([...unread.keys()].map((path) => path.split('.').at(-1) ?? ''));
  let names = unreadNames();
  const add = (symbol: ts.Symbol | undefined): void => {
    for (const [path, declaration] of unread) {
      if (!symbol?.declarations?.includes(declaration)) continue;
      unread.delete(path);
      names = unreadNames();
    }
  };
  const visit = (node: ts.Node): void => {
    if (ts.isPropertyAccessExpression(node) && names.has(node.name.text)) {
      add(checker.getSymbolAtLocation(node.name));
    }
    if (ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent)) {
      const name = (node.propertyName ?? node.name).getText();
      if (names.has(name)) add(checker.getTypeAtLocation(node.parent).getProperty(name));
    }
    ts.forEachChild(node, visit);
  };
  // Begin with the files that most likely read settings, so that few names are left for the others.
  const rank = ({ text }: ts.SourceFile): number => -text.split(/\bconfig\b/).length / text.length;
  for (const file of [...program.getSourceFiles()].sort((one, other) => rank(one) - rank(other))) {
    const { fileName } = file;
    const isOutside = fileName.startsWith(SOURCE) && !fileName.startsWith(CONFIG);
    if (READERS.has(fileName) || (isOutside && !REPORTS.has(fileName))) visit(file);
  }
  return [...unread.keys()];
}

/** The paths of settings whose keys are declared to have no effect. */
function idlePaths(keys: KeyList, path = ''): string[] {
  return keys.keys.flatMap(({ to, idle, kind }) => {
    if (to === undefined) return [];
    const at = path === '' ? to : `${path}.${to}`;
    if (idle !== undefined) return [at];
    return kind?.keys === undefined ? [] : idlePaths(kind.keys, at);
  });
}

test('every setting is read by the agent, or its key says why it has no effect', () => {
  const options: ts.CompilerOptions = {
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    target: ts.ScriptTarget.ES2022,
    strict: true,
    skipLibCheck: true,
    // Load no other packages: they declare and read no settings, and take long to parse.
    noResolve: true,
    lib: ['lib.es2023.d.ts'],
    types: [],
  };
  const host = {
    ...ts.createCompilerHost(options),
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  };
  const program = ts.createProgram(
    ts.sys.readDirectory(SOURCE, ['.ts'], ['**/*.test.ts']),
    options,
    host,
  );
  const settings = settingsOf(program);
  const unread = unreadPaths(program, settings);
  // The agent reads these as `listeners.grpc` and `listeners.grpcTls`; see `xds-settings.test.ts`.
  const resolved = ['ports.grpc', 'ports.grpcTls'];
  // It has its effect while the configuration is loaded; see `open-access.test.ts`.
  const loading = ['isInsecure'];
  const idle = new Set(idlePaths(agentKeys).filter((path) => settings.has(path)));
  expect(unread.sort()).toEqual([...idle, ...resolved, ...loading].sort());
});

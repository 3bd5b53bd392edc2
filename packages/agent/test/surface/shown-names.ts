import { globSync, readFileSync } from 'node:fs';

/** The names that the user docs show: by entry point if imported, and else by package. */
export interface ShownNames {
  readonly imported: Readonly<Record<string, readonly string[]>>;
  readonly quoted: Readonly<Record<string, readonly string[]>>;
}

const USER_DOCS = [
  'README.md',
  'packages/*/README.md',
  'docs/packages.md',
  '{docs/guides,docs/reference,docs/troubleshooting,examples}/**/*.{md,js,cjs,mjs,ts,cts,mts}',
];
/** The names in the pages on the HTTP API are fields of JSON. */
const LEFT_OUT = [
  'docs/guides/upgrade.md',
  'docs/reference/http*',
  'examples/fixtures',
  '**/node_modules',
];
const IMPORT = /\{([^{}]*)\}\s*(?:from\s*|=\s*(?:await import|require)\()['"]@?konsul\/([\w./-]+)/g;
const TYPE_IMPORT = /import\(['"]@?konsul\/([\w./-]+)['"]\)\.(\w+)/g;
/** Outside a package's README, a single word such as `dial` is seldom the export of that name. */
const COMPOUND = /[a-z][A-Z]|[A-Z]_/;

export function shownNamesIn(checkout: string): ShownNames {
  const imported = new Map<string, Set<string>>();
  const quoted = new Map<string, Set<string>>();
  const add = (names: Map<string, Set<string>>, entry: string, name: string): void => {
    names.set(entry, (names.get(entry) ?? new Set()).add(name));
  };
  for (const path of globSync(USER_DOCS, { cwd: checkout, exclude: LEFT_OUT }).sort()) {
    const text = readFileSync(`${checkout}/${path}`, 'utf8');
    for (const { entry, name } of importedNames(text)) add(imported, entry, name);
    if (!path.endsWith('.md')) continue;
    const own = /^packages[\\/]([^\\/]+)/.exec(path)?.[1];
    const packages = new Set(text.match(/(?<=konsul\/)[a-z-]+/g));
    for (const word of wordsInBackquotes(text)) {
      if (own !== undefined) add(quoted, `@konsul/${own}`, word);
      if (COMPOUND.test(word)) for (const name of packages) add(quoted, `@konsul/${name}`, word);
    }
  }
  return { imported: sorted(imported), quoted: sorted(quoted) };
}

/** The imports of a program from Konsul's packages, or from the package `konsul` that holds them all. */
export function importedNames(text: string): { entry: string; name: string }[] {
  const listed = [...text.matchAll(IMPORT)].flatMap(([, list = '', path]) =>
    [...list.matchAll(/(?:^|,)\s*(?:type )?(\w+)/g)].map(([, name]) => [path, name]),
  );
  const types = [...text.matchAll(TYPE_IMPORT)].map(([, path, name]) => [path, name]);
  return [...listed, ...types].map(([path, name = '']) => ({ entry: `@konsul/${path}`, name }));
}

function wordsInBackquotes(page: string): string[] {
  const spans = page.replace(/^```[\s\S]*?^```/gm, '').match(/`[^`\n]+`/g) ?? [];
  return spans.flatMap((span) => span.match(/(?<![\w./-])[A-Za-z]\w*/g) ?? []);
}

function sorted(names: Map<string, Set<string>>): Record<string, string[]> {
  return Object.fromEntries([...names].map(([entry, all]) => [entry, [...all].sort()]));
}

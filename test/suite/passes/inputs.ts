// Finds the files on which a test's result can depend. Each rule errs towards too many: a needless
// run costs seconds, and a wrong skip hides a failure.
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { sourceOf } from '../../../tools/package-entries.mjs';

/** A file of the checkout. */
export interface InputFile {
  /** Differs for different contents. */
  readonly version: string;
  /** Empty unless the path matches {@link CODE}. */
  readonly text: string;
}

export const CODE: RegExp = /\.(tsx?|mjs|sh)$/;
/** The scripts that test with real processes. */
export const SCRIPT: RegExp = /^test\/(e2e|interop)\/[^/]+\.mjs$/;
const TEST = /\.test\.ts$/;
/** These check the whole checkout. */
const PROJECT_TEST = /^test\/project\//;
const SOURCE = /^packages\/[^/]+\/src\/(?!.*\.test\.ts$)/;
/** Code that reaches tests without an import: their runner and their setup files. */
const SETUP = /^test\/(suite\/|support\/ignore-stalls\.ts)/;
/** These only say which tests run where. */
const LIST = /^test\/(suite\/(long\/|e2e\.mjs|(slow|simulation)-tests\.ts)|interop\/run-\w+\.sh)/;

const IMPORT =
  /\b(?:from|import|mock|doMock|importActual)[\s(]+['"]((?:\.|@konsul\/)[^'"\n]*)['"]/g;
const TYPE_IMPORT = /^(?:import|export) type \{[^}]*\} from '.*';$/gm;
/** A source gets its paths from its caller, unless it does one of these. */
const FINDS_FILES =
  /(?<!createRequire\()import\.meta|(?:await|return|[=>(,:?])\s*import\(\s*[^'\s]/;
const USES_FILES =
  /node:(fs|child_process|worker_threads|module|cluster)|process\.cwd|__dirname|FileSnapshot|'(esbuild|typescript)'|['"`](\.\/)?(docs|examples|packages)\//;
/** Code finds a test file by its name, in a whole tree, or among the sources of a folder. */
const READS_TESTS =
  /\.test\.ts['"]|listFiles|readDirectory|\bglob(Sync)?\(|(read|open)dir(Sync)?\([^;]*(recursive|withFileTypes|\.ts\b)/;

export function hashOf(data: string | Uint8Array): string {
  return createHash('sha1').update(data).digest('hex');
}

/** The facts about a file's own text. */
interface Module {
  readonly imports: readonly string[];
  readonly usesFiles: boolean;
  readonly readsTests: boolean;
}

/**
 * Hashes the inputs of tests. Every test depends on its imports, on the setup, and on all files
 * besides code and documents. One that can use files also depends on all others besides tests. One
 * that can find other tests depends on everything.
 */
export class Inputs {
  readonly #files: ReadonlyMap<string, InputFile>;
  readonly #modules = new Map<string, Module>();
  readonly #hashes: { common: string; allButTests: string; all: string };

  constructor(files: ReadonlyMap<string, InputFile>) {
    this.#files = files;
    const paths = [...files.keys()].sort();
    const setup = this.#withImports(paths.filter((path) => SETUP.test(path)));
    const data = paths.filter((path) => !CODE.test(path) && !path.endsWith('.md'));
    const scripts = standaloneScripts(files);
    const others = paths.filter((path) => !TEST.test(path) && !scripts.has(path));
    this.#hashes = {
      common: this.#hash([...setup.filter((path) => !LIST.test(path)), ...data]),
      // A document may link to a test, so the names of tests count.
      allButTests: this.#hash(others) + hashOf(paths.join()),
      all: this.#hash(paths),
    };
  }

  ofTest(path: string): string {
    const own = this.#withImports([path]);
    const modules = own.map((file) => this.#module(file));
    if (PROJECT_TEST.test(path) || modules.some(({ readsTests }) => readsTests))
      return this.#hashes.all;
    const usesFiles = modules.some((module) => module.usesFiles);
    return this.#hashes[usesFiles ? 'allButTests' : 'common'] + this.#hash(own);
  }

  /** For a step of CI that runs the given tests or scripts, and may use any file besides other tests. */
  ofStep(paths: readonly string[]): string {
    return this.#hashes.allButTests + this.#hash(this.#withImports(paths));
  }

  #hash(paths: readonly string[]): string {
    return hashOf(paths.map((path) => `${path} ${this.#files.get(path)?.version}`).join());
  }

  #withImports(paths: readonly string[]): string[] {
    const found = new Set(paths);
    for (const path of found) for (const next of this.#module(path).imports) found.add(next);
    return [...found];
  }

  #module(path: string): Module {
    const module = this.#modules.get(path) ?? readModule(path, this.#files);
    this.#modules.set(path, module);
    return module;
  }
}

function readModule(path: string, files: ReadonlyMap<string, InputFile>): Module {
  const text = files.get(path)?.text.replace(TYPE_IMPORT, '');
  // An import of a built or missing file could stand for anything.
  if (text === undefined) return { imports: [], usesFiles: true, readsTests: false };
  const imports = [...text.matchAll(IMPORT)].map(([, specifier = '']) => {
    const target = specifier.startsWith('.')
      ? posix.join(posix.dirname(path), specifier)
      : specifier.replace(
          /^@konsul\/([^/]+)(.*)/,
          (_, name, entry) => `packages/${name}/${sourceOf(`.${entry}`)}`,
        );
    const sources = ['.ts', '.tsx'].map((extension) => target.replace(/\.js$/, extension));
    return sources.find((source) => files.has(source)) ?? target;
  });
  const isTestCode = !SOURCE.test(path);
  return {
    imports,
    usesFiles: FINDS_FILES.test(text) || (isTestCode && USES_FILES.test(text)),
    // That file defines `listFiles`, but most of its users want only the checkout's path.
    readsTests: isTestCode && path !== 'test/support/checkout.ts' && READS_TESTS.test(text),
  };
}

/** The scripts that no other code names, and so imports or starts. */
function standaloneScripts(files: ReadonlyMap<string, InputFile>): Set<string> {
  const named = new Set<string>();
  for (const [path, { text }] of files) {
    if (LIST.test(path) || PROJECT_TEST.test(path) || !text.includes('.mjs')) continue;
    for (const [name] of text.matchAll(/(?<![\w-])[\w-]+\.mjs/g))
      if (!SCRIPT.test(path) || name !== posix.basename(path)) named.add(name);
  }
  const isStandalone = (path: string) => SCRIPT.test(path) && !named.has(posix.basename(path));
  return new Set([...files.keys()].filter(isStandalone));
}

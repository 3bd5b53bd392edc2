import { describe, expect, test } from 'vitest';
import { anchorsOf, linksOf } from '../../tools/markdown-links.mjs';
import {
  listFiles,
  type Manifest,
  packageNames,
  readManifest,
  readText,
} from '../support/checkout.js';
import { findCircles } from './import-circles.js';

/**
 * For each package, the only other packages that it may import. A new dependency needs an ADR and
 * an entry here.
 */
const ALLOWED_ARROWS: Record<string, readonly string[]> = {
  runtime: [],
  simulation: ['runtime'],
  swim: ['runtime'],
  serf: ['runtime', 'swim'],
  raft: ['runtime'],
  rpc: ['runtime'],
  'area-transport': ['runtime', 'swim', 'rpc'],
  'federation-router': ['runtime', 'serf', 'rpc', 'area-transport'],
  replicator: ['runtime', 'rpc', 'raft'],
  cluster: ['runtime', 'swim', 'serf', 'raft', 'rpc', 'area-transport'],
  client: ['runtime'],
  discovery: ['runtime', 'client'],
  mesh: ['runtime', 'client', 'discovery'],
  agent: [
    'runtime',
    'swim',
    'serf',
    'raft',
    'rpc',
    'area-transport',
    'federation-router',
    'replicator',
    'client',
    'discovery',
    'mesh',
    'simulation',
  ],
};

/**
 * The only allowed imports between the folders of the agent's source, and to the files beside them.
 * Every folder may import `errors`, `version`, `wire` and `host`.
 */
const AGENT_ARROWS: Record<string, readonly string[]> = {
  store: [],
  config: ['certificates'],
  certificates: [],
  outgoing: [],
  clouds: ['config', 'outgoing'],
  probes: ['config', 'outgoing'],
  telemetry: ['config', 'request', 'outgoing'],
  request: ['store', 'config'],
  kit: ['store', 'request', 'config'],
  features: [
    'store',
    'request',
    'kit',
    'config',
    'certificates',
    'telemetry',
    'outgoing',
    'probes',
    'cluster',
  ],
  machine: ['store', 'request', 'features', 'config', 'telemetry', 'outgoing', 'probes'],
  // `cluster` may not import `features`: a feature's server code lies in the feature's folder, so
  // changing a feature needs no change in `cluster`.
  cluster: ['store', 'request', 'kit', 'config', 'certificates', 'telemetry', 'outgoing', 'clouds'],
  control: ['request', 'kit', 'features', 'config', 'telemetry', 'cluster'],
  watch: ['config', 'telemetry', 'probes', 'outgoing'],
  surfaces: ['request', 'kit', 'features', 'config', 'telemetry'],
  'own-certificate': [
    'store',
    'request',
    'features',
    'config',
    'certificates',
    'telemetry',
    'cluster',
  ],
  agent: [
    'request',
    'kit',
    'features',
    'config',
    'telemetry',
    'outgoing',
    'cluster',
    'machine',
    'control',
    'watch',
    'surfaces',
    'own-certificate',
  ],
  cli: [
    'control',
    'store',
    'request',
    'kit',
    'features',
    'config',
    'certificates',
    'telemetry',
    'outgoing',
    'clouds',
    'watch',
    'surfaces',
    'agent',
  ],
  testing: ['config', 'telemetry', 'agent'],
};

/** The layers in the agent's `features/`, the highest first. A feature imports none above its own. */
const FEATURE_LAYERS = ['operations', 'governance', 'mesh', 'access', 'data', 'global', 'links'];

/**
 * The files in `features/` itself that put all features together, and so stand above every layer.
 * The other files there stand below every layer.
 */
const FEATURE_LISTS = ['all.ts', 'registry.ts', 'state-machine.ts'];

/**
 * The folders of the cluster's store, the lowest first, and the two files that clients share with
 * members. The other files in `store/` itself put a member's store together, and stand above all.
 */
const STORE_LAYERS = [
  'core',
  'api',
  'replica',
  'sending',
  'bounds',
  'access',
  'locks',
  'time',
  'cron',
  'jobs',
  'maps',
  'adapter-parts.ts',
  'store-calls.ts',
  'clients',
];

const SOURCE_LINES_MAX = 400;

const files = listFiles();
const packageSources = files.filter((path) => /^packages\/[^/]+\/src\/.*\.ts$/.test(path));
const isTest = (path: string): boolean => path.endsWith('.test.ts') || path.includes('/test/');

function importsOf(path: string): string[] {
  // Skip `from` or `import` directly after a quote: there it is the name of a message's field, not
  // an import.
  const pattern = /(?<!')\b(?:from|import)\s*\(?\s*'([^']+)'/g;
  return [...readText(path).matchAll(pattern)].map((match) => match[1] ?? '');
}

/** The source file that a relative import refers to, as a path from the checkout's root. */
function resolveImport(path: string, target: string): string {
  return new URL(target, `file:///${path}`).pathname.slice(1).replace(/\.js$/, '.ts');
}

function packageOf(path: string): string {
  return path.split('/')[1] ?? '';
}

/**
 * The part of a manifest that npm copies into the lock file, where paths of programs have no
 * leading `./`.
 */
function lockedPart({ bin = {}, dependencies, devDependencies }: Partial<Manifest>): object {
  const programs = Object.entries(bin).map(([name, path]) => [name, path.replace(/^\.\//, '')]);
  return { bin: Object.fromEntries(programs), dependencies, devDependencies };
}

describe('allowed imports', () => {
  test('a package imports only the packages below it', () => {
    const breaches: string[] = [];
    for (const path of packageSources) {
      const owner = packageOf(path);
      const allowed = new Set([owner, ...(ALLOWED_ARROWS[owner] ?? [])]);
      if (isTest(path)) allowed.add('simulation');
      for (const target of importsOf(path)) {
        const sibling = /^@konsul\/([^/]+)/.exec(target)?.[1];
        if (sibling !== undefined && !allowed.has(sibling)) breaches.push(`${path} -> ${target}`);
      }
    }
    expect(breaches).toEqual([]);
  });

  test('bench, e2e and interop share code only through test/support', () => {
    const placeOf = (path: string): string | undefined =>
      /^(bench|test\/e2e|test\/interop)\//.exec(path)?.[1];
    const breaches = files
      .filter((path) => /\.m?[jt]s$/.test(path))
      .flatMap((path) =>
        importsOf(path)
          .filter((target) => target.startsWith('.'))
          .filter(
            (target) => ![undefined, placeOf(path)].includes(placeOf(resolveImport(path, target))),
          )
          .map((target) => `${path} -> ${target}`),
      );
    expect(breaches).toEqual([]);
  });

  test('a folder of the agent imports only what is below it', () => {
    const partOf = (path: string): string =>
      /^packages\/agent\/src\/([^/]+?)(?:\/|\.ts$)/.exec(path)?.[1] ?? '';
    const breaches: string[] = [];
    for (const path of packageSources.filter((file) => !isTest(file))) {
      const folder = partOf(path);
      // The entry point may import any folder.
      if (folder === '' || folder === 'index') continue;
      const allowed = [
        folder,
        'errors',
        'version',
        'wire',
        'host',
        ...(AGENT_ARROWS[folder] ?? []),
      ];
      for (const target of importsOf(path).filter((name) => /^\..*\.js$/.test(name))) {
        const other = partOf(resolveImport(path, target));
        if (!allowed.includes(other)) breaches.push(`${path} -> ${target}`);
      }
    }
    expect(breaches).toEqual([]);
  });

  test("a folder of the cluster's store imports only the layers below it", () => {
    const root = 'packages/cluster/src/store/';
    const heightOf = (path: string): number => {
      const [part = ''] = path.slice(root.length).split('/');
      if (STORE_LAYERS.includes(part)) return STORE_LAYERS.indexOf(part);
      expect(part, 'a new folder needs its place in STORE_LAYERS').toMatch(/\.ts$/);
      return STORE_LAYERS.length;
    };
    const upward = packageSources
      .filter((path) => path.startsWith(root) && !isTest(path))
      .flatMap((path) =>
        importsOf(path)
          .filter((target) => target.startsWith('.'))
          .map((target) => resolveImport(path, target))
          .filter((target) => target.startsWith(root) && heightOf(target) > heightOf(path))
          .map((target) => `${path} -> ${target}`),
      );
    expect(upward).toEqual([]);
  });

  test('the allowed imports form no loop, between packages or between folders of the agent', () => {
    expect(findCircles(new Map(Object.entries(ALLOWED_ARROWS)))).toEqual([]);
    expect(findCircles(new Map(Object.entries(AGENT_ARROWS)))).toEqual([]);
  });

  test('a package is imported only through an entry point that it declares', () => {
    const breaches: string[] = [];
    for (const path of files.filter((file) => /\.m?ts$/.test(file))) {
      for (const target of importsOf(path)) {
        const match = /^@konsul\/([^/]+)(?:\/(.+))?$/.exec(target);
        if (match === null || !packageNames().includes(match[1] ?? '')) continue;
        const entries = Object.keys(readManifest(`packages/${match[1]}`).exports ?? {});
        const entry = match[2] === undefined ? '.' : `./${match[2]}`;
        if (!entries.includes(entry)) breaches.push(`${path} -> ${target}`);
        if (/\.\.\/\.\.\/[^.]*packages\//.test(target)) breaches.push(`${path} -> ${target}`);
      }
    }
    expect(breaches).toEqual([]);
  });

  test('a core imports only its own folder and the cores below it', () => {
    const breaches: string[] = [];
    for (const path of packageSources.filter(
      (file) => file.includes('/src/core/') && !isTest(file),
    )) {
      const depth = path.split('/src/core/')[1]?.split('/').length ?? 1;
      for (const target of importsOf(path)) {
        const climbs = target.split('/').filter((step) => step === '..').length;
        const isOwn = target.startsWith('.') && climbs < depth;
        const isCoreBelow = /^@konsul\/[^/]+\/core(\/internal)?$/.test(target);
        if (!isOwn && !isCoreBelow) breaches.push(`${path} -> ${target}`);
      }
    }
    expect(breaches).toEqual([]);
  });

  test('within a package, core never imports wire or node, and wire never imports node', () => {
    const breaches = packageSources
      .filter((path) => !isTest(path) && /\/src\/(core|wire)\//.test(path))
      .flatMap((path) => {
        const layer = /\/src\/(core|wire)\//.exec(path)?.[1];
        const forbidden = layer === 'core' ? /\/(wire|node)\// : /\/node\//;
        return importsOf(path)
          .filter((target) => target.startsWith('.') && forbidden.test(target))
          .map((target) => `${path} -> ${target}`);
      });
    expect(breaches).toEqual([]);
  });

  test('no file imports itself through others', () => {
    const sources = packageSources.filter((path) => !isTest(path));
    const known = new Set(sources);
    const imports = new Map(
      sources.map((path) => [
        path,
        importsOf(path)
          .filter((target) => target.startsWith('.'))
          .map((target) => resolveImport(path, target))
          .filter((target) => known.has(target)),
      ]),
    );
    expect(findCircles(imports)).toEqual([]);
  });

  test('a manifest names the siblings that its source imports, and no others', () => {
    for (const owner of packageNames()) {
      const imported = new Set<string>();
      for (const path of packageSources) {
        if (packageOf(path) !== owner || isTest(path)) continue;
        for (const target of importsOf(path)) {
          const sibling = /^(@konsul\/[^/]+)/.exec(target)?.[1];
          if (sibling !== undefined && sibling !== `@konsul/${owner}`) imported.add(sibling);
        }
      }
      const declared = Object.keys(readManifest(`packages/${owner}`).dependencies ?? {});
      const siblings = declared.filter((name) => name.startsWith('@konsul/'));
      expect({ owner, siblings: siblings.sort() }).toEqual({
        owner,
        siblings: [...imported].sort(),
      });
    }
  });
});

describe("the agent's features", () => {
  const root = 'packages/agent/src/features/';
  /** `layer/feature`, or the name of a file in `features/` itself. */
  const featureOf = (path: string): string => path.slice(root.length).split('/', 2).join('/');
  const imports = new Map<string, string[]>();
  for (const path of packageSources.filter((file) => file.startsWith(root) && !isTest(file))) {
    const feature = featureOf(path);
    const others = importsOf(path)
      .filter((target) => target.startsWith('.'))
      .map((target) => resolveImport(path, target))
      .filter((target) => target.startsWith(root))
      .map(featureOf)
      .filter((other) => other !== feature);
    imports.set(feature, [...new Set([...(imports.get(feature) ?? []), ...others])]);
  }

  /** Counts from the top; undefined for a folder that is in no layer. */
  function depthOf(feature: string): number | undefined {
    const [layer = '', name] = feature.split('/');
    if (name === undefined) return FEATURE_LISTS.includes(feature) ? -1 : FEATURE_LAYERS.length;
    return FEATURE_LAYERS.includes(layer) && !name.endsWith('.ts')
      ? FEATURE_LAYERS.indexOf(layer)
      : undefined;
  }

  test('are folders in the known layers', () => {
    expect([...imports.keys()].filter((feature) => depthOf(feature) === undefined)).toEqual([]);
  });

  test('import no feature of a higher layer, not even its types', () => {
    const upward = [...imports].flatMap(([feature, others]) =>
      others
        .filter((other) => (depthOf(other) ?? 0) < (depthOf(feature) ?? 0))
        .map((other) => `${feature} -> ${other}`),
    );
    expect(upward, 'move the shared part down, or declare a hook (store/hooks.ts)').toEqual([]);
  });

  test('form no loop', () => {
    expect(findCircles(imports)).toEqual([]);
  });
});

describe('the lock file', () => {
  const { packages } = JSON.parse(readText('package-lock.json')) as {
    readonly packages: Readonly<Record<string, Partial<Manifest>>>;
  };
  const workspaces = files
    .filter((path) => path.endsWith('/package.json'))
    .map((path) => path.slice(0, -'/package.json'.length));

  test.each(workspaces)('contains the dependencies of %s as in its package.json', (folder) => {
    expect(lockedPart(packages[folder] ?? {})).toEqual(lockedPart(readManifest(folder)));
  });

  test('contains no workspace that does not exist', () => {
    const locked = Object.keys(packages).filter((path) => !/^$|(^|\/)node_modules\//.test(path));
    expect(locked.sort()).toEqual([...workspaces].sort());
  });
});

describe('size and shape', () => {
  test('no source file is above the limit', () => {
    const tooLong = packageSources
      .filter((path) => !isTest(path))
      .map((path) => ({ path, lines: readText(path).split('\n').length - 1 }))
      .filter(({ lines }) => lines > SOURCE_LINES_MAX);
    expect(tooLong).toEqual([]);
  });

  test('no file has the name of a leftover', () => {
    const pattern = /\/(utils?|helpers?|common|misc|types)(\.ts|\/)/;
    expect(packageSources.filter((path) => pattern.test(path))).toEqual([]);
  });

  test('index.ts files exist only at entry points', () => {
    const breaches = packageSources.filter((path) => {
      const inside = /^packages\/([^/]+)\/src\/((?:.*\/)?)index\.ts$/.exec(path);
      if (inside === null || inside[2] === '') return false;
      const entries = Object.keys(readManifest(`packages/${inside[1]}`).exports ?? {});
      return !entries.includes(`./${(inside[2] ?? '').slice(0, -1)}`);
    });
    expect(breaches).toEqual([]);
  });

  test('nothing is unfinished or switched off', () => {
    // Split each word in two, so that the search does not find this file itself.
    const marks = new RegExp(['TO' + 'DO', 'FIX' + 'ME', 'XX' + 'X\\b', 'HA' + 'CK\\b'].join('|'));
    const off = /\b(it|test|describe)\.(skip|only|todo)\b/;
    const code = files.filter((path) => /\.(ts|mjs)$/.test(path));
    expect(code.filter((path) => marks.test(readText(path)))).toEqual([]);
    expect(code.filter((path) => isTest(path) && off.test(readText(path)))).toEqual([]);
  });

  test('no test gives up waiting after one second', () => {
    const hasty = files.filter(
      (path) =>
        path.endsWith('.ts') &&
        path !== 'test/support/eventually.ts' &&
        /\bvi\.wait(For|Until)\(/.test(readText(path)),
    );
    expect(hasty, 'use `eventually` of test/support, or `expect.poll`').toEqual([]);
  });

  test('packages use time and randomness only through runtime', () => {
    const breaches = packageSources.filter(
      (path) =>
        !isTest(path) &&
        packageOf(path) !== 'runtime' &&
        /\bMath\.random\(|\bDate\.now\(|\bperformance\.now\(/.test(readText(path)),
    );
    expect(breaches).toEqual([]);
  });

  test('the parts of the agent that run in the simulator take timers and ids from their host', () => {
    const simulated = /^packages\/agent\/src\/(store|request|cluster|features|kit)\//;
    const ambient = /\b(setImmediate|setInterval|setTimeout|randomUUID|AbortSignal\.timeout)\(/;
    const breaches = packageSources.filter(
      (path) => simulated.test(path) && !isTest(path) && ambient.test(readText(path)),
    );
    // Requests to other programs use the machine's network, and so its time.
    expect(breaches).toEqual([
      'packages/agent/src/features/access/auth-methods/server/fetch-document.ts',
    ]);
  });
});

describe('documents', () => {
  test('every relative link in a document leads to a file or a folder, and to its heading', () => {
    const documents = files.filter((file) => file.endsWith('.md'));
    const anchors = new Map(documents.map((path) => [path, anchorsOf(readText(path))]));
    const broken = documents.flatMap((path) =>
      linksOf(path, readText(path))
        .filter(({ target, hash }) =>
          hash === ''
            ? !files.some((file) => file === target || file.startsWith(`${target}/`))
            : !anchors.get(target)?.includes(hash),
        )
        .map(({ written }) => `${path} -> ${written}`),
    );
    expect(broken).toEqual([]);
  });
});

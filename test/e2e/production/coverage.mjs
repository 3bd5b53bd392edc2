// Compares the routes and commands that the test has used with those that the agent has.

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { problemOfAnswer } from '../../support/openapi-check.mjs';
import { ownCheckout } from '../../support/processes/agent-process.mjs';

const NEEDS_CONSUL = 'It reads a real Consul; `npm run e2e -- move-from-consul` runs it.';
const NEEDS_OTHER_FILES =
  'It changes the kind of files; `npm run e2e -- secure-move` and `secure-later` run these.';
const NEEDS_REBUILT_SOURCE = 'It needs a rebuilt source; `npm run e2e -- mirrors` runs it.';
/** Commands and routes that have no case here, each with the reason. */
const EXEMPT = {
  'connect envoy':
    'It needs a real Envoy; `test/interop/envoy-command.mjs` runs it in a closed cluster.',
  demo: 'It starts a cluster of its own; `npm run e2e -- demo` runs it.',
  'migrate check': NEEDS_CONSUL,
  'migrate record': NEEDS_CONSUL,
  'migrate start-empty': 'It needs a new datacenter that waits; `import-wait.test.ts` runs it.',
  'migrate verify': NEEDS_CONSUL,
  'mirror accept': NEEDS_REBUILT_SOURCE,
  'mirror write-back': NEEDS_REBUILT_SOURCE,
  'PUT /v1/mirror/:id/accept/:source': NEEDS_REBUILT_SOURCE,
  'secure check': NEEDS_OTHER_FILES,
  'secure federate': NEEDS_OTHER_FILES,
  'secure move': NEEDS_OTHER_FILES,
};

const SOURCE = `
  export { allRoutes } from './src/features/registry.js';
  export { commandTree } from './src/cli/command-tree.js';
  export { probeContext } from './test/reference/route-probe.js';`;

function commandsIn(tree, above = []) {
  return Object.entries(tree).flatMap(([word, node]) =>
    'children' in node ? commandsIn(node.children, [...above, word]) : [...above, word].join(' '),
  );
}

function patternOf(route) {
  return new RegExp(`^${route.replace(/:\w+/g, '[^/]+').replace('*', '.*')}$`);
}

/** Fixed segments win over parameters, and those over a wildcard, as in the agent's router. */
function bySpecificity(one, other) {
  const rank = (route) => route.replace(/:\w+/g, '\ufffe').replace('*', '\uffff');
  return rank(one) < rank(other) ? -1 : 1;
}

export class Coverage {
  #patterns;
  #used = new Set();
  /** The differences between answers and the OpenAPI document. */
  problems = new Set();
  answerCount = 0;

  /** Reads the route table and the command tree from the agent's sources. */
  static async load() {
    const folder = join(ownCheckout, 'node_modules/.cache/production');
    await mkdir(folder, { recursive: true });
    const outfile = join(folder, 'tables.mjs');
    await build({
      stdin: { contents: SOURCE, resolveDir: join(ownCheckout, 'packages/agent') },
      ...{ outfile, bundle: true, format: 'esm', platform: 'node', packages: 'external' },
      ...{ tsconfigRaw: {}, logLevel: 'error' },
    });
    const { allRoutes, commandTree, probeContext } = await import(pathToFileURL(outfile));
    const routes = allRoutes(probeContext()).flatMap(({ path, methods }) =>
      Object.keys(methods).map((method) => `${method} ${path}`),
    );
    return new Coverage(routes, commandsIn(commandTree));
  }

  constructor(routes, commands) {
    this.routes = routes;
    this.commands = commands;
    this.#patterns = routes.toSorted(bySpecificity).map((route) => [route, patternOf(route)]);
  }

  /** The route that answers a request such as `GET /v1/kv/a?raw`. */
  routeOf(request) {
    const [line] = request.split('?');
    return this.#patterns.find(([, pattern]) => pattern.test(line))?.[0];
  }

  /** Validates an answer. Its route counts as used if it has succeeded, or says that it was removed. */
  noteAnswer(request, answer) {
    const problem = problemOfAnswer(request, answer);
    if (problem !== undefined) this.problems.add(problem);
    this.answerCount += 1;
    if ([200, 410].includes(answer.status)) this.#used.add(this.routeOf(request));
  }

  noteCommand(words) {
    this.#used.add(this.commands.find((name) => `${words.join(' ')} `.startsWith(`${name} `)));
  }

  /** The routes and commands that no case has used with success. */
  get missing() {
    const wanted = [...this.routes, ...this.commands].filter((name) => !(name in EXEMPT));
    return wanted.filter((name) => !this.#used.has(name));
  }
}

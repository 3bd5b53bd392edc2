import { allRoutes } from '../../src/features/registry.js';
import type { HttpMethod, Route } from '../../src/kit/http/route.js';
import { errorCodes } from './error-codes.js';
import { code, page, table } from './markdown.js';
import { clusterParameters, ownParameters, readParameters } from './query-parameters.js';
import { parametersOf, probeContext } from './route-probe.js';

const INTRODUCTION = `# HTTP API of the agent

This page lists every route with [the query parameters](http-parameters.md) that it reads. \`npm run docs:reference\` generates this page from the program.
Requests and answers are those of Consul's API, with [these differences](../coming-from-consul.md#http).
[A second page](http-bodies.md) shows their bodies, and an [OpenAPI document](../openapi.json) has both.

In a route, a name with a colon such as \`:id\` stands for one segment of the path, and \`*\` for the rest of the path.
\`?pretty\` indents the JSON of a response. Every route answers \`OPTIONS\` with its methods in the header \`Allow\`. Any
other method that the table does not list for the route gets status 405.

Without \`acl.enabled\`, the API needs no token: everyone who can reach it may read and write. With \`acl.enabled\`,
callers need [these permissions](http-permissions.md). [Two settings](configuration-blocks.md#http_config) restrict all callers, whatever
their token: \`http_config.allow_write_http_from\` accepts writes only from the listed networks, and
\`http_config.block_endpoints\` refuses all requests to the listed path prefixes.
`;

const GENERATED_CLIENTS = `## Clients for other languages

Consul's client libraries work with the agent. For Konsul's own routes, generate a client; Go and Python are tested:

\`\`\`sh
openapi-generator-cli generate -i docs/openapi.json -g go -o konsul-client
\`\`\`

Many flags count by their presence, as in Consul: \`?recurse=false\` deletes a whole tree. So the document gives every flag
the single value 1. Pass \`ON\` in Go and \`True\` in Python, or leave the flag out. Python refuses \`False\`; in Go \`false\`
does not compile, but a literal \`0\` does, and may turn the flag on.

Whole numbers are \`int64\`. So Go cannot read a key whose \`Flags\` are 2^63 or more, such as the keys of a semaphore.
`;

interface DescribedRoute {
  readonly route: Route;
  readonly parameters: ReadonlySet<string>;
}

/** Every route with its methods and parameters. */
export async function httpApiPage(): Promise<string> {
  const described = await describeRoutes();
  const rows = described.map(({ route, parameters }) => [
    code(route.path),
    Object.keys(route.methods).join(', '),
    route.summary,
    [...parameters]
      .filter((name) => isOwn(name, parameters))
      .sort()
      .map(code)
      .join(', '),
    waitsFor(parameters),
  ]);
  const lines = [
    INTRODUCTION,
    '## Routes',
    '',
    'A route with `index` in the column "waits for" supports blocking queries: a GET with `?index=` waits until the data\nhas changed or the waiting time is over. Such a route also accepts the [parameters of reads](http-parameters.md#parameters-of-reads).\nA route with `hash` in that column waits in the same way, but compares a hash of its response instead of an index.',
    '',
    ...table(['route', 'methods', 'what it does', 'parameters', 'waits for'], rows),
    GENERATED_CLIENTS,
    '## Errors',
    '',
    'An answer with an error status has its reason as text, and a code in the header `X-Konsul-Error`. Programs should\ndecide by the code. Later releases may add codes.',
    '',
    ...table(
      ['code', 'meaning'],
      errorCodes().map(([name, meaning]) => [code(name), meaning]),
    ),
  ];
  return page(lines);
}

/** The meanings of the query parameters. */
export function parametersPage(): string {
  return page([
    '# Query parameters of the HTTP API',
    '',
    'This page explains the parameters that [the routes](http-api.md) read. `npm run docs:reference` generates it.',
    '',
    ...['## Parameters of reads', '', ...meanings(readParameters)],
    ...['## Parameters of all requests that servers answer', '', ...meanings(clusterParameters)],
    ...['## Other parameters', '', ...meanings(ownParameters)],
  ]);
}

/** Every query parameter that at least one route reads. */
export async function foundParameters(): Promise<ReadonlySet<string>> {
  const described = await describeRoutes();
  return new Set(described.flatMap(({ parameters }) => [...parameters]));
}

async function describeRoutes(): Promise<readonly DescribedRoute[]> {
  const routes = [...allRoutes(probeContext())].sort((left, right) =>
    left.path < right.path ? -1 : 1,
  );
  return Promise.all(
    routes.map(async (route) => {
      const found = await Promise.all(
        Object.entries(route.methods).map(([method, handler]) =>
          parametersOf(handler, route.rights?.[method as HttpMethod]),
        ),
      );
      return { route, parameters: new Set(found.flatMap((names) => [...names])) };
    }),
  );
}

function isOwn(name: string, all: ReadonlySet<string>): boolean {
  if (Object.hasOwn(clusterParameters, name)) return false;
  return !(all.has('index') && Object.hasOwn(readParameters, name));
}

function waitsFor(parameters: ReadonlySet<string>): string {
  return ['index', 'hash']
    .filter((name) => parameters.has(name))
    .map(code)
    .join(', ');
}

function meanings(parameters: Readonly<Record<string, string>>): readonly string[] {
  return table(
    ['parameter', 'meaning'],
    Object.entries(parameters).map(([name, meaning]) => [code(name), meaning]),
  );
}

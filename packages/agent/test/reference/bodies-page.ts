import { readFileSync } from 'node:fs';
import { apiSchemas, BYTES, referredName, type Schema } from './api-schemas.js';
import { code, page, table } from './markdown.js';

/** The title of each file of `@konsul/client/api`, which gets a page of the same name. */
export const TOPICS: Readonly<Record<string, string>> = {
  kv: 'keys',
  session: 'sessions',
  txn: 'transactions',
  'agent-services': "an agent's services and checks",
  service: 'services and proxies',
  check: 'checks',
  catalog: 'the catalog',
  health: 'health',
  query: 'prepared queries',
  event: 'events',
  coordinate: 'network coordinates',
  acl: 'policies, roles and tokens',
  'auth-methods': 'auth methods and logins',
  machines: 'enrolled machines',
  'config-entries': 'config entries',
  intentions: 'intentions',
  connect: 'certificates of services',
  sidecars: 'states of sidecars',
  federation: 'the federation',
  'global-data': 'history and size of global data',
  rollouts: 'rollouts',
  mirrors: 'mirrors',
  areas: 'network areas',
  agent: 'the agent',
  operator: 'Raft, autopilot and gossip keys',
  status: 'status and snapshots',
  internal: 'explain and the web interface',
  explain: 'causes and verdicts',
  'ui-cluster': 'servers and datacenters in the web interface',
  shared: 'basic types',
};

const INTRODUCTION = `# Bodies of the HTTP API

These pages show the request and the response of each [route](http-api.md). \`npm run docs:reference\` generates them,
and the [OpenAPI document](../openapi.json), from the types of [\`@konsul/client\`](../../packages/client/README.md).

The name of a call is the first argument of the client's \`call\`. In it, \`:name\` stands for one segment of the path, and
\`*name\` for the rest. A field with \`?\` may be missing. Later releases may add fields.
`;

const sources = Object.keys(TOPICS).map((topic) => ({
  topic,
  text: readFileSync(new URL(`../../../client/src/api/${topic}.ts`, import.meta.url), 'utf8'),
}));

const knownTopics = new Map<string, string>();

/** The topic whose file declares a call or a type. */
export function topicOf(name: string): string {
  const known = knownTopics.get(name);
  if (known !== undefined) return known;
  const declarations = [
    `  '${name}':`,
    `interface ${name} `,
    `interface ${name}\n`,
    `type ${name} =`,
  ];
  const source = sources.find(({ text }) => declarations.some((one) => text.includes(one)));
  if (source === undefined) throw new Error(`the file that declares ${name} is not in TOPICS`);
  knownTopics.set(name, source.topic);
  return source.topic;
}

/** The list of the topics. */
export function bodiesPage(): string {
  const links = Object.entries(TOPICS).map(([topic, title]) => `- [${title}](http/${topic}.md)`);
  return page([INTRODUCTION, ...links]);
}

/** The calls of a topic with their bodies, and its types with their fields. */
export function topicPage(topic: string): string {
  const { calls, definitions } = apiSchemas();
  const rows = calls
    .filter(({ name }) => topicOf(name) === topic)
    .map(({ name, body, response, errorResponse, description = '' }) => [
      code(name),
      body === undefined ? '' : typeText(body),
      response === undefined ? '' : typeText(response),
      `${description}${errorResponse === undefined ? '' : ` The body is then ${typeText(errorResponse)}.`}`.trim(),
    ]);
  const types = Object.entries(definitions).filter(([name]) => topicOf(name) === topic);
  return page([
    `# HTTP bodies: ${TOPICS[topic]}`,
    '',
    'This page is generated. [The list of topics](../http-bodies.md) explains its notation.',
    '',
    ...(rows.length === 0 ? [] : table(['call', 'request', 'response', 'notes'], rows)),
    ...types.flatMap(([name, schema]) => typeSection(name, schema)),
  ]).replaceAll(`](${topic}.md#`, '](#');
}

function typeSection(name: string, schema: Schema): readonly string[] {
  const head = [
    `## ${name}`,
    '',
    ...(schema.description === undefined ? [] : [schema.description, '']),
  ];
  if (schema.properties === undefined) return [...head, `Type: ${typeText(schema)}.`, ''];
  const rows = Object.entries(schema.properties).map(([field, inner]) => [
    fieldName(field, schema),
    typeText(inner),
    inner.description ?? '',
  ]);
  return [...head, ...table(['field', 'type', 'meaning'], rows)];
}

function fieldName(field: string, { required = [] }: Schema): string {
  return code(required.includes(field) ? field : `${field}?`);
}

function typeText(schema: Schema): string {
  const { type = 'any', anyOf, items, properties, additionalProperties: values } = schema;
  const name = referredName(schema);
  if (name !== undefined) return `[${name}](${topicOf(name)}.md#${name.toLowerCase()})`;
  if (schema.format === BYTES.format) return 'bytes';
  const words = schema.enum ?? (schema.const === undefined ? undefined : [schema.const]);
  if (words !== undefined) return words.map((word) => code(JSON.stringify(word))).join(', ');
  if (anyOf !== undefined) return anyOf.map(typeText).join(' or ');
  if (items !== undefined) return `list of ${nestedText(items)}`;
  if (properties !== undefined) {
    const fields = Object.entries(properties).map(
      ([field, inner]) => `${fieldName(field, schema)}: ${typeText(inner)}`,
    );
    return `{ ${fields.join(', ')} }`;
  }
  if (typeof values === 'object') return `map of ${nestedText(values)}`;
  return [type].flat().join(' or ');
}

function nestedText(schema: Schema): string {
  const isChoice = schema.anyOf !== undefined || Array.isArray(schema.type);
  return isChoice ? `(${typeText(schema)})` : typeText(schema);
}

import { apiSchemas, BYTES, referredName, type Schema } from './api-schemas.js';
import { code, table } from './markdown.js';

const INTRODUCTION = `# Bodies of the HTTP API

This page shows the request and the response of each [route](agent-http-api.md). \`npm run docs:reference\` generates it,
and the [OpenAPI document](openapi.json), from the types of [\`@konsul/client\`](../packages/client/README.md).

The name of a call is the first argument of the client's \`call\`. In it, \`:name\` stands for one segment of the path, and
\`*name\` for the rest. A field with \`?\` may be missing. Later releases may add fields.
`;

/** Every call with its bodies, and every type with its fields. */
export function bodiesPage(): string {
  const { calls, definitions } = apiSchemas();
  const rows = calls.map(({ name, body, response, errorResponse, description = '' }) => [
    code(name),
    body === undefined ? '' : typeText(body),
    response === undefined ? '' : typeText(response),
    `${description}${errorResponse === undefined ? '' : ` The body is then ${typeText(errorResponse)}.`}`.trim(),
  ]);
  const lines = [
    INTRODUCTION,
    '## Calls',
    '',
    ...table(['call', 'request', 'response', 'notes'], rows),
    '## Types',
    '',
    ...Object.entries(definitions).flatMap(([name, schema]) => typeSection(name, schema)),
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}

function typeSection(name: string, schema: Schema): readonly string[] {
  const head = [
    `### ${name}`,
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
  if (name !== undefined) return `[${name}](#${name.toLowerCase()})`;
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

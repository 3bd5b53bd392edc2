import { patternProblem } from '@konsul/mesh/core/internal';
import { isSame } from '../../../store/structural-equality.js';
import { intentionPermission } from './fields/services.js';
import { valueProblem } from './fields/shape.js';
import { isForeignSource } from './foreign-source.js';
import type { JsonObject } from './table.js';

/**
 * Prepares an entry for validation: replaces each source that is unchanged from the stored entry
 * with a valid placeholder of the same name. An older release may have accepted fields that are
 * refused today, and they must not block a change to another source, such as a new denial.
 */
export function withoutKnownSources(content: JsonObject, present: JsonObject): JsonObject {
  const [sources, known] = [content, present].map(({ Sources: list }) => list);
  if (!Array.isArray(sources) || !Array.isArray(known)) return content;
  const byName = new Map(known.map((source: JsonObject) => [identityOf(source), source]));
  const checked = sources.map((source: JsonObject | null) => {
    if (source === null || !isSame(byName.get(identityOf(source)), source)) return source;
    return { ...originOf(source), Name: source['Name'], Action: 'deny' };
  });
  return { ...content, Sources: checked };
}

/**
 * Why the sources of a `service-intentions` entry are invalid; undefined: they are valid. They are
 * checked strictly, because they decide which services may connect.
 */
export function intentionsProblem({ Sources: sources }: JsonObject): string | undefined {
  if (sources === undefined || sources === null) return undefined;
  if (!Array.isArray(sources)) return 'Sources must be a list';
  const names = new Set<unknown>();
  for (const [place, given] of sources.entries()) {
    const source = (given ?? {}) as JsonObject;
    const where = `Sources[${place}]`;
    const problem = sourceProblem(source, where);
    if (problem !== undefined) return problem;
    const { Name: name } = source;
    if (names.has(identityOf(source)))
      return `${where} defines ${JSON.stringify(name)} more than once`;
    names.add(identityOf(source));
  }
  return undefined;
}

/** The fields that place a source outside this cluster; none for a local source. */
function originOf(source: JsonObject): JsonObject {
  if (!isForeignSource(source)) return {};
  const { Peer = '', SamenessGroup = '', Partition = '', Namespace = '' } = source;
  return { Peer, SamenessGroup, Partition, Namespace };
}

/** A peer's service is another source than the local one of the same name. */
function identityOf(source: JsonObject | null): string {
  return JSON.stringify([source?.['Name'], originOf(source ?? {})]);
}

function sourceProblem(source: JsonObject, where: string): string | undefined {
  const { Name: name, Action: action, Permissions: permissions } = source;
  if (typeof name !== 'string' || name === '') return `${where}.Name is required`;
  if (name !== '*' && name.includes('*')) {
    return `${where}.Name: wildcard character '*' cannot be used with partial values`;
  }
  if (!Array.isArray(permissions) || permissions.length === 0) return actionProblem(action, where);
  if (action !== undefined && action !== '') {
    return `${where}.Action must be omitted if Permissions are specified`;
  }
  return permissionsProblem(permissions, `${where}.`);
}

/**
 * Why an intention's rules for single HTTP requests are invalid; undefined: they are valid. `where`
 * is the prefix of their names in the message.
 */
export function permissionsProblem(
  permissions: readonly unknown[],
  where: string,
): string | undefined {
  for (const [place, given] of permissions.entries()) {
    const permission = (given ?? {}) as JsonObject;
    const name = `${where}Permissions[${place}]`;
    const problem =
      valueProblem(intentionPermission, permission, name) ??
      actionProblem(permission['Action'], name) ??
      pathsProblem(permission, name) ??
      patternsProblem(permission, name);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/**
 * Checks that the paths in a rule begin with a slash. The path of a request always does, so a rule
 * without the slash would never match.
 */
function pathsProblem({ HTTP: http }: JsonObject, where: string): string | undefined {
  for (const field of ['PathExact', 'PathPrefix']) {
    const path = ((http ?? {}) as JsonObject)[field] ?? '';
    if (path === '' || (typeof path === 'string' && path.startsWith('/'))) continue;
    return `${where}.HTTP.${field} must begin with '/', got ${JSON.stringify(path)}`;
  }
  return undefined;
}

function patternsProblem({ HTTP: http }: JsonObject, where: string): string | undefined {
  const { PathRegex: ofPath, Header: headers } = (http ?? {}) as JsonObject;
  const ofHeaders = (Array.isArray(headers) ? headers : []).map(
    (header: JsonObject | null, at) => [`Header[${at}].Regex`, header?.['Regex']] as const,
  );
  for (const [field, pattern] of [['PathRegex', ofPath] as const, ...ofHeaders]) {
    if (pattern === undefined || pattern === null) continue;
    // glossary-ignore: the primary stores refusals of global writes in replicated state.
    const problem = typeof pattern === 'string' ? patternProblem(pattern) : 'it is no text';
    if (problem !== undefined) return `${where}.HTTP.${field} cannot be compiled: ${problem}`;
  }
  return undefined;
}

function actionProblem(action: unknown, where: string): string | undefined {
  if (action === 'allow' || action === 'deny') return undefined;
  const got = typeof action === 'string' && action !== '' ? `, got ${JSON.stringify(action)}` : '';
  return `${where}.Action must be set to 'allow' or 'deny'${got}`;
}

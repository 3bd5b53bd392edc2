import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { canonical, FREE, fieldsOf, valueProblem, withoutBlocks } from './fields/shape.js';
import { intentionsProblem, withoutKnownSources } from './intentions-problem.js';
import { kindNamed } from './kinds.js';
import { REGION_KIND, REGIONS_CHANGE_ALONE } from './region-entry.js';
import { resolverProblem } from './resolver-problem.js';
import type { EntryDefinition, JsonObject } from './table.js';

const ofAll = fieldsOf('CreateIndex Hash Kind ModifyIndex Name');

/**
 * Reads an entry whose fields have Consul's names or the lowercase names of configuration files.
 *
 * @returns undefined if the entry has no kind.
 */
export function readEntry(given: JsonObject): EntryDefinition | undefined {
  const {
    Kind: kind,
    Name: name,
    CreateIndex: _createIndex,
    ModifyIndex: _modifyIndex,
    Hash: _hash,
    ...content
  } = canonical(ofAll, given) as JsonObject;
  if (typeof kind !== 'string') return undefined;
  const found = kindNamed(kind.toLowerCase());
  return {
    kind: kind.toLowerCase(),
    name: typeof name === 'string' ? name : (found?.onlyName ?? ''),
    content: canonicalContent(kind.toLowerCase(), content),
  };
}

/**
 * Converts a config entry that was parsed from HCL into the shape that it has in JSON. The HCL
 * parser returns every block as a list; a block that can occur only once becomes an object.
 */
export function entryOfHcl(given: JsonObject): JsonObject {
  const { Kind: kind } = canonical(ofAll, given) as JsonObject;
  const fields = kindNamed(String(kind).toLowerCase())?.fields ?? FREE;
  return withoutBlocks(fields, given) as JsonObject;
}

/** The content of an entry, with the field names of Consul's answers. */
export function canonicalContent(kind: string, content: JsonObject): JsonObject {
  const fields = kindNamed(kind)?.fields;
  return fields === undefined ? content : (canonical(fields, content) as JsonObject);
}

/** The error for a kind whose entries an ordinary write cannot change; undefined: it can. */
export function kindProblem(kind: string): CommandFailure | undefined {
  if (kind === REGION_KIND) return commandFailure('ENTRY_INVALID', REGIONS_CHANGE_ALONE);
  if (kindNamed(kind) !== undefined) return undefined;
  return commandFailure('ENTRY_INVALID', `invalid config entry kind: ${kind}`);
}

/** Why an ordinary write of an entry is refused; undefined: it is not. */
export function entryProblem(
  entry: EntryDefinition,
  present?: EntryDefinition,
): CommandFailure | undefined {
  return kindProblem(entry.kind) ?? shapeProblem(entry, present);
}

/**
 * Why an entry is invalid; undefined: it is valid. Unknown fields are refused, because a misspelled
 * one would have no effect.
 *
 * @param present the entry that is replaced.
 */
export function shapeProblem(
  { kind, name, content }: EntryDefinition,
  present?: EntryDefinition,
): CommandFailure | undefined {
  const found = kindNamed(kind);
  if (found === undefined) return kindProblem(kind);
  const { onlyName, fields } = found;
  if (name === '') return commandFailure('ENTRY_INVALID', 'Name is required');
  if (name.includes('\0')) return commandFailure('ENTRY_INVALID', 'Name cannot contain U+0000');
  if (onlyName !== undefined && name !== onlyName) {
    return commandFailure(
      'ENTRY_INVALID',
      `invalid name (${JSON.stringify(name)}), only "${onlyName}" is supported`,
    );
  }
  const checked =
    present === undefined
      ? content
      : withoutKnownSources(content, canonicalContent(kind, present.content));
  const problem =
    valueProblem(fields, checked) ??
    (kind === 'service-intentions' ? intentionsProblem(checked) : undefined) ??
    (kind === 'service-resolver' ? resolverProblem(name, checked) : undefined);
  return problem === undefined ? undefined : commandFailure('ENTRY_INVALID', problem);
}

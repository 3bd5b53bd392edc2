import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { RESERVED_ID_PREFIX } from './built-in.js';
import type { NamedLookup } from './lookup.js';

/** The common fields of policies and roles. */
interface Named {
  readonly id: string;
  readonly name: string;
}

/** The rule for the names of policies or of roles. */
export interface NameRule {
  readonly kind: 'Policy' | 'Role';
  readonly name: RegExp;
}

const UUID: RegExp = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/**
 * Returns the reason why an object cannot be created with its name and id, or undefined if it can.
 */
export function creationProblem(
  things: NamedLookup<Named>,
  rule: NameRule,
  { id, name }: Named,
): CommandFailure | undefined {
  const { kind } = rule;
  const problem = nameProblem(rule, name) ?? idProblem(id);
  if (problem !== undefined) return commandFailure('INVALID', `Invalid ${kind}: ${problem}`);
  if (things.byId(id) !== undefined) {
    return commandFailure('INVALID', `Invalid ${kind}: ID is already in use`);
  }
  if (things.byName(name) === undefined) return undefined;
  const text = `Invalid ${kind}: A ${kind} with Name ${JSON.stringify(name)} already exists`;
  return commandFailure('INVALID', text);
}

/** Returns the reason why an existing object cannot get a new name, or undefined if it can. */
export function renamingProblem(
  things: NamedLookup<Named>,
  rule: NameRule,
  { id, name }: Named,
): CommandFailure | undefined {
  const { kind } = rule;
  const problem = nameProblem(rule, name);
  if (problem !== undefined) return commandFailure('INVALID', `Invalid ${kind}: ${problem}`);
  const other = things.byName(name);
  if (other === undefined || tableKey(other.id) === tableKey(id)) return undefined;
  const what = `A ${kind.toLowerCase()} with name ${JSON.stringify(name)}`;
  return commandFailure('INVALID', `Invalid ${kind}: ${what} already exists`);
}

/** Returns the reason why a caller cannot choose this id, or undefined if the id is allowed. */
export function idProblem(id: string): string | undefined {
  if (id.startsWith(RESERVED_ID_PREFIX)) {
    return `UUIDs with the prefix "${RESERVED_ID_PREFIX}" are reserved`;
  }
  return UUID.test(id) ? undefined : 'not a valid UUID';
}

function nameProblem(rule: NameRule, name: string): string | undefined {
  if (name === '') return 'no Name is set';
  if (rule.name.test(name)) return undefined;
  return "invalid Name. Only alphanumeric characters, '-' and '_' are allowed";
}

/**
 * Why a command changed nothing. Every server comes to the same result, so a failure is a normal
 * answer, not a bug.
 *
 * - `MALFORMED`: the bytes are not a valid command.
 * - `INVALID`: a field is missing or out of bounds.
 * - `NODE_MISSING`, `SERVICE_MISSING`: the object's node or service is not in the catalogue.
 * - `NODE_CONFLICT`: another, living node has that name.
 * - `ENTRY_INVALID`: a config entry is invalid.
 * - `AREA_INVALID`: the description of an area is invalid.
 * - `AREA_CONFLICT`: an area with that peer or id exists already.
 * - `AREA_MISSING`: no area has that id.
 * - `CONFLICT`: the state does not allow the change.
 * - `MISSING`: the object that the command names does not exist.
 * - `UNSUPPORTED`: the datacenter's own log has no such command.
 */
export type CommandFailureCode =
  | 'MALFORMED'
  | 'INVALID'
  | 'NODE_MISSING'
  | 'SERVICE_MISSING'
  | 'NODE_CONFLICT'
  | 'ENTRY_INVALID'
  | 'AREA_INVALID'
  | 'AREA_CONFLICT'
  | 'AREA_MISSING'
  | 'CONFLICT'
  | 'MISSING'
  | 'UNSUPPORTED';

/** A command that was refused, so that it changed nothing. */
export interface CommandFailure {
  readonly type: 'failure';
  readonly code: CommandFailureCode;
  /** Clients of Consul's API recognise some of these texts, so they must stay word for word. */
  readonly message: string;
}

/** Makes a {@link CommandFailure}. */
export function commandFailure(code: CommandFailureCode, message: string): CommandFailure {
  return { type: 'failure', code, message };
}

/** The result of applying a command. It is the same on every server. */
export type CommandResult =
  /** The command succeeded. The state may or may not have changed. */
  | { readonly type: 'done' }
  /**
   * The command was applied and returned this value. False means that its condition was not met.
   */
  | { readonly type: 'value'; readonly value: unknown }
  /** The command comes from a later release and is marked as safe to skip, so it was skipped. */
  | { readonly type: 'ignored' }
  | CommandFailure;

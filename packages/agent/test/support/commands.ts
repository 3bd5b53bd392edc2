import type { bootstrapAcl, ensureBuiltIns } from '../../src/features/acl/bootstrap-commands.js';
import type { ImportCommand } from '../../src/features/acl/import-commands.js';
import type { PolicyCommand } from '../../src/features/acl/policy-commands.js';
import type { RoleCommand } from '../../src/features/acl/role-commands.js';
import type { TokenCommand } from '../../src/features/acl/token-commands.js';
import type { AreaCommand } from '../../src/features/areas/commands.js';
import type { loginToken } from '../../src/features/auth-methods/login-commands.js';
import type { MethodCommand } from '../../src/features/auth-methods/method-commands.js';
import type { RuleCommand } from '../../src/features/auth-methods/rule-commands.js';
import type { DeregisterCommand, RegisterCommand } from '../../src/features/catalog/commands.js';
import type { setEntry } from '../../src/features/config-entries/commands.js';
import type { CoordinateCommand } from '../../src/features/coordinates/commands.js';
import type { FederationInput } from '../../src/features/federation/commands.js';
import type { requestCommand } from '../../src/features/federation/requests/command.js';
import type { IntentionCommand } from '../../src/features/intentions/commands.js';
import type { KvCommand, ReapCommand } from '../../src/features/kv/commands.js';
import type { endLockDelaysCommand, LockCommand } from '../../src/features/kv/locks.js';
import type { QueryCommand } from '../../src/features/queries/endpoints.js';
import type { SessionCommand } from '../../src/features/sessions/commands.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { txnCommand } from '../../src/features/transactions/commands.js';
import type { Tagged } from '../../src/store/command.js';

/** Every command that a log entry can hold. */
export type Command =
  | KvCommand
  | RegisterCommand
  | DeregisterCommand
  | AreaCommand
  | CoordinateCommand
  | ReapCommand
  | SessionCommand
  | QueryCommand
  | Tagged<typeof txnCommand>
  | LockCommand
  | Tagged<typeof endLockDelaysCommand>
  | PolicyCommand
  | RoleCommand
  | TokenCommand
  | ImportCommand
  | Tagged<typeof ensureBuiltIns | typeof bootstrapAcl>
  | MethodCommand
  | RuleCommand
  | Tagged<typeof loginToken>
  | Tagged<typeof setEntry>
  | IntentionCommand
  | Tagged<typeof requestCommand>
  | ({ readonly type: 'federation' } & FederationInput);

/** The log entry of a command. */
export function encodeCommand(command: Command): Uint8Array {
  const bytes = stateSchema.commands.encode(command);
  if (bytes === undefined) throw new Error(`${command.type} is declared nowhere`);
  return bytes;
}

/** The command in a log entry. */
export function decodeCommand(
  bytes: Uint8Array,
): Command | Exclude<ReturnType<typeof stateSchema.commands.find>, { type: 'found' }> {
  const found = stateSchema.commands.find(bytes, stateSchema.logFormat);
  if (found.type !== 'found') return found;
  return { type: found.command.type, ...(found.input as object) } as Command;
}

import type {
  bootstrapAcl,
  ensureBuiltIns,
} from '../../src/features/access/acl/bootstrap-commands.js';
import type { ImportCommand } from '../../src/features/access/acl/import-commands.js';
import type { PolicyCommand } from '../../src/features/access/acl/policy-commands.js';
import type { AclRoleCommand } from '../../src/features/access/acl/role-commands.js';
import type { TokenCommand } from '../../src/features/access/acl/token-commands.js';
import type { loginToken } from '../../src/features/access/auth-methods/login-commands.js';
import type { MethodCommand } from '../../src/features/access/auth-methods/method-commands.js';
import type { RuleCommand } from '../../src/features/access/auth-methods/rule-commands.js';
import type { changeCommand } from '../../src/features/data/agentless/commands.js';
import type {
  DeregisterCommand,
  RegisterCommand,
} from '../../src/features/data/catalog/commands.js';
import type { CoordinateCommand } from '../../src/features/data/coordinates/commands.js';
import type { KvCommand, ReapCommand } from '../../src/features/data/kv/commands.js';
import type { LockCommand } from '../../src/features/data/kv/locks.js';
import type { QueryCommand } from '../../src/features/data/queries/endpoints.js';
import type { SessionCommand } from '../../src/features/data/sessions/commands.js';
import type { endLockDelaysCommand } from '../../src/features/data/sessions/lock-delays.js';
import type { txnCommand } from '../../src/features/data/transactions/commands.js';
import type { FederationInput } from '../../src/features/global/federation/commands.js';
import type { requestCommand } from '../../src/features/global/federation/requests/command.js';
import type { AreaCommand } from '../../src/features/links/areas/commands.js';
import type { setEntry } from '../../src/features/mesh/config-entries/commands.js';
import type { IntentionCommand } from '../../src/features/mesh/intentions/commands.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { Tagged } from '../../src/store/command.js';

/** Every command that a log entry can hold. */
export type Command =
  | KvCommand
  | RegisterCommand
  | DeregisterCommand
  | Tagged<typeof changeCommand>
  | AreaCommand
  | CoordinateCommand
  | ReapCommand
  | SessionCommand
  | QueryCommand
  | Tagged<typeof txnCommand>
  | LockCommand
  | Tagged<typeof endLockDelaysCommand>
  | PolicyCommand
  | AclRoleCommand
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

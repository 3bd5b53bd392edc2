import { defineMethod, type MethodHandler, methodError, type TypedMethod } from '@konsul/rpc';
import { isMalformed } from '@konsul/rpc/protobuf';
import { syncedVersionOf } from '../core/history.js';
import type { GlobalWrite, RoleRefusal, Version, WriteOperation } from '../core/index.js';
import { isReplicatorError } from '../errors.js';
import type { GroupReplicatorOptions } from '../group-replicator.js';
import type { PacingReplicator } from '../replicator.js';
import { commandCodec } from '../wire/command-codec.js';
import { targetOf } from './replicated-store.js';

/** The answer of the primary's leader to a write of another server. */
export type WriteAnswer =
  | { readonly type: 'written'; readonly version: Version }
  /** `latest` is the primary's version, which the caller's copy must reach before it tries again. */
  | { readonly type: 'conflict'; readonly latest: Version | undefined }
  | { readonly type: 'refused'; readonly reason: string; readonly refusal?: RoleRefusal };

const method = defineMethod({
  name: 'replicate-write',
  request: { encode: (bytes: Uint8Array) => bytes, decode: (bytes: Uint8Array) => bytes },
  // The write's id makes it happen once.
  isRepeatable: true,
});

/** The request is a command of `commandCodec` whose action is a write. */
export const WRITE_METHOD = method as TypedMethod<Uint8Array, WriteAnswer>;

/** Serves {@link WRITE_METHOD} on the server that leads its datacenter. */
export function serveWrites(
  options: GroupReplicatorOptions,
  onLeader: () => PacingReplicator,
): readonly [string, MethodHandler] {
  return method.handle(async (request, { origin = '' }): Promise<WriteAnswer> => {
    const replicator = onLeader();
    const command = commandCodec.decode(request);
    if (isMalformed(command) || command.action.type !== 'write')
      return { type: 'refused', reason: 'the request is no write' };
    const answer = await answerOf(options, replicator, origin, command.action);
    replicator.sendBatch(origin);
    if (answer.type !== 'refused') return answer;
    // A refusal says that nothing was written, but a former leader may have applied an earlier attempt.
    const { id = '' } = command.action;
    const earlier = await options.group.read(() => targetOf(options.store).versionOf?.(id));
    if (earlier === undefined) return answer;
    throw methodError('IN_DOUBT', `an earlier attempt was applied, and then ${answer.reason}`);
  });
}

async function answerOf(
  options: GroupReplicatorOptions,
  replicator: PacingReplicator,
  origin: string,
  { id, operations }: GlobalWrite,
): Promise<WriteAnswer> {
  const { datacenter, store } = options;
  if (store.state.record?.primary !== datacenter)
    return { type: 'refused', reason: `${datacenter} is not the primary`, refusal: 'not-primary' };
  const reason = await denialOf(options, origin, operations);
  if (reason !== undefined) return { type: 'refused', reason };
  try {
    await replicator.writeDelay();
    return { type: 'written', version: await replicator.write(operations, { id }) };
  } catch (error) {
    if (!isReplicatorError(error, 'REFUSED') || error.refusal === undefined) throw error;
    const { refusal } = error;
    return refusal === 'conflict'
      ? { type: 'conflict', latest: syncedVersionOf(store.state.line) }
      : { type: 'refused', reason: `${datacenter} refuses to write: ${refusal}`, refusal };
  }
}

/** Why a datacenter may not make this write; undefined if it may. */
async function denialOf(
  { datacenter, store, mayWrite }: GroupReplicatorOptions,
  origin: string,
  operations: readonly WriteOperation[],
): Promise<string | undefined> {
  if (!store.state.record?.members.includes(origin)) return `${origin} is not a member`;
  if (mayWrite === undefined && origin !== datacenter)
    return `${origin} may not write, since the primary ${datacenter} has no option mayWrite`;
  for (const operation of operations) {
    if (operation.type === 'delete-prefix') return 'mayWrite cannot judge delete-prefix';
    // Every member can read every key.
    if (operation.type === 'check' || mayWrite === undefined) continue;
    try {
      if ((await mayWrite(origin, operation.key)) === true) continue;
    } catch (error) {
      return `mayWrite of ${datacenter} threw: ${String(error)}`;
    }
    return `${origin} may not write ${JSON.stringify(operation.key)}`;
  }
  return undefined;
}

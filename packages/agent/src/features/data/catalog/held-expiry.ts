import { utf8Length } from '@konsul/runtime/core/internal';
import { isAgentlessNode } from './agentless-nodes.js';
import type { CheckDefinition, NodeDefinition } from './model.js';

/**
 * Begins the output of a TTL check that would have expired, had the leader not suspected the load
 * balancer. Outputs are stored anyway, so the note needs no log format, and every cache follows it.
 * Logs, backups and `@konsul/discovery` contain these words: never change them.
 */
const NOTE = '[expiry held: no heartbeat reaches the servers] ';

type NotedCheck = Pick<CheckDefinition, 'type' | 'output'>;

/**
 * Whether an instance may be dead although it passes. Only the leader's note counts: any other check
 * can have these words as its output.
 */
export function isExpiryHeld(instance: {
  readonly node: NodeDefinition;
  readonly checks: readonly NotedCheck[];
}): boolean {
  return (
    instance.checks.some(({ type, output }) => type === 'ttl' && hasHeldNote(output)) &&
    isAgentlessNode(instance.node)
  );
}

/** Whether an output begins with the note. It means nothing except on a TTL check without an agent. */
export function hasHeldNote(output: string): boolean {
  return output.startsWith(NOTE);
}

/** The note, followed by as much of the output as fits into `bytesMax`. The note itself is never cut. */
export function withHeldNote(output: string, bytesMax: number): string {
  let room = bytesMax - NOTE.length;
  let end = 0;
  for (const character of output) {
    room -= utf8Length(character);
    if (room < 0) break;
    end += character.length;
  }
  return NOTE + output.slice(0, end);
}

/** The inverse of {@link withHeldNote}, except for the part that was cut. */
export function withoutHeldNote(output: string): string {
  return hasHeldNote(output) ? escapeHeldNote(output.slice(NOTE.length)) : output;
}

/** A caller's output in a form that cannot be taken for the note. */
export function escapeHeldNote(output: string): string {
  return hasHeldNote(output) ? ` ${output}` : output;
}

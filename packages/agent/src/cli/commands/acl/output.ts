import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import type { CommandContext } from '../../command.js';
import { jsonText } from '../../json-output.js';

/** Flags of commands that show objects of access control. */
export const outputFlags: readonly FlagSpec[] = [
  ...valueFlags({ format: 'pretty, or json for tools. Default pretty.' }),
  ...booleanFlags({ meta: 'Show hashes and indexes, too.' }),
];

/**
 * Writes an object as lines for people. @param hasMeta - whether to show hashes and indexes, too.
 */
export type Render<Value> = (value: Value, hasMeta: boolean) => string;

/** Prints an object or a list, either as JSON or as `render` writes it. @returns the exit code 0 */
export function show<Value>(
  { flags, say }: CommandContext,
  value: Value,
  render: Render<Value>,
): number {
  const format = flags.text('format') ?? 'pretty';
  if (format === 'json') say(jsonText(value, 4));
  else say(render(value, flags.isOn('meta')));
  return 0;
}

/**
 * Refuses an unknown `-format` before the command does anything. @throws AgentError `INVALID_USAGE`
 */
export function checkFormat({ flags }: Pick<CommandContext, 'flags'>): void {
  const format = flags.text('format') ?? 'pretty';
  if (format === 'pretty' || format === 'json') return;
  throw new AgentError('INVALID_USAGE', `Unknown format: ${format}`);
}

/** The text of a required flag. @throws AgentError `INVALID_USAGE` */
export function required({ flags }: Pick<CommandContext, 'flags'>, name: string): string {
  const given = flags.text(name) ?? '';
  if (given !== '') return given;
  throw new AgentError('INVALID_USAGE', `Missing required '-${name}' flag`);
}

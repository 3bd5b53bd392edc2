import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import type { CommandContext } from './command.js';
import { oneLine } from './printable.js';

/** The flags of commands that show a plan before they change anything. */
export const confirmFlags: readonly FlagSpec[] = [
  ...booleanFlags({
    yes: 'Proceed without asking. Otherwise the command says what it would do and, in a terminal, asks for confirmation.',
  }),
  ...valueFlags({ format: 'pretty, or json for tools.' }),
];

const QUESTION = 'Do it? Type "yes": ';

/**
 * Prints the plan, and asks the user to confirm it unless `-yes` or `isForced` already does.
 * Without a terminal, or with `-format=json`, it cannot ask, so an unconfirmed plan is declined.
 * @returns whether to go on.
 */
export async function isConfirmed(
  { flags, host, say }: Pick<CommandContext, 'flags' | 'host' | 'say'>,
  plan: readonly string[],
  isForced: boolean = false,
): Promise<boolean> {
  const isYes = isForced || flags.isOn('yes');
  if (flags.text('format') === 'json') {
    if (!isYes) say(JSON.stringify({ IsDone: false, Plan: plan }, undefined, 2));
    return isYes;
  }
  say(plan.map(oneLine).join('\n'));
  if (isYes) return true;
  const answer = await host.ask?.(QUESTION);
  if (answer !== undefined && /^y(es)?$/i.test(answer.trim())) return true;
  say('Nothing was changed. Add -yes to do it.');
  return false;
}

/** Prints the plan of a dry run, with further fields for `-format=json`. @returns the exit code 0. */
export function printDryRun(
  { flags, say }: Pick<CommandContext, 'flags' | 'say'>,
  plan: readonly string[],
  more: object = {},
): number {
  const isJson = flags.text('format') === 'json';
  if (isJson) say(JSON.stringify({ IsDone: false, Plan: plan, ...more }, undefined, 2));
  else say([...plan.map(oneLine), 'Nothing was changed.'].join('\n'));
  return 0;
}

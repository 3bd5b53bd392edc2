import type { FlagSpec } from '@konsul/runtime/command-line';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags, writeFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { checkFormat, outputFlags, type Render, show } from './output.js';

/**
 * Describes a kind of ACL object, such as a policy or role, for the commands that all kinds share.
 */
export interface AccessObjects<Value, Listed = Value> {
  /** The name of the kind in messages. */
  readonly word: string;
  /** Flags that identify an object. */
  readonly flags: readonly FlagSpec[];
  readonly usage: string;
  /** The id or name of the object that the flags identify. @throws AgentError */
  find(context: CommandContext): Promise<string>;
  read(client: CommandClient, id: string): Promise<Value>;
  remove(client: CommandClient, id: string): Promise<boolean>;
  list(context: CommandContext): Promise<readonly Listed[]>;
  /** Whether the objects stay in their datacenter, so that no write of them can be durable. */
  readonly isLocal?: true;
  readonly render: Render<Value>;
  readonly renderAll: Render<readonly Listed[]>;
}

/** The fields of `Whole` as flags give them: undefined if a flag is missing. */
type Given<Whole> = { readonly [Name in keyof Whole]?: Whole[Name] | undefined };

/** Removes the fields that no flag has set. */
export function defined<Whole>(fields: Given<Whole>): Partial<Whole> {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Partial<Whole>;
}

/** A command that makes one call and shows the object in the answer. */
interface ShownCommand<Value> extends Omit<CliCommand, 'run'> {
  /** The text that is printed before the reason if the call fails. */
  readonly failure: string;
  readonly render: Render<Value>;
  /**
   * Prepares the call that the flags ask for. Its own errors do not get the prefix `failure`.
   * @throws AgentError
   */
  callOf(context: CommandContext): Promise<() => Promise<Value>>;
  /** Whether the call creates or changes the object. Default false. */
  readonly isWrite?: boolean;
}

/** Makes a command that shows one object. Adds the common output and server flags to it. */
export function shownCommand<Value>({
  failure,
  render,
  callOf,
  flags = [],
  isWrite = false,
  ...texts
}: ShownCommand<Value>): CliCommand {
  return {
    ...texts,
    flags: [...flags, ...outputFlags, ...(isWrite ? writeFlags : serverFlags)],
    async run(context) {
      refuseMore(context.positionals, 0);
      checkFormat(context);
      const call = await callOf(context);
      return show(context, await attempt(failure, call()), render);
    },
  };
}

/** Makes the command that reads one object. */
export function readCommand<Value, Listed>(
  objects: AccessObjects<Value, Listed>,
  help: string,
): CliCommand {
  const { usage, flags, word, render } = objects;
  return shownCommand({
    usage,
    help,
    flags,
    failure: `Error reading ${word}`,
    render,
    async callOf(context) {
      const id = await objects.find(context);
      return () => objects.read(context.client, id);
    },
  });
}

/** Makes the command that deletes one object. */
export function deleteCommand<Value, Listed>(
  objects: AccessObjects<Value, Listed>,
  help: string,
): CliCommand {
  const { word } = objects;
  return {
    usage: objects.usage,
    help,
    flags: [...objects.flags, ...(objects.isLocal ? serverFlags : writeFlags)],
    async run(context) {
      refuseMore(context.positionals, 0);
      const name = await objects.find(context);
      await attempt(`Error deleting ${word} "${name}"`, objects.remove(context.client, name));
      context.say(`${word[0]?.toUpperCase()}${word.slice(1)} "${name}" deleted successfully`);
      return 0;
    },
  };
}

/** Makes the command that lists all objects. @param filters - the flags that `objects.list` reads. */
export function listCommand<Value, Listed>(
  objects: AccessObjects<Value, Listed>,
  help: string,
  filters: readonly FlagSpec[] = [],
): CliCommand {
  return {
    usage: '[options]',
    help,
    flags: [...filters, ...outputFlags, ...serverFlags],
    async run(context) {
      refuseMore(context.positionals, 0);
      checkFormat(context);
      const words = `Failed to retrieve the ${objects.word} list`;
      return show(context, await attempt(words, objects.list(context)), objects.renderAll);
    },
  };
}

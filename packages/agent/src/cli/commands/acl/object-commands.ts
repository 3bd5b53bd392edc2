import type { FlagSpec } from '@konsul/runtime/command-line';
import { refuseMore, view } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import type { ApiCall } from '../../http-client.js';
import { checkFormat, outputFlags, type Render, show } from './output.js';

/**
 * Describes a kind of ACL object, such as a policy or role, for the commands that all kinds share.
 */
export interface AccessObjects {
  /** The name of the kind in messages. */
  readonly word: string;
  /** Flags that identify an object. */
  readonly flags: readonly FlagSpec[];
  readonly usage: string;
  /** The API path of an object, without its id or name. */
  readonly path: string;
  /** The API path of the list. */
  readonly listPath: string;
  /** The id or name of the object that the flags identify. @throws AgentError */
  find(context: CommandContext): Promise<string>;
  readonly render: Render;
  readonly renderAll: Render;
}

/** The fields of an ACL object, with the field names of the API. */
export type ApiFields = Readonly<Record<string, unknown>>;

/** Removes the fields that no flag has set. */
export function defined(fields: ApiFields): ApiFields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** A command that makes one call and shows the object in the answer. */
interface ShownCommand extends Omit<CliCommand, 'run'> {
  /** The text that is printed before the reason if the call fails. */
  readonly failure: string;
  readonly render: Render;
  /** The call that the flags ask for. @throws AgentError */
  callOf(context: CommandContext): Promise<ApiCall>;
}

/** Makes a command that shows one object. Adds the common output and server flags to it. */
export function shownCommand({
  failure,
  render,
  callOf,
  flags = [],
  ...texts
}: ShownCommand): CliCommand {
  return {
    ...texts,
    flags: [...flags, ...outputFlags, ...serverFlags],
    async run(context) {
      refuseMore(context.positionals, 0);
      checkFormat(context);
      const call = await callOf(context);
      return show(context, await view(failure, context.client, call), render);
    },
  };
}

/** Makes the command that reads one object. */
export function readCommand(objects: AccessObjects, help: string): CliCommand {
  const { usage, flags, word, render } = objects;
  return shownCommand({
    usage,
    help,
    flags,
    failure: `Error reading ${word}`,
    render,
    callOf: async (context) => ({ path: await pathOf(context, objects) }),
  });
}

/** Makes the command that deletes one object. */
export function deleteCommand(objects: AccessObjects, help: string): CliCommand {
  const { word } = objects;
  return {
    usage: objects.usage,
    help,
    flags: [...objects.flags, ...serverFlags],
    async run(context) {
      refuseMore(context.positionals, 0);
      const name = await objects.find(context);
      const path = `${objects.path}/${encodeURIComponent(name)}`;
      await view(`Error deleting ${word} "${name}"`, context.client, { method: 'DELETE', path });
      context.say(`${word[0]?.toUpperCase()}${word.slice(1)} "${name}" deleted successfully`);
      return 0;
    },
  };
}

/**
 * Makes the command that lists all objects. @param filters - flags that become query parameters.
 */
export function listCommand(
  objects: AccessObjects,
  help: string,
  filters: { readonly flags: readonly FlagSpec[]; readonly parameters: Parameters } = NO_FILTERS,
): CliCommand {
  return {
    usage: '[options]',
    help,
    flags: [...filters.flags, ...outputFlags, ...serverFlags],
    async run(context) {
      refuseMore(context.positionals, 0);
      checkFormat(context);
      const words = `Failed to retrieve the ${objects.word} list`;
      const given = Object.entries(filters.parameters);
      const query = Object.fromEntries(
        given.map(([name, flag]) => [name, context.flags.text(flag)]),
      );
      const all = await view(words, context.client, { path: objects.listPath, query });
      return show(context, all, objects.renderAll);
    },
  };
}

/** The query parameters of the API, each with the flag that sets it. */
type Parameters = Readonly<Record<string, string>>;

const NO_FILTERS: { readonly flags: readonly FlagSpec[]; readonly parameters: Parameters } = {
  flags: [],
  parameters: {},
};

/** The API path of the object that the flags identify. @throws AgentError */
export async function pathOf(context: CommandContext, objects: AccessObjects): Promise<string> {
  return `${objects.path}/${encodeURIComponent(await objects.find(context))}`;
}

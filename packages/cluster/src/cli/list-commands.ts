import {
  booleanFlags,
  type Command,
  formatTable,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { DEFAULT_PAGE_LENGTH, PAGE_LENGTH_MAX } from '../store/api/limits.js';
import type { Part } from '../store/clients/protocol.js';
import { CommandError, type Context, EXIT_FAILED, jsonText } from './context.js';
import { CONNECTION_FLAGS, CREDENTIALS_HELP } from './settings.js';
import { jsonOf, shortened, valueText } from './value-text.js';
import { argumentsOf, withStore } from './with-store.js';

export const mapsCommand: Command<Context> = {
  usage: '[options]',
  help: `Lists the maps and queues that hold data, with their counts and the bytes that count towards bytesMax. ${CREDENTIALS_HELP}`,
  flags: [...CONNECTION_FLAGS, ...booleanFlags({ json: 'Print JSON.' })],
  errorCode: EXIT_FAILED,
  async run(context) {
    argumentsOf(context);
    return withStore(context, async (client, limits) => {
      const parts = await client.parts(limits);
      const [maps, queues] = [ofKind(parts, 'map'), ofKind(parts, 'queue')];
      const tables = [tableOf(['Map', 'Keys'], maps), tableOf(['Queue', 'Jobs'], queues)].flat();
      const text = tables.join('\n\n') || 'The store holds no keys and no jobs.';
      context.say(context.flags.isOn('json') ? jsonText({ maps, queues }) : text);
      return 0;
    });
  },
};

export const listCommand: Command<Context> = {
  usage: '[options] MAP',
  help: `Lists the keys of a map in their order, each with the start of its value. ${CREDENTIALS_HELP}`,
  flags: [
    ...CONNECTION_FLAGS,
    ...booleanFlags({ json: 'Print JSON, with whole values.' }),
    ...valueFlags({
      prefix: 'List only the keys that begin with this string.',
      after: 'Begin after this key.',
      limit: `The most keys to list. Default: ${DEFAULT_PAGE_LENGTH}.`,
    }),
  ],
  errorCode: EXIT_FAILED,
  async run(context) {
    const { flags, say } = context;
    const [name] = argumentsOf(context, 'MAP');
    const page = { prefix: flags.text('prefix'), after: flags.text('after') || undefined };
    const limit = limitOf(flags.text('limit'));
    return withStore(context, async ({ store }, limits) => {
      const found = await store.map(name).list({ limit: limit + 1, ...page, ...limits });
      const entries = found.slice(0, limit);
      const hasMore = found.length > limit;
      if (flags.isOn('json'))
        say(
          jsonText({
            entries: entries.map(([key, value]) => ({ key, value: jsonOf(value) })),
            hasMore,
          }),
        );
      else if (entries.length === 0) say('No keys were found.');
      else {
        const rows = entries.map(([key, value]) => [key, shortened(valueText(value))]);
        const more = hasMore
          ? '\n\nMore keys follow. Give the last one as -after, or raise -limit.'
          : '';
        say(formatTable([['Key', 'Value'], ...rows]) + more);
      }
      return 0;
    });
  },
};

export function ofKind(parts: readonly Part[], wanted: Part['kind']): Omit<Part, 'kind'>[] {
  return parts
    .filter(({ kind }) => kind === wanted)
    .map(({ name, count, bytes }) => ({ name, count, bytes }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

function tableOf(titles: readonly string[], parts: readonly Omit<Part, 'kind'>[]): string[] {
  const rows = parts.map(({ name, count, bytes }) => [name, String(count), String(bytes)]);
  return rows.length === 0 ? [] : [formatTable([[...titles, 'Bytes'], ...rows])];
}

export function limitOf(text: string | undefined): number {
  if (text === undefined) return DEFAULT_PAGE_LENGTH;
  if (/^\s*[1-9]\d*\s*$/.test(text) && Number(text) < PAGE_LENGTH_MAX) return Number(text);
  throw new CommandError(
    `-limit must be a whole number of 1 to ${PAGE_LENGTH_MAX - 1}; it is "${text}"`,
  );
}

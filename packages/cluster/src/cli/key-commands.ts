import { booleanFlags, type Command, valueFlags } from '@konsul/runtime/command-line/internal';
import { escapeControls } from '@konsul/runtime/internal';
import { CommandError, type Context, EXIT_FAILED, jsonText } from './context.js';
import { CONNECTION_FLAGS, CREDENTIALS_HELP } from './settings.js';
import { hasRoundedNumber, jsonOf, looksLikeJson, valueOfJson, valueText } from './value-text.js';
import { argumentsOf, withStore } from './with-store.js';

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };
const ROUNDED =
  'Warning: VALUE has a number that JavaScript rounds. To keep its digits, write it as a string, ' +
  'or an integer as {"$": ["BigInt", "123"]}.';
const LAST_UNIT =
  'Warning: the last number of -ttl has no unit, so it counts seconds. For minutes, add m, as in 1h30m.';

export const getCommand: Command<Context> = {
  usage: '[options] MAP KEY',
  help: `Prints a key's value and a newline. A string's control characters are escaped only on a terminal. The exit code is 0 if the key exists, 1 if not, and 2 after an error. ${CREDENTIALS_HELP}`,
  flags: [
    ...CONNECTION_FLAGS,
    ...booleanFlags({ json: 'Print the value as JSON, which set -json reads.' }),
  ],
  errorCode: EXIT_FAILED,
  async run(context) {
    const [map, key] = argumentsOf(context, 'MAP', 'KEY');
    return withStore(context, async ({ store }, limits) => {
      const value = await store.map(map).get(key, limits);
      if (value === undefined) context.complain(absent(map));
      else if (context.flags.isOn('json')) context.say(jsonText(jsonOf(value)));
      else if (!context.isOutputTerminal && typeof value === 'string') context.stdout(`${value}\n`);
      else context.say(valueText(value, '\n\t'));
      return Number(value === undefined);
    });
  },
};

export const setCommand: Command<Context> = {
  usage: '[options] MAP KEY VALUE',
  help:
    'Writes a key. No schema of a program checks the value. Without -ttl the key has no expiry, even if it had one. ' +
    `The exit code is 0 if it was written, 1 if -if-absent has found the key, and 2 after an error. ${CREDENTIALS_HELP}`,
  flags: [
    ...CONNECTION_FLAGS,
    ...booleanFlags({
      json: 'Read VALUE as JSON instead of as a string, and print JSON.',
      'if-absent': 'Write only a new key.',
    }),
    ...valueFlags({ ttl: 'The time after which the key expires, such as 90s, 15m or 7d.' }),
  ],
  dataAt: 2,
  errorCode: EXIT_FAILED,
  async run(context) {
    const { flags, say } = context;
    const [map, key, text] = argumentsOf(context, 'MAP', 'KEY', 'VALUE');
    const value = flags.isOn('json') ? valueOfJson(text) : text;
    if (flags.isOn('json') && hasRoundedNumber(text)) context.complain(ROUNDED);
    const options = { ttlMs: ttlMsOf(context), ifAbsent: flags.isOn('if-absent') };
    return withStore(context, async ({ store }, limits) => {
      const isWritten = await store.map(map).set(key, value, { ...options, ...limits });
      if (flags.isOn('json')) say(jsonText({ isWritten }));
      else if (!isWritten) say('Nothing was written, since the key exists.');
      else if (!looksLikeJson(text)) say('Written.');
      else say('Written as a string. For a number or other JSON, give -json.');
      return Number(!isWritten);
    });
  },
};

export const deleteCommand: Command<Context> = {
  usage: '[options] MAP KEY',
  help: `Deletes a key. The exit code is 0 if the key existed, 1 if not, and 2 after an error. ${CREDENTIALS_HELP}`,
  flags: [...CONNECTION_FLAGS, ...booleanFlags({ json: 'Print JSON.' })],
  errorCode: EXIT_FAILED,
  async run(context) {
    const [map, key] = argumentsOf(context, 'MAP', 'KEY');
    return withStore(context, async ({ store }, limits) => {
      const isDeleted = await store.map(map).delete(key, limits);
      if (context.flags.isOn('json')) context.say(jsonText({ isDeleted }));
      else context.say(isDeleted ? 'Deleted.' : absent(map));
      return Number(!isDeleted);
    });
  },
};

/** A key may be the id of a session, so no message repeats it. */
function absent(map: string): string {
  return `The map ${escapeControls(JSON.stringify(map))} has no such key.`;
}

/** A bare number counts seconds, as for Redis. */
function ttlMsOf({ flags, complain }: Context): number | undefined {
  const text = flags.text('ttl');
  if (text === undefined) return undefined;
  const spelled = text.trim().toLowerCase().replace(/\d$/, '$&s');
  const parts = [...spelled.matchAll(/(\d+(?:\.\d+)?)\s*(ms|[smhd])\s*/gy)];
  const ttlMs = parts.reduce(
    (sum, [, amount, unit = '']) => sum + Number(amount) * (UNIT_MS[unit] ?? 0),
    0,
  );
  if (ttlMs > 0 && parts.map(([whole]) => whole).join('') === spelled) {
    if (parts.length > 1 && /\d\s*$/.test(text)) complain(LAST_UNIT);
    return ttlMs;
  }
  throw new CommandError(
    `-ttl must be a time above 0, such as 90s, 15m, 1h30m or 7d; it is "${text}"`,
  );
}

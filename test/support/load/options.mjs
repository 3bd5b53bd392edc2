import { parseArgs } from 'node:util';

/**
 * Reads the options of a bench, written as `--name value`. The type of a default determines the
 * type of the option: a number, a text, a list separated by commas, or a flag. `--help` prints the
 * options with their defaults and their text in `help`, and ends the process.
 */
export function readOptions(defaults, help = {}) {
  const all = { ...defaults, peer: '', help: false };
  const flag = /** @type {const} */ ({ type: 'boolean' });
  const text = /** @type {const} */ ({ type: 'string' });
  const options = Object.fromEntries(
    Object.entries(all).map(([name, fallback]) => [
      name,
      typeof fallback === 'boolean' ? flag : text,
    ]),
  );
  const { values } = parseArgs({ options });
  if (values['help']) {
    console.log(helpText(defaults, help));
    process.exit(0);
  }
  const read = Object.entries(defaults).map(([name, fallback]) => [
    name,
    values[name] === undefined ? fallback : convert(name, values[name], fallback),
  ]);
  return { ...Object.fromEntries(read), peer: values['peer'] ?? process.env['BENCH_PEER'] };
}

function helpText(defaults, help) {
  // `isInOwnNetwork` sets this flag; a user never does.
  const names = Object.keys({ ...defaults, ...help }).filter((name) => name !== 'in-own-network');
  const entries = names.map((name) => {
    const usage = `--${name} ${defaults[name] === false ? '' : (defaults[name] ?? '')}`.trimEnd();
    return [usage, ...[help[name] ?? []].flat()].join('\n    ');
  });
  return ['Options, with their defaults:', ...entries].join('\n');
}

function convert(name, text, fallback) {
  if (Array.isArray(fallback)) {
    return text.split(',').map((item) => convert(name, item, fallback[0]));
  }
  if (typeof fallback !== 'number') return text;
  const value = Number(text);
  if (!Number.isFinite(value) || text === '') throw new Error(`--${name} ${text} is not a number`);
  return value;
}

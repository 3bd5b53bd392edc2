import { inspect } from 'node:util';
import { isError } from './core/is-error.js';
import { escapeControls } from './escape-controls.js';
import { type LogFields, type Logger, silentLogger } from './logger.js';

/** Prints warnings and errors to the standard error, each after `name` and its level. */
export function createStandardErrorLogger(name: string): Logger {
  const printer = (level: string) => (message: string, fields?: LogFields) => {
    // biome-ignore lint/suspicious/noConsole: unlike the stream, the console survives a closed pipe.
    console.error('%s', `${name} ${level}: ${logText(message, fields)}`);
  };
  return { ...silentLogger, warn: printer('warn'), error: printer('error') };
}

/** The message and its fields. Only a stack keeps its lines, since other strings may come from a peer. */
export function logText(message: string, fields: LogFields = {}): string {
  const values = Object.entries(fields).map(([key, value]) => {
    const lines = isError(value) ? String(value.stack).split('\n') : [textOf(value)];
    return ` ${key}=${lines.map((line) => escapeControls(line)).join('\n  ')}`;
  });
  return escapeControls(message, '\n') + values.join('');
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(',');
  if (typeof value !== 'object' || value === null) return String(value);
  return inspect(value, { breakLength: Number.POSITIVE_INFINITY, compact: true });
}

import { escapeControls, type LogFields } from '@konsul/runtime/internal';
import type { LogLevel } from '../config/settings.js';

/** One log message with its fields. */
export interface LogEntry {
  readonly level: LogLevel;
  /** When it was logged, in milliseconds since 1970. */
  readonly atWallMs: number;
  /** The name of the part that logs, for example `agent.server.raft`; empty: it has none. */
  readonly name: string;
  readonly message: string;
  readonly fields: LogFields;
}

const LEVEL_WORDS: Readonly<Record<LogLevel, string>> = {
  trace: '[TRACE]',
  debug: '[DEBUG]',
  info: '[INFO] ',
  warn: '[WARN] ',
  error: '[ERROR]',
};

/**
 * Writes a log entry as text: `2026-11-20T19:47:03.123Z [INFO]  agent: message: key=value`, without
 * a line end.
 */
export function textLine(entry: LogEntry): string {
  const name = entry.name === '' ? '' : `${entry.name}: `;
  const pairs = Object.entries(entry.fields)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}=${fieldText(value)}`)
    .join(' ');
  const tail = pairs === '' ? '' : `: ${pairs}`;
  const time = new Date(entry.atWallMs).toISOString();
  const text = escapeControls(`${oneLine(entry.message)}${tail}`, '\t');
  return `${time} ${LEVEL_WORDS[entry.level]} ${name}${text}`;
}

/**
 * Converts a field's value for output: an error becomes its message, and a bigint becomes text.
 * Other values stay unchanged.
 */
export function fieldValue(value: unknown): unknown {
  if (value instanceof Error) return value.message;
  return typeof value === 'bigint' ? value.toString() : value;
}

function fieldText(value: unknown): string {
  const plain = isTexts(value) ? value.join(', ') : fieldValue(value);
  const text = typeof plain === 'string' ? plain : safeJson(plain);
  return text === '' || /[\s"=]/.test(text) ? JSON.stringify(text) : text;
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((one) => typeof one === 'string');
}

function safeJson(value: unknown): string {
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    // Return a text for values that cannot be shown, such as a cycle or an object whose `toJSON`
    // throws: logging must never fail.
    return '[unprintable]';
  }
}

/** Replaces line ends by spaces, so that text from a peer or user cannot forge a second line. */
function oneLine(text: string): string {
  return text.replace(/[\r\n]+/g, ' ');
}

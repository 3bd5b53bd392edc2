import { type Clock, escapeControls, type LogFields, type Logger } from '@konsul/runtime/internal';
import pino from 'pino';
import type { LogLevel } from '../config/settings.js';
import { isAtLeast, LogBuffer } from './log-buffer.js';
import { fieldValue, type LogEntry, textLine } from './log-line.js';

/** The format and destination of log lines. */
export interface AgentLoggerOptions {
  readonly clock: Clock;
  /** The least severe level that is written. */
  readonly level: LogLevel;
  /** Write lines as JSON instead of text. */
  readonly isJson: boolean;
  /** Writes whole lines, including the line end, to standard output, a file, or both. */
  readonly write: (line: string) => void;
  /** Keeps the last lines for `konsul monitor`. Default: a buffer of its own. */
  readonly buffer?: LogBuffer;
}

/** A logger with a name, which can create loggers for parts of the agent. */
export interface AgentLogger extends Logger {
  trace(message: string, fields?: LogFields): void;
  /**
   * Returns a logger for a part: `named('server')` of the logger `agent` has the name
   * `agent.server`.
   */
  named(name: string): AgentLogger;
  readonly buffer: LogBuffer;
  /**
   * Whether any output or listener wants lines of this level. Call it before building an expensive
   * line.
   */
  wants?(level: LogLevel): boolean;
  /** Changes the least severe level that is written, for all parts. */
  setLevel?(level: LogLevel): void;
}

interface Sink {
  readonly options: AgentLoggerOptions;
  level: LogLevel;
  readonly buffer: LogBuffer;
  readonly json: (entry: LogEntry) => string;
}

/** The agent's log: text in Consul's format, or JSON by pino. */
export function createAgentLogger(options: AgentLoggerOptions): AgentLogger {
  const buffer = options.buffer ?? new LogBuffer();
  return namedLogger({ options, level: options.level, buffer, json: jsonLines() }, 'agent');
}

function namedLogger(sink: Sink, name: string): AgentLogger {
  const at =
    (level: LogLevel) =>
    (message: string, fields: LogFields = {}): void =>
      log(sink, { level, name, message, fields });
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    named: (part) => namedLogger(sink, `${name}.${part}`),
    wants: (level) => isAtLeast(level, sink.level) || sink.buffer.hasListeners,
    setLevel: (level) => {
      sink.level = level;
    },
    buffer: sink.buffer,
  };
}

interface Said {
  readonly level: LogLevel;
  readonly name: string;
  readonly message: string;
  readonly fields: LogFields;
}

function log(sink: Sink, { level, name, message, fields }: Said): void {
  const isWritten = isAtLeast(level, sink.level);
  // Return early: most debug lines are read by nobody, and then only cost two comparisons.
  if (!isWritten && !sink.buffer.hasListeners) return;
  const atWallMs = sink.options.clock.wallMs();
  const entry = { level, atWallMs, name, message, fields };
  // Only convert the line to JSON if a reader wants it.
  const json = (): string => sink.json(entry);
  const line = { level, text: textLine(entry), json };
  if (!isWritten) {
    sink.buffer.announce(line);
    return;
  }
  sink.options.write(`${sink.options.isJson ? json() : line.text}\n`);
  sink.buffer.push(line);
}

/**
 * Returns a function that formats an entry as a JSON line. Its pino instance writes into a variable
 * instead of a stream, so that the same line can be sent to several readers.
 */
function jsonLines(): Sink['json'] {
  let written = '';
  let atWallMs = 0;
  const writer = pino(
    {
      level: 'trace',
      base: null,
      messageKey: '@message',
      timestamp: () => `,"@timestamp":"${new Date(atWallMs).toISOString()}"`,
      formatters: { level: (label) => ({ '@level': label }) },
    },
    {
      write: (line: string) => {
        written = line;
      },
    },
  );
  return (entry) => {
    const values = Object.entries(entry.fields).map(([key, value]) => [key, fieldValue(value)]);
    atWallMs = entry.atWallMs;
    writer[entry.level]({ '@module': entry.name, ...Object.fromEntries(values) }, entry.message);
    // JSON leaves the control characters above 126 as they are, and terminals act on some.
    return escapeControls(written.trimEnd());
  };
}

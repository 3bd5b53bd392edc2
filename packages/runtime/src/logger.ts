/** The values of a log line. They are printed after the message. */
export type LogFields = Readonly<Record<string, unknown>>;

/**
 * The log of the host. Messages are fixed texts; the values belong into `fields`. Without one, every
 * package prints its warnings and errors to the standard error.
 */
export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}

const ignore = (): void => undefined;

/** A logger that ignores everything. */
export const silentLogger: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/**
 * The methods of a pino logger that are used here. Any logger that takes the fields before the
 * message fits.
 */
export interface PinoLogger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

/**
 * Makes a `Logger` from a pino logger. Do not use a pino logger directly: the compiler accepts it,
 * but pino expects the arguments in the other order and would lose the fields of every line.
 */
export function fromPino(pino: PinoLogger): Logger {
  return {
    debug: (message, fields) => pino.debug(pinoFields(fields), message),
    info: (message, fields) => pino.info(pinoFields(fields), message),
    warn: (message, fields) => pino.warn(pinoFields(fields), message),
    error: (message, fields) => pino.error(pinoFields(fields), message),
  };
}

/**
 * Renames the field `error` to `err`. Pino prints the message and stack of an error only under that
 * key; under any other key it prints `{}`.
 */
function pinoFields(fields: LogFields = {}): LogFields {
  const { error, ...others } = fields;
  return error instanceof Error ? { ...others, err: error } : fields;
}

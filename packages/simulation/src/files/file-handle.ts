import { type Done, type FileCall, performLater, performNow, performPromised } from './perform.js';
import type { ProcessFiles } from './process-files.js';

/** The state of one `fs.readFile` with a callback. */
export interface ReadFileContext {
  readonly fd: number;
  readonly isUserFd: boolean;
  readonly encoding: BufferEncoding | null | undefined;
  readonly signal: AbortSignal | undefined;
  readonly userBuffer?: boolean;
  readonly callback: Done;
  read(): void;
  close(error?: unknown, value?: unknown): void;
}

function closing(files: ProcessFiles, fd: number): FileCall {
  return { syscall: 'close', kind: 'read', fd, run: () => files.close(fd) };
}

/** The native half of a `FileHandle`. */
export function fileHandle(files: ProcessFiles, fd: number): object {
  const refuse = (): never => files.refuse('a FileHandle as a native stream');
  return {
    fd,
    getAsyncId: () => 0,
    close: () => performPromised(files, closing(files, fd)),
    closeSync: () => performNow(files, closing(files, fd)),
    releaseFD: () => fd,
    get onread() {
      return refuse();
    },
    readStart: refuse,
  };
}

/** Node's own two methods keep the `read` and `close` of the binding that they saw first. */
export function adoptReadFile(files: ProcessFiles, context: ReadFileContext): void {
  const { fd, read, callback, encoding } = context;
  context.close = (error, value) => {
    const end = (closeError: unknown): void =>
      error || closeError ? callback(error || closeError) : callback(null, value);
    if (context.isUserFd) files.node.defer(() => end(null));
    else performLater(files, closing(files, fd), end);
  };
  const run = (): unknown => {
    const bytes = Buffer.from(files.file(fd).read(Number.POSITIVE_INFINITY));
    return encoding ? bytes.toString(encoding) : bytes;
  };
  context.read = () => {
    if (context.userBuffer) files.refuse('the option buffer of fs.readFile with a callback');
    // After an abort, Node's method only closes, with the right error.
    if (context.signal?.aborted) read.call(context);
    else performLater(files, { syscall: 'read', kind: 'read', fd, run }, context.close);
  };
}

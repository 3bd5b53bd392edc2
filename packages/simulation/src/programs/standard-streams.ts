import { Writable } from 'node:stream';
import type { NodeProcess } from '../node-apis/node-process.js';

export type Descriptor = 1 | 2;
export type WriteOutput = (descriptor: Descriptor, bytes: Uint8Array) => void;
type FileFunction = (...values: unknown[]) => unknown;

/** `process.stdout` or `process.stderr`, as if it led to a file: each write ends at once. */
export function createOutputStream(fd: Descriptor, output: WriteOutput): Writable {
  const stream = new Writable({
    write(bytes, _, done) {
      output(fd, bytes);
      done();
    },
  });
  return Object.assign(stream, { fd, _isStdio: true });
}

/** The functions of `node:fs` that differ for the descriptors 1 and 2. Loggers such as pino use them. */
export function outputFileFunctions(fs: object, node: NodeProcess, output: WriteOutput): object {
  const write = (fd: Descriptor, data: unknown, ...rest: unknown[]): number => {
    const bytes = bytesOf(data, rest);
    output(fd, bytes);
    return bytes.length;
  };
  const functions: Record<string, unknown> = {};
  const define = (name: string, simulated: (fd: Descriptor, ...values: never[]) => unknown) => {
    functions[name] = new Proxy(Reflect.get(fs, name) as FileFunction, {
      apply: (real, self, [fd, ...values]) =>
        fd === 1 || fd === 2
          ? simulated(fd, ...(values as never[]))
          : Reflect.apply(real, self, [fd, ...values]),
    });
  };
  const writeFile = (fd: Descriptor, data: unknown): void => void write(fd, data);
  const nothing = (): void => undefined;
  const calls = { write, writev: write, writeFile, appendFile: writeFile };
  for (const [name, call] of Object.entries({ ...calls, fsync: nothing, close: nothing })) {
    define(`${name}Sync`, call);
    define(name, (fd, ...values: unknown[]) => {
      const done = typeof values.at(-1) === 'function' ? (values.pop() as FileFunction) : undefined;
      const count = call(fd, values[0], ...values.slice(1));
      node.defer(() => done?.(null, count, values[0]));
    });
  }
  functions['createWriteStream'] = (path: unknown, options?: { fd?: unknown }) =>
    options?.fd === 1 || options?.fd === 2
      ? createOutputStream(options.fd, output)
      : (Reflect.get(fs, 'createWriteStream') as FileFunction)(path, options);
  return functions;
}

/** Reads the arguments of `fs.write` and `fs.writev` after the descriptor. */
function bytesOf(data: unknown, [first, second]: unknown[]): Uint8Array {
  if (Array.isArray(data)) return Buffer.concat(data);
  if (!ArrayBuffer.isView(data)) return Buffer.from(data as string, second as BufferEncoding);
  const range = typeof first === 'object' && first ? first : { offset: first, length: second };
  const { offset, length } = range as { offset?: number; length?: number };
  const rest = Buffer.from(data.buffer, data.byteOffset, data.byteLength).subarray(offset ?? 0);
  return rest.subarray(0, length ?? rest.length);
}

import { AgentError } from '../../../errors.js';
import {
  ArchiveError,
  type Image,
  type OpenArchive,
  openArchive,
  openConsulImage,
  openImage,
} from '../../../features/operations/snapshots/archive.js';
import { stateSchema } from '../../../features/state-machine.js';
import { SnapshotReader, type SnapshotReaderOptions } from '../../../store/snapshot-reader.js';
import type { State } from '../../../store/state.js';
import type { CliHost } from '../../command.js';

/** The file name that stands for standard input or output. */
export const STANDARD_STREAM = '-';

/**
 * Reads a snapshot of Konsul. Also returns the bytes of its file. @throws AgentError that names the
 * error in the file.
 */
export async function readImage(host: CliHost, path: string): Promise<ReadImage> {
  const bytes = await readBytes(host, path);
  return { bytes, image: await opened(path, openImage(bytes)) };
}

/** A snapshot of Konsul, as its file's bytes and opened. */
export interface ReadImage {
  readonly bytes: Uint8Array;
  readonly image: Image;
}

/** @throws AgentError unless the arguments are one file. */
export function onlyFile([path, ...more]: readonly string[]): string {
  if (path !== undefined && more.length === 0) return path;
  throw new AgentError('INVALID_USAGE', 'Missing FILE argument, or more than one');
}

/** The name of a snapshot's file in messages. */
export function sourceName(path: string): string {
  return path === STANDARD_STREAM ? 'standard input' : path;
}

/**
 * Reads the state of an image to its end mark, as a restore does.
 *
 * @throws AgentError if the state cannot be restored.
 */
export function restorableState(
  image: Image,
  path: string,
  options?: SnapshotReaderOptions,
): State {
  const reader = new SnapshotReader(stateSchema, options);
  reader.push(image.state);
  const read = reader.finish();
  if (!('message' in read)) return read;
  const advice = read.code === 'INCOMPLETE' ? '. It is cut off: save a new one' : '';
  throw new AgentError(
    'INVALID_USAGE',
    `${sourceName(path)} cannot be restored: ${read.message}${advice}`,
  );
}

/** Reads a snapshot of Consul. @throws AgentError that names the error in the file. */
export async function readConsulImage(host: CliHost, path: string): Promise<OpenArchive> {
  return await opened(path, openConsulImage(await readBytes(host, path)));
}

/** Reads a snapshot of either program. @throws AgentError that names the error in the file. */
export async function readArchive(host: CliHost, path: string): Promise<OpenArchive> {
  return await opened(path, openArchive(await readBytes(host, path)));
}

/** Reads a file. @throws AgentError that names the file and the reason. */
export async function readBytes(host: CliHost, path: string): Promise<Uint8Array> {
  const reading = path === STANDARD_STREAM ? host.readStdin() : host.readFile(path);
  return await reading.catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new AgentError('INVALID_USAGE', `${sourceName(path)} cannot be read: ${reason}`);
  });
}

/** Turns the errors of an archive into errors of the command. */
export async function opened<Opened>(path: string, opening: Promise<Opened>): Promise<Opened> {
  try {
    return await opening;
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    throw new AgentError('INVALID_USAGE', `${sourceName(path)}: ${error.message}`, {
      cause: error,
    });
  }
}

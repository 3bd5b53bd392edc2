import { existsSync, readdirSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';

type PackedFiles = Readonly<Record<string, { readonly length: number; readonly content: string }>>;

/** The names of releases, the oldest first. As strings, `release-0.10` sorts before `release-0.2`. */
export function releasesAmong(names: readonly string[]): string[] {
  const { compare } = new Intl.Collator('en', { numeric: true });
  return names.filter((name) => name.startsWith('release-')).sort(compare);
}

/** The names of all recorded releases. A new recording joins the tests by itself. */
export const RELEASES: readonly string[] = releasesAmong(
  readdirSync(new URL('../../packages/agent/test/fixtures', import.meta.url)),
);

function decompress(name: string, bytes: Buffer): Buffer {
  if (name.endsWith('.br')) return brotliDecompressSync(bytes);
  return name.endsWith('.gz') ? gunzipSync(bytes) : bytes;
}

/** The recordings that `test/e2e/releases/record-release.mjs` made of one release for one package. */
export class ReleaseRecordings {
  readonly #folder: URL;

  constructor(packageName: string, release: string) {
    this.#folder = new URL(
      `../../packages/${packageName}/test/fixtures/${release}/`,
      import.meta.url,
    );
  }

  /** The path of a file that is kept unchanged. */
  pathOf(name: string): string {
    return fileURLToPath(new URL(name, this.#folder));
  }

  async readJson<T>(name: string): Promise<T> {
    const bytes = await readFile(this.pathOf(name));
    return JSON.parse(String(decompress(name, bytes))) as T;
  }

  /** The files of a recorded directory. */
  async readFiles(name: string): Promise<[path: string, bytes: Uint8Array][]> {
    const files = await this.readJson<PackedFiles>(name);
    return Object.entries(files).map(([path, { length, content }]) => {
      const bytes = Buffer.alloc(length);
      bytes.write(content, 'base64');
      return [path, bytes];
    });
  }

  /** Writes the files of a recorded directory into another one. */
  async unpack(name: string, directory: string): Promise<void> {
    for (const [path, bytes] of await this.readFiles(name)) {
      await mkdir(dirname(join(directory, path)), { recursive: true });
      await writeFile(join(directory, path), bytes);
    }
  }
}

/** The releases whose recordings of a package have a file or folder. Earlier ones lack the feature. */
export function releasesWith(name: string, packageName = 'agent'): string[] {
  return RELEASES.filter((release) =>
    existsSync(new ReleaseRecordings(packageName, release).pathOf(name)),
  );
}

/** One side of a recorded connection on the server port. */
export interface RecordedSide {
  /** The payload of its first frame: the hello of the dialling side, or the answer to it. */
  readonly greeting: Uint8Array;
  /** The bytes after the first frame; the last frame may be incomplete. */
  readonly rest: Uint8Array;
}

/** Recorded connections between agents of a release on the server port, for one protocol. */
export async function recordedConnections(
  release: string,
  protocol: string,
): Promise<{ readonly dialled: RecordedSide; readonly answered: RecordedSide }[]> {
  const recordings = new ReleaseRecordings('rpc', release);
  const all =
    await recordings.readJson<
      { readonly protocol: string; readonly dialled: string; readonly answered: string }[]
    >('connections.json.gz');
  return all
    .filter((connection) => connection.protocol === protocol)
    .map(({ dialled, answered }) => ({
      // The dialling side first sends one byte that selects the family of protocols.
      dialled: sideOf(Buffer.from(dialled, 'base64').subarray(1)),
      answered: sideOf(Buffer.from(answered, 'base64')),
    }));
}

function sideOf(bytes: Buffer): RecordedSide {
  const end = 4 + bytes.readUInt32BE(0);
  return { greeting: bytes.subarray(4, end), rest: bytes.subarray(end) };
}

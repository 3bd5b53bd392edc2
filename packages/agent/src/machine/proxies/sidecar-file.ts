import { isNoSpace, type Logger } from '@konsul/runtime/internal';
import type { DataDirectory } from '../../config/data-directory.js';
import { FileWriter } from '../../config/file-writer.js';

const NAME = 'sidecars.json';

/** The facts about a sidecar that outlast a restart of its agent. */
export interface KeptSidecar {
  readonly id: string;
  /** The SHA-256 of the token with which it last had the rights of its service. */
  readonly tokenHash: string;
  readonly closed?: { readonly reason: string; readonly sinceWallMs: number };
}

/** Keeps the sidecars in the data directory, if the agent has one. Failures are only logged. */
export class SidecarFile {
  readonly #directory: Pick<DataDirectory, 'path' | 'disk' | 'writes'> | undefined;
  readonly #writer: FileWriter | undefined;
  readonly #logger: Logger;
  #text = '[]';
  #written: Promise<void> | undefined;

  constructor(
    directory: Pick<DataDirectory, 'path' | 'disk' | 'writes'> | undefined,
    logger: Logger,
  ) {
    this.#directory = directory;
    this.#writer = directory && new FileWriter(directory.disk);
    this.#logger = logger;
  }

  /** Resolves when the last write has ended, even by a failure. Undefined before the first. */
  get written(): Promise<void> | undefined {
    return this.#written;
  }

  async read(): Promise<readonly KeptSidecar[]> {
    if (this.#directory === undefined) return [];
    const { disk, path } = this.#directory;
    try {
      if (!(await disk.list(path)).includes(NAME)) return [];
      this.#text = new TextDecoder().decode(await disk.readFile(`${path}/${NAME}`));
      return (JSON.parse(this.#text) as readonly KeptSidecar[]).filter(isWhole);
    } catch (error) {
      this.#logger.warn('the old states of the sidecars cannot be read', { error });
      return [];
    }
  }

  write(sidecars: readonly KeptSidecar[]): void {
    const text = JSON.stringify(sidecars);
    if (text === this.#text || this.#directory === undefined) return;
    this.#text = text;
    const change = { path: `${this.#directory.path}/${NAME}`, bytes: Buffer.from(text), after: [] };
    this.#written = this.#writer?.replace(change).catch((error: unknown) => {
      this.#logger.warn('a restart will not know the states of the sidecars', { error });
      if (isNoSpace(error))
        this.#directory?.writes?.repeat(
          NAME,
          error,
          async () => await this.#writer?.retryWithSpace(),
        );
    });
  }

  async settled(): Promise<void> {
    await this.#writer?.retry();
    await this.#writer?.settled();
  }
}

function isWhole({ id, tokenHash, closed }: KeptSidecar): boolean {
  const isClosureWhole =
    closed === undefined ||
    (typeof closed.reason === 'string' && Number.isSafeInteger(closed.sinceWallMs));
  return typeof id === 'string' && typeof tokenHash === 'string' && isClosureWhole;
}

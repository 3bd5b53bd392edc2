import { type Disk, nodeDisk, writeFileAtomically } from '@konsul/runtime';
import {
  AUTHORITY_FILE,
  CERTIFICATE_DIRECTORY,
  CERTIFICATE_FILE,
} from '../config/security-file.js';

/**
 * Stores the certificate of an agent in its data directory: the certificate and its key in one
 * file, and the roots that the agent trusts.
 */
export class CertificateStore {
  readonly #disk: Disk;
  readonly #directory: string;

  constructor(dataDirectory: string, disk: Disk = nodeDisk) {
    this.#disk = disk;
    this.#directory = `${dataDirectory}/${CERTIFICATE_DIRECTORY}`;
  }

  async read(name: string = CERTIFICATE_FILE): Promise<string | undefined> {
    const bytes = await this.readBytes(name);
    return bytes && new TextDecoder().decode(bytes);
  }

  async readBytes(name: string): Promise<Uint8Array | undefined> {
    await this.#disk.makeDirectory(this.#directory);
    const names = await this.#disk.list(this.#directory);
    if (!names.includes(name)) return undefined;
    return await this.#disk.readFile(`${this.#directory}/${name}`);
  }

  async write(text: string, name: string = CERTIFICATE_FILE): Promise<void> {
    await this.writeBytes(new TextEncoder().encode(text), name);
  }

  /** Writes a file that only the agent's user may read. */
  async writeSecret(text: string, name: string): Promise<void> {
    const bytes = new TextEncoder().encode(text);
    await writeFileAtomically(this.#disk, this.#directory, name, bytes, { isSecret: true });
  }

  async writeBytes(bytes: Uint8Array, name: string): Promise<void> {
    const isSecret = name === CERTIFICATE_FILE;
    await writeFileAtomically(this.#disk, this.#directory, name, bytes, { isSecret });
  }

  /** Stores the roots that the agent should trust from this moment. */
  async trust(roots: readonly string[]): Promise<void> {
    const text = roots.map((root) => `${root.trim()}\n`).join('');
    if ((await this.read(AUTHORITY_FILE)) !== text) await this.write(text, AUTHORITY_FILE);
  }
}

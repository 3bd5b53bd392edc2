import { Buffer } from 'node:buffer';
import { isDeepStrictEqual } from 'node:util';
import {
  type KubernetesApi,
  KubernetesError,
  type KubernetesObject,
} from '../../../clouds/kubernetes-api.js';

type Files = Readonly<Record<string, string>>;

interface Secret extends KubernetesObject {
  readonly data?: Files;
}

/** The Secrets of one installation. Their names begin with its name. */
export class KubernetesSecrets {
  readonly #api: KubernetesApi;
  readonly #prefix: string;
  readonly #say: (text: string) => void;

  constructor(api: KubernetesApi, prefix: string, say: (text: string) => void) {
    this.#api = api;
    this.#prefix = prefix;
    this.#say = say;
  }

  fullName(name: string): string {
    return `${this.#prefix}-${name}`;
  }

  /** The files of a Secret; undefined if it does not exist. */
  async read(name: string): Promise<Files | undefined> {
    const secret = await this.#find(name);
    return secret && recoded(secret.data ?? {}, 'base64', 'utf8');
  }

  /** Creates a Secret. Rejects if it exists, so that two runs never use different keys. */
  async create(name: string, files: Files): Promise<void> {
    const labels = {
      'app.kubernetes.io/name': 'konsul',
      'app.kubernetes.io/instance': this.#prefix,
    };
    const metadata = { name: this.fullName(name), labels };
    await this.#api.call(await this.#path(), { metadata, data: recoded(files, 'utf8', 'base64') });
    this.#say(`==> Created the Secret ${metadata.name}`);
  }

  /** Creates a Secret, or sets these files in it. */
  async put(name: string, files: Files): Promise<void> {
    const secret = await this.#find(name);
    if (secret === undefined) return await this.create(name, files);
    const data = { ...secret.data, ...recoded(files, 'utf8', 'base64') };
    if (isDeepStrictEqual(data, secret.data)) return;
    await this.#api.call(
      `${await this.#path()}/${this.fullName(name)}`,
      { ...secret, data },
      'PUT',
    );
    this.#say(`==> Updated the Secret ${this.fullName(name)}`);
  }

  async #find(name: string): Promise<Secret | undefined> {
    try {
      return await this.#api.call<Secret>(`${await this.#path()}/${this.fullName(name)}`);
    } catch (error) {
      if (error instanceof KubernetesError && error.status === 404) return undefined;
      throw error;
    }
  }

  async #path(): Promise<string> {
    return `/api/v1/namespaces/${await this.#api.namespace()}/secrets`;
  }
}

function recoded(files: Files, from: BufferEncoding, to: BufferEncoding): Files {
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, Buffer.from(text, from).toString(to)]),
  );
}

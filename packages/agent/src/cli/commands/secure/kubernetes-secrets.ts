import { Buffer } from 'node:buffer';
import { isDeepStrictEqual } from 'node:util';
import {
  isForbidden,
  type KubernetesApi,
  type KubernetesObject,
} from '../../../clouds/kubernetes-api.js';

type Files = Readonly<Record<string, string>>;

const NAME_LABEL = 'app.kubernetes.io/name';
/** Argo CD takes an object with this label for its own, and prunes it if Git lacks it. */
const INSTANCE_LABEL = 'app.kubernetes.io/instance';
const KEEP_ANNOTATIONS = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
};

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
    const labels = { [NAME_LABEL]: 'konsul' };
    const metadata = { name: this.fullName(name), labels, annotations: KEEP_ANNOTATIONS };
    await this.#api.call(await this.#path(), { metadata, data: recoded(files, 'utf8', 'base64') });
    this.#say(`==> Created the Secret ${metadata.name}`);
  }

  /** Creates a Secret, or sets these files in it. */
  async put(name: string, files: Files): Promise<void> {
    const secret = await this.#find(name);
    if (secret === undefined) return await this.create(name, files);
    const data = { ...secret.data, ...recoded(files, 'utf8', 'base64') };
    if (isDeepStrictEqual(data, secret.data)) return;
    await this.#replace({ ...secret, data });
    this.#say(`==> Updated the Secret ${this.fullName(name)}`);
  }

  /**
   * Keeps Argo CD from pruning a Secret that an earlier release has created. A Secret that somebody
   * else has created stays as it is.
   */
  async protect(name: string): Promise<void> {
    try {
      const secret = await this.#find(name);
      const { [INSTANCE_LABEL]: instance, ...labels } = secret?.metadata.labels ?? {};
      if (secret === undefined || instance !== this.#prefix || labels[NAME_LABEL] !== 'konsul')
        return;
      const annotations = { ...KEEP_ANNOTATIONS, ...secret.metadata.annotations };
      await this.#replace({ ...secret, metadata: { ...secret.metadata, labels, annotations } });
      this.#say(`==> Protected the Secret ${this.fullName(name)} from pruning`);
    } catch (error) {
      if (!isForbidden(error)) throw error;
      this.#say(`Warning: Argo CD may prune the Secret ${this.fullName(name)}: ${error.detail}`);
    }
  }

  async #replace(secret: Secret): Promise<void> {
    await this.#api.call(`${await this.#path()}/${secret.metadata.name}`, secret, 'PUT');
  }

  async #find(name: string): Promise<Secret | undefined> {
    return await this.#api.find<Secret>(`${await this.#path()}/${this.fullName(name)}`);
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

import { caRoots } from '../features/mesh/authority/endpoints.js';
import type { SignedClientCertificate } from '../features/mesh/authority/messages.js';
import { clientCertificateCodec } from '../features/mesh/authority/messages.js';
import type { ReadAnswer, Requester } from '../request/requester.js';
import { isMalformed } from '../store/codec.js';
import type { CertificateStore } from './certificate-store.js';

const ROOTS_FILE = 'service-roots';

/**
 * The root certificates that services of this machine trust, stored with the agent's own
 * certificate. With them the agent can answer requests for the roots before it has found a server.
 */
export class PersistedRoots {
  readonly #store: CertificateStore;
  #persisted: Pick<SignedClientCertificate, 'roots' | 'index'> | undefined;

  constructor(store: CertificateStore) {
    this.#store = store;
  }

  async load(): Promise<void> {
    const bytes = await this.#store.readBytes(ROOTS_FILE);
    const persisted = bytes && clientCertificateCodec.decode(bytes);
    // Ignore a file that cannot be decoded: the roots come again with the next certificate.
    if (persisted !== undefined && !isMalformed(persisted)) this.#persisted = persisted;
  }

  async keep({ roots, index }: SignedClientCertificate): Promise<void> {
    this.#persisted = { roots, index };
    const bytes = clientCertificateCodec.encode({ certificatePem: '', roots, index });
    await this.#store.writeBytes(bytes, ROOTS_FILE);
  }

  /**
   * Wraps a requester so that it falls back to the stored roots if no server answers and the caller
   * accepts a stale answer.
   */
  behind(requester: Requester): Requester {
    return {
      read: async (endpoint, request, options = {}) => {
        const { consistency, minIndex = 0 } = options;
        const isPersisted =
          endpoint.name === caRoots.name && consistency === 'stale' && minIndex === 0;
        if (!isPersisted) return await requester.read(endpoint, request, options);
        try {
          return await requester.read(endpoint, request, options);
        } catch (error) {
          if (this.#persisted === undefined) throw error;
          return answerOf(this.#persisted) as ReadAnswer<never>;
        }
      },
      write: (endpoint, request, options) => requester.write(endpoint, request, options),
      serve: (endpoint, request, options) => requester.serve(endpoint, request, options),
    };
  }
}

function answerOf({
  roots,
  index,
}: Pick<SignedClientCertificate, 'roots' | 'index'>): ReadAnswer<SignedClientCertificate['roots']> {
  const age = { lastContactMs: 0, isLeaderKnown: false, consistency: 'stale' } as const;
  return { value: roots, index: Math.max(1, index), ...age };
}

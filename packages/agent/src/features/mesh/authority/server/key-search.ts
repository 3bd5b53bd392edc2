import { timeoutSignal } from '@konsul/runtime/internal';
import type { CertificateLife } from '../../../../certificates/certificate-life.js';
import { readCertificate } from '../../../../certificates/read-certificate.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { roleOf } from '../../../global/federation/table.js';
import { caRoots, rootsOf } from '../endpoints.js';
import type { Roots } from '../messages.js';
import type { Root } from '../table.js';
import type { AuthorityOptions } from './authority-options.js';

const ANSWER_MS_MAX = 5000;
/** Requests within this time after a search share its result. */
const FRESH_MS = 2000;

/** The result of a search for the key of a root. */
export type KeyPlace =
  | { readonly holder: string }
  | {
      readonly holder?: undefined;
      readonly lastHolder: string | undefined;
      readonly otherCount: number;
      readonly silent: readonly string[];
      readonly missingMs: number;
      /** The intermediates below the root, by datacenter. */
      readonly intermediates: ReadonlyMap<string, CertificateLife>;
      /** The roots below which the datacenters that have answered sign. */
      readonly signingRootIds: readonly string[];
    };

/** The results of the searches for the key of one root. */
interface Findings {
  readonly rootId: string;
  lastHolder?: string;
  missingSinceMs?: number | undefined;
  latest?: Promise<KeyPlace>;
  freshUntilMs: number;
}

/**
 * Finds the other datacenter that holds the key of a root. Nothing records that datacenter: each
 * shows with its roots which key it signs with, in every release, and so also shows a loss.
 */
export class KeySearch {
  readonly #options: AuthorityOptions;
  #findings: Findings | undefined;

  constructor(options: AuthorityOptions) {
    this.#options = options;
  }

  find(root: Root): Promise<KeyPlace> {
    const { clock } = this.#options;
    if (this.#findings?.rootId !== root.id) this.#findings = { rootId: root.id, freshUntilMs: 0 };
    const findings = this.#findings;
    if (findings.latest === undefined || clock.nowMs() >= findings.freshUntilMs) {
      findings.freshUntilMs = Number.POSITIVE_INFINITY;
      findings.latest = this.#search(root, findings).finally(() => {
        findings.freshUntilMs = clock.nowMs() + FRESH_MS;
      });
    }
    return findings.latest;
  }

  /** Like {@link find}, but takes no result of a search that has begun earlier. */
  async findAnew(root: Root): Promise<KeyPlace> {
    const findings = this.#findings;
    await findings?.latest;
    if (findings !== undefined) findings.freshUntilMs = 0;
    return await this.find(root);
  }

  /** An absence counts only for as long as this server has watched it without a break. */
  forget(): void {
    this.#findings = undefined;
  }

  async #search(root: Root, findings: Findings): Promise<KeyPlace> {
    const { state, config, clock } = this.#options;
    const { lastHolder } = findings;
    const { keyId } = readCertificate(root.certificatePem);
    const others = roleOf(state()).record?.members.filter((one) => one !== config.datacenter) ?? [];
    const answers = new Map([[config.datacenter, rootsOf(state(), ignoredWatches)]]);
    const askForKey = async (name: string): Promise<string> => {
      const roots = await this.#ask(name);
      answers.set(name, roots);
      if (roots.signingRootId === root.id && roots.signingKeyId === keyId) return name;
      throw new RangeError(`"${name}" signs with another key`);
    };
    const holder = await Promise.any(others.filter((one) => one === lastHolder).map(askForKey))
      .catch(() => Promise.any(others.filter((one) => one !== lastHolder).map(askForKey)))
      .catch(() => undefined);
    if (holder !== undefined) {
      Object.assign(findings, { lastHolder: holder, missingSinceMs: undefined });
      return { holder };
    }
    findings.missingSinceMs ??= clock.nowMs();
    return {
      lastHolder,
      otherCount: others.length,
      silent: others.filter((name) => !answers.has(name)),
      missingMs: clock.nowMs() - findings.missingSinceMs,
      intermediates: intermediatesBelow(root, answers),
      signingRootIds: [...answers.values()].map(({ signingRootId }) => signingRootId),
    };
  }

  async #ask(datacenter: string): Promise<Roots> {
    const { requester, clock } = this.#options;
    const signal = timeoutSignal(clock, ANSWER_MS_MAX);
    const options = { datacenter, signal, consistency: 'consistent' } as const;
    return (await requester().read(caRoots, {}, options)).value;
  }
}

/** A datacenter shows its intermediate as the last one of the root that has issued it. */
function intermediatesBelow(
  root: Root,
  answers: ReadonlyMap<string, Roots>,
): ReadonlyMap<string, CertificateLife> {
  const lives = new Map<string, CertificateLife>();
  for (const [name, { roots, signingRootId }] of answers) {
    const pem = roots.find(({ id }) => id === root.id)?.intermediatePems.at(-1);
    if (signingRootId === root.id && pem !== undefined) lives.set(name, readCertificate(pem));
  }
  return lives;
}

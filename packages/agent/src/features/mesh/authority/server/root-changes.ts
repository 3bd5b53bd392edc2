import type { KeyedCertificate } from '../../../../certificates/agent-certificates.js';
import { withLibrary } from '../../../../certificates/load-library.js';
import { readCertificate } from '../../../../certificates/read-certificate.js';
import { refusalFor } from '../../../../kit/access-rules.js';
import { type AclPermissions, denial } from '../../../../request/access-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { entryOf } from '../../../../store/command-set.js';
import { globalPermissions } from '../../../global/federation/global-rights.js';
import { accepted } from '../../../global/federation/server/write-everywhere.js';
import { isFederated } from '../../../global/federation/table.js';
import { activateRoot, forgetRoots, type NewRoot, replaceSigner } from '../commands.js';
import { forgettingWrite, rootWrite } from '../global-roots.js';
import type { AuthorityChange } from '../messages.js';
import { authoritySettings } from '../settings.js';
import type { AuthoritySettings, Root, SignerDefinition } from '../table.js';
import { activeRoot, signerOf, trustedRoots } from '../trusted-roots.js';
import { type AuthorityOptions, commit } from './authority-options.js';
import type { WantedRoot } from './make-root.js';
import { isKeyOf, isSupplied, usefulLinks } from './root-certificates.js';
import type { RootSigning } from './root-signing.js';

/** Stands for the signer in a global write, which must carry no key. */
const NO_SIGNER: SignerDefinition = {
  rootId: '',
  certificatePem: '',
  privateKeyPem: '',
  keyId: '',
};

type KeyKind = Pick<AuthoritySettings, 'keyType' | 'keyBits'>;

/** Changes the roots, on the leader of the primary. Its caller runs one change at a time. */
export class RootChanges {
  readonly #options: AuthorityOptions;
  readonly #rootSigning: RootSigning;

  constructor(options: AuthorityOptions, rootSigning: RootSigning) {
    this.#options = options;
    this.#rootSigning = rootSigning;
  }

  /**
   * Makes a new root if the request demands one, supplies a different one, or changes the kind of
   * key of a generated one. If it supplies the active root, this datacenter takes its key.
   */
  async follow(change: AuthorityChange, former: Root, may: AclPermissions): Promise<void> {
    const state = this.#options.state();
    const { settings, isForced, isRootWanted } = change;
    const { trustDomain } = former;
    // Settings belong to one datacenter, so they can differ from the root without being changed.
    const isOtherKind =
      !isSameKind(settings, former) &&
      !isSameKind(settings, authoritySettings(state)) &&
      !isSupplied(former);
    if (!isOtherKind && !namesRoot(change)) return;
    // All datacenters trust the root, so an election must not give a token power over it.
    const demand = { resource: 'operator', name: '', access: 'write' } as const;
    const refusal = refusalFor([demand], globalPermissions(may));
    if (refusal !== undefined) throw denial(refusal, may);
    const own = await this.#supplied(change, trustDomain);
    if (isRootWanted || own?.certificatePem !== former.certificatePem) {
      return await this.activate({ trustDomain, settings, own, isForced }, 'an operator has asked');
    }
    if (isKeyOf(former, signerOf(state))) return;
    const { keyId } = readCertificate(own.certificatePem);
    await commit(this.#options, entryOf(replaceSigner, { rootId: former.id, keyId, ...own }));
    this.#options.logger.info('this datacenter has got the key of the root', { root: former.id });
  }

  /** Makes a root the active one. This datacenter then holds its key. */
  async activate(wanted: WantedRoot, reason: string): Promise<void> {
    const { clock, logger, offload } = this.#options;
    const state = this.#options.state();
    const [former, signer, atMs] = [activeRoot(state), signerOf(state), clock.wallMs()];
    const { generateRoot, makeRoot } = await offload(loadMakers);
    const own = wanted.own ?? (await offload(() => generateRoot(wanted, atMs)));
    const crossSignedPem =
      former === undefined || isKeyOf(former, signer)
        ? undefined
        : await this.#rootSigning.crossSignElsewhere(former, own.certificatePem);
    const before = { signer, roots: trustedRoots(state), crossSignedPem };
    const made = await offload(() => makeRoot({ ...wanted, own }, before, atMs));
    await this.#write({ formerId: former?.id ?? '', atMs, ...made });
    if (former === undefined) return;
    if (activeRoot(this.#options.state())?.id !== made.root.id) {
      throw new RequestError(
        'INTERNAL',
        'the root was replaced by another one meanwhile; check "konsul connect ca get-config", and try again',
      );
    }
    logger.info('root certificate replaced', { former: former.id, root: made.root.id, reason });
  }

  /**
   * Takes expired and surplus links from the active root, and so from the chains of all
   * datacenters. A root that an early release has stored has two links for each move of the primary.
   */
  async shortenChain(): Promise<void> {
    const { state, clock, logger } = this.#options;
    const [root, signer, atMs] = [activeRoot(state()), signerOf(state()), clock.wallMs()];
    if (root === undefined || signer === undefined) return;
    const intermediatePems = usefulLinks(root, atMs);
    const count = root.intermediatePems.length - intermediatePems.length;
    if (count === 0) return;
    await this.#write({ formerId: root.id, root: { ...root, intermediatePems }, signer, atMs });
    logger.info('cross-signed certificates are taken out of the chain', { root: root.id, count });
  }

  /** Deletes the former roots whose certificates have expired, except those that still sign. */
  async forgetFormer(signingRootIds: readonly string[]): Promise<void> {
    const { state, clock, writeGlobally } = this.#options;
    // The certificates of a root have expired one leaf lifetime after it was replaced; the second
    // allows for clocks that differ.
    const endMs = clock.wallMs() - 2 * authoritySettings(state()).leafTtlMs;
    const ids = trustedRoots(state())
      .filter(({ isActive, replacedAtMs }) => !isActive && replacedAtMs < endMs)
      .map(({ id }) => id)
      .filter((id) => !signingRootIds.includes(id));
    if (ids.length === 0) return;
    if (isFederated(state())) accepted((await writeGlobally(forgettingWrite, { ids })).answer);
    else await commit(this.#options, entryOf(forgetRoots, { ids }));
  }

  async #write(input: NewRoot): Promise<void> {
    const { state, propose, writeGlobally } = this.#options;
    if (!isFederated(state())) {
      const result = await propose(entryOf(activateRoot, input));
      if (result.type !== 'failure') return;
      // The entry that bootstraps the federation may have come first.
      if (!isFederated(state())) throw new RequestError('INTERNAL', result.message);
    }
    accepted((await writeGlobally(rootWrite, { ...input, signer: NO_SIGNER })).answer);
    await commit(this.#options, entryOf(replaceSigner, input.signer));
  }

  async #supplied(
    { privateKeyPem, rootPem, settings }: AuthorityChange,
    trustDomain: string,
  ): Promise<KeyedCertificate | undefined> {
    if (privateKeyPem === '' && rootPem === '') return undefined;
    const { clock, offload } = this.#options;
    const life = { nowMs: clock.wallMs(), ttlMs: settings.rootTtlMs };
    const given = { privateKeyPem, rootPem, trustDomain };
    return await offload(async () => (await loadMakers()).rootOf(given, life));
  }
}

/** Whether a change demands or supplies a root. */
export function namesRoot({ isRootWanted, privateKeyPem, rootPem }: AuthorityChange): boolean {
  return isRootWanted || privateKeyPem !== '' || rootPem !== '';
}

function loadMakers(): Promise<typeof import('./make-root.js')> {
  return withLibrary(() => import('./make-root.js'));
}

function isSameKind(one: KeyKind, other: KeyKind): boolean {
  return one.keyType === other.keyType && one.keyBits === other.keyBits;
}

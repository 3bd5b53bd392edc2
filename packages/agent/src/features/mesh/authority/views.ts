import type * as api from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime/internal';
import type { Indexed } from '../../../store/indexed.js';
import type { Leaf } from './leaves/leaves.js';
import type { Roots } from './messages.js';
import { settingsProblem } from './settings.js';
import type { AuthoritySettings, Root } from './table.js';

/** The roots in the form that Consul's clients read. */
export function rootsView({ roots, signingKeyId }: Roots): api.CaRootList {
  const active = roots.find(({ isActive }) => isActive);
  return {
    ActiveRootID: active?.id ?? '',
    TrustDomain: active?.trustDomain ?? '',
    Roots: roots.map((root) => rootView(root, signingKeyId)),
  };
}

function rootView(root: Root, signingKeyId: string): api.CaRoot {
  const { intermediatePems } = root;
  return {
    ID: root.id,
    Name: 'Konsul CA Root Cert',
    SerialNumber: Number(BigInt(`0x${root.serial.replaceAll(':', '') || '0'}`) % 2n ** 53n),
    SigningKeyID: root.isActive ? signingKeyId : '',
    ExternalTrustDomain: root.trustDomain.replace(/\..*/, ''),
    NotBefore: secondsOf(root.notBeforeMs),
    NotAfter: secondsOf(root.notAfterMs),
    RootCert: root.certificatePem,
    IntermediateCerts: intermediatePems.length === 0 ? null : intermediatePems,
    Active: root.isActive,
    PrivateKeyType: root.keyType,
    PrivateKeyBits: root.keyBits,
    CreateIndex: root.createIndex,
    ModifyIndex: root.modifyIndex,
  };
}

/** All certificates of the roots, in the form of a CA file. */
export function rootsPem({ roots }: Roots): string {
  return roots.flatMap((root) => [root.certificatePem, ...root.intermediatePems]).join('');
}

/** The configuration, without keys. */
export function configurationView(settings: AuthoritySettings & Indexed): api.CaConfig {
  return {
    Provider: 'consul',
    Config: {
      LeafCertTTL: durationView(settings.leafTtlMs),
      IntermediateCertTTL: durationView(settings.intermediateTtlMs),
      RootCertTTL: durationView(settings.rootTtlMs),
      PrivateKeyType: settings.keyType,
      PrivateKeyBits: settings.keyBits,
      CSRMaxPerSecond: settings.signingsPerSecondMax,
      CSRMaxConcurrent: settings.signingsAtOnceMax,
      // Settings with short lifetimes are only valid with `SkipValidate`. Add it, so that the
      // response can be sent back as a request body.
      ...(settingsProblem(settings) === undefined
        ? {}
        : ({ SkipValidate: true } satisfies Partial<api.CaProviderConfig>)),
    },
    State: null,
    ForceWithoutCrossSigning: false,
    CreateIndex: settings.createIndex,
    ModifyIndex: settings.modifyIndex,
  };
}

/** Writes a duration without its zero parts: `72h`. */
function durationView(ms: number): string {
  return formatGoDuration(ms * 1e6)
    .replace(/^(.*[hm])0s$/, '$1')
    .replace(/^(\d+h)0m$/, '$1');
}

/** A certificate of a service. */
export function leafView(leaf: Leaf): api.LeafCert {
  return {
    SerialNumber: leaf.serial,
    CertPEM: leaf.certificatePem,
    PrivateKeyPEM: leaf.privateKeyPem,
    Service: leaf.service,
    ServiceURI: leaf.serviceUri,
    ValidAfter: secondsOf(leaf.notBeforeMs),
    ValidBefore: secondsOf(leaf.notAfterMs),
    CreateIndex: leaf.index,
    ModifyIndex: leaf.index,
  };
}

function secondsOf(ms: number): string {
  return new Date(ms).toISOString().replace('.000Z', 'Z');
}

import type * as api from '@konsul/client/api';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  alias,
  durationMs,
  flag,
  ignored,
  type JsonReader,
  openRecord,
  optional,
  type ReadersOf,
  record,
  text,
  whole,
} from '../../../kit/http/json-decode.js';
import type { AuthorityChange } from './messages.js';
import { defaultAuthority } from './settings.js';

const config = record({
  LeafCertTTL: optional(durationMs),
  IntermediateCertTTL: optional(durationMs),
  RootCertTTL: optional(durationMs),
  PrivateKeyType: optional(text),
  PrivateKeyBits: optional(whole),
  PrivateKey: text,
  RootCert: text,
  CSRMaxPerSecond: optional(whole),
  CSRMaxConcurrent: optional(whole),
  SkipValidate: flag,
  // A field of earlier Consul releases, which is accepted and ignored.
  RotationPeriod: ignored,
} satisfies ReadersOf<api.CaProviderConfig>);

const readOnlyState: JsonReader<undefined> = {
  zero: undefined,
  read(value) {
    const isEmpty = typeof value === 'object' && Object.keys(value ?? {}).length === 0;
    if (!isEmpty) throw new HttpError(400, 'CA Provider State is read-only');
    return undefined;
  },
};

const ownBody: JsonReader<ConfigurationBody> = record({
  Provider: text,
  Config: config,
  State: readOnlyState,
  ForceWithoutCrossSigning: alias(flag, 'force_without_cross_signing'),
  CreateIndex: ignored,
  ModifyIndex: ignored,
} satisfies ReadersOf<api.CaConfigDefinition>);

/**
 * The body that changes the configuration. The output of `konsul connect ca get-config` is a valid
 * body. A provider other than `consul` is refused first, since its `Config` has other fields.
 */
export const configurationBody: JsonReader<ConfigurationBody> = {
  zero: ownBody.zero,
  read(value, field) {
    const { Provider: provider } = openRecord({ Provider: text }).read(value, field);
    if (provider === '' || provider === 'consul') return ownBody.read(value, field);
    throw new HttpError(400, `the CA provider must be "consul", got ${JSON.stringify(provider)}`);
  },
};

/** The result of {@link configurationBody}. */
export interface ConfigurationBody {
  readonly Provider: string;
  readonly Config: {
    readonly LeafCertTTL: number | undefined;
    readonly IntermediateCertTTL: number | undefined;
    readonly RootCertTTL: number | undefined;
    readonly PrivateKeyType: string | undefined;
    readonly PrivateKeyBits: number | undefined;
    readonly PrivateKey: string;
    readonly RootCert: string;
    readonly CSRMaxPerSecond: number | undefined;
    readonly CSRMaxConcurrent: number | undefined;
    readonly SkipValidate: boolean;
  };
  readonly ForceWithoutCrossSigning: boolean;
}

/** Converts a body into a change. Missing fields get their defaults. */
export function changeOf(body: ConfigurationBody, isRootWanted: boolean): AuthorityChange {
  const { Config: given } = body;
  const { leafTtlMs, intermediateTtlMs, rootTtlMs, keyType } = defaultAuthority;
  const { signingsPerSecondMax, signingsAtOnceMax } = defaultAuthority;
  const type = given.PrivateKeyType || keyType;
  return {
    settings: {
      leafTtlMs: given.LeafCertTTL ?? leafTtlMs,
      intermediateTtlMs: given.IntermediateCertTTL ?? intermediateTtlMs,
      rootTtlMs: given.RootCertTTL ?? rootTtlMs,
      keyType: type,
      keyBits: given.PrivateKeyBits || (type === 'rsa' ? 2048 : 256),
      signingsPerSecondMax: Math.max(0, given.CSRMaxPerSecond ?? signingsPerSecondMax),
      signingsAtOnceMax: Math.max(0, given.CSRMaxConcurrent ?? signingsAtOnceMax),
    },
    privateKeyPem: given.PrivateKey,
    rootPem: given.RootCert,
    isRootWanted,
    isForced: body.ForceWithoutCrossSigning,
    isTest: given.SkipValidate,
  };
}

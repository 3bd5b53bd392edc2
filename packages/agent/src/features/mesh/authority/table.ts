import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, type Fields, flag, messageCodec, text, texts } from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';

/** The public data of a root certificate. Its key is in {@link signerTable}, if this datacenter holds it. */
export interface RootDefinition {
  /** The SHA-1 fingerprint of the certificate, as pairs of hexadecimal digits. */
  readonly id: string;
  /**
   * The host in the URIs of all certificates of this authority. It is the same in all datacenters
   * of a federation.
   */
  readonly trustDomain: string;
  readonly serial: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly certificatePem: string;
  /** Cross-signed certificates that let programs which trust only a former root accept this one. */
  readonly intermediatePems: readonly string[];
  readonly keyType: string;
  readonly keyBits: number;
}

/** A root certificate. */
export interface Root extends RootContent, Indexed {}

/** The data of a root that all datacenters share. */
export interface RootContent extends RootDefinition {
  /**
   * Whether new certificates come from this root. All other roots are only trusted until their
   * certificates have expired.
   */
  readonly isActive: boolean;
  /** When another root replaced this one; 0: never. */
  readonly replacedAtMs: number;
}

/**
 * The certificate and key that this datacenter signs with. The private key is part of the
 * replicated state, but no endpoint of the certificate authority returns it.
 */
export interface SignerDefinition {
  /** The id of the root that issued the certificate. */
  readonly rootId: string;
  /** The root's own certificate, or that of an intermediate of this datacenter. */
  readonly certificatePem: string;
  readonly privateKeyPem: string;
  /** The identifier of the public key. */
  readonly keyId: string;
}

/** The settings for issuing certificates. */
export interface AuthoritySettings {
  readonly leafTtlMs: number;
  readonly intermediateTtlMs: number;
  readonly rootTtlMs: number;
  readonly keyType: string;
  readonly keyBits: number;
  /** The most certificates that one server signs in a second; 0: no limit. */
  readonly signingsPerSecondMax: number;
  /**
   * The most certificates that one server signs at the same time; 0: no limit. Counts only while
   * `signingsPerSecondMax` is 0.
   */
  readonly signingsAtOnceMax: number;
}

const rootFields: Fields<RootDefinition> = {
  id: text(1),
  trustDomain: text(2),
  serial: text(3),
  notBeforeMs: count(4),
  notAfterMs: count(5),
  certificatePem: text(6),
  intermediatePems: texts(7),
  keyType: text(8),
  keyBits: count(9),
};

const signerFields: Fields<SignerDefinition> = {
  rootId: text(1),
  certificatePem: text(2),
  privateKeyPem: text(3),
  keyId: text(4),
};

const settingsFields: Fields<AuthoritySettings> = {
  leafTtlMs: count(1),
  intermediateTtlMs: count(2),
  rootTtlMs: count(3),
  keyType: text(4),
  keyBits: count(5),
  signingsPerSecondMax: count(6),
  signingsAtOnceMax: count(7),
};

const contentFields: Fields<RootContent> = {
  ...rootFields,
  isActive: flag(10),
  replacedAtMs: count(11),
};

/** Codec of {@link RootContent}. */
export const rootContentCodec: Codec<RootContent> = messageCodec(contentFields);
/** Codec of {@link RootDefinition}. */
export const rootDefinitionCodec: Codec<RootDefinition> = messageCodec(rootFields);
/** Codec of {@link SignerDefinition}. */
export const signerDefinitionCodec: Codec<SignerDefinition> = messageCodec(signerFields);
/** Codec of {@link AuthoritySettings}. */
export const settingsCodec: Codec<AuthoritySettings> = messageCodec(settingsFields);

/** The key prefix of all roots. No other global data uses it. */
export const ROOT_PREFIX: ByteString = 'authority-root/';

/** The key of a root. */
export function rootKey(id: string): ByteString {
  return `${ROOT_PREFIX}${tableKey(id)}`;
}

/** Root certificates, by id. */
export const rootTable: Table<Root> = defineTable({
  name: 'authorityRoots',
  number: 50,
  record: messageCodec<Root>({
    ...contentFields,
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: ({ id }) => rootKey(id),
  keys: {},
});

/** The certificate and key that the datacenter signs with, under the empty key. */
export const signerTable: Table<SignerDefinition> = defineTable({
  name: 'authoritySigner',
  number: 51,
  record: signerDefinitionCodec,
  key: () => '',
  keys: {},
});

/** The settings that an operator has changed, under the empty key. */
export const settingsTable: Table<AuthoritySettings & Indexed> = defineTable({
  name: 'authoritySettings',
  number: 52,
  record: messageCodec<AuthoritySettings & Indexed>({
    ...settingsFields,
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: () => '',
  keys: {},
});

import type { OverviewQuery } from './shared.js';

/**
 * The state of a mirror's copy. It keeps its keys in all of them.
 *
 * - `current`: the source has confirmed the copy in the last 150 s.
 * - `copying`: the first answer, or a long one, is under way.
 * - `unreachable`: the source has not answered for 150 s.
 * - `denied`: the source refuses the mirror's token, or does not get it.
 * - `too-large`: the keys exceed the quota, or the recently deleted ones eight times the quota.
 * - `replaced`: the source was rebuilt or restored, and lacks keys of the copy, or has older values.
 * - `differs`: the source would delete or change keys of an adopted folder; an operator must accept it.
 * - `loop`: the source has this copy among the keys that it would send.
 * - `unsupported`: the source, or a datacenter on the route, runs a release without mirrors.
 * - `blocked`: the copy has not begun, since its folder is in use. It has no status key.
 */
export type CopyState =
  | 'current'
  | 'copying'
  | 'unreachable'
  | 'denied'
  | 'too-large'
  | 'replaced'
  | 'differs'
  | 'loop'
  | 'unsupported'
  | 'blocked';

/** The JSON in the key that is named like the folder of a copy, such as `sites/shop-1/`. */
export interface CopyStatus {
  /** The id of the copy. */
  readonly ID: string;
  readonly From: string;
  readonly Prefix: string;
  readonly State: CopyState;
  /** Set while a large change is only partly applied, so that transactions may be torn. */
  readonly Partial?: boolean;
  /** The source had these keys at this time or later. Absent while the copy is current, and before its first answer. */
  readonly ConfirmedAt?: string;
  /** The value of the source's key that is named like `Prefix`, up to 2 KiB. It is a status if that is a copy, too. */
  readonly Source?: CopyStatus | string;
}

/** The fields of a mirror that can change. An absent one stays as it is. */
export interface MirrorChange {
  /** The secret of a token that may read the whole prefix at the sources, up to 1,024 bytes. No answer shows it. */
  readonly Token?: string;
  /** The quota of each copy, in which a key counts 256 bytes more than its name and value. Default 1 MiB. */
  readonly MaxBytes?: number;
}

/** An order to keep read-only copies of other datacenters' keys. */
export interface MirrorDefinition extends MirrorChange {
  /** A datacenter, or a pattern such as `shop-*`, which also matches datacenters that come later. */
  readonly From: string;
  /** The folder at the sources, such as `out/`. */
  readonly Prefix: string;
  /** The folder here, which must be empty without `Adopt`. `{datacenter}` stands for the source, and a pattern needs it. */
  readonly To: string;
  /** Lets copies begin in folders that have keys, and keep them. */
  readonly Adopt?: boolean;
}

/** The keys that a mirror holds of one source. */
export interface MirrorCopy {
  /** The source. */
  readonly Datacenter: string;
  /** The folder of the keys. */
  readonly To: string;
  /** The copy keeps its keys in every state. */
  readonly State: CopyState;
  /** Why the last call has not confirmed the copy, for people; otherwise empty. */
  readonly Reason: string;
  /** Whether a large change is only partly applied. */
  readonly Partial: boolean;
  /** Present if this datacenter was restored from a backup, and the source has not confirmed the copy since. */
  readonly FromBackup?: boolean;
  /** The number of keys. */
  readonly Keys: number;
  /** The source had these keys at this time or later. Absent before its first answer, like `AgeMs`. */
  readonly ConfirmedAt?: string;
  /** The time since `ConfirmedAt`. It is up to 45 s while nothing changes. */
  readonly AgeMs?: number;
}

/** A mirror with its copies. */
export interface Mirror extends Required<Omit<MirrorDefinition, 'Token'>> {
  /** The id that the agent has chosen. */
  readonly ID: string;
  /** False if the sources are read as the anonymous token. */
  readonly HasToken: boolean;
  /** One for each source. */
  readonly Copies: readonly MirrorCopy[];
}

/** The result of reading one source with a mirror's token. */
export interface SourceCheck {
  /** The source. */
  readonly Datacenter: string;
  /** `unchecked`: the source did not answer within 5 s, or runs Consul. */
  readonly Result: 'readable' | 'denied' | 'too-large' | 'unchecked';
  /** The cause in words, for people; empty if the source is readable. */
  readonly Reason: string;
  /** The number of keys below the prefix; 0 if the source has not told it. */
  readonly Keys: number;
}

/** A mirror that was created or changed. */
export interface CheckedMirror {
  /** The id of the mirror. */
  readonly ID: string;
  /** One for each source that is known at the moment. */
  readonly Sources: readonly SourceCheck[];
}

interface DeleteQuery {
  /** Also delete the copied keys. */
  readonly 'delete-keys'?: boolean;
}

/** The routes of mirrors. A token that every answering source denies is refused. */
export interface MirrorRoutes {
  'GET /v1/mirror': { query: OverviewQuery; response: readonly Mirror[] };
  'GET /v1/mirror/:id': { response: Mirror };
  'POST /v1/mirror': { body: MirrorDefinition; response: CheckedMirror };
  'PUT /v1/mirror/:id': { body: MirrorChange; response: CheckedMirror };
  'DELETE /v1/mirror/:id': { query: DeleteQuery };
  'DELETE /v1/mirror/:id/copy/:source': { query: DeleteQuery };
  'PUT /v1/mirror/:id/accept/:source': Record<never, never>;
}

import type { AclPermissions } from './access-rule.js';
import type { Call } from './call.js';
import type { Endpoint, ReadEndpoint, WriteEndpoint } from './endpoint.js';
import type { AnswerMetadata } from './envelope.js';

/**
 * A feature's rule for all calls that a server answers (ADR 56). A call meets the methods in the
 * order below, and each method of all rules in the order of the server's list. A rule refuses a
 * call by throwing a RequestError.
 */
export interface CallRule {
  /** Runs before the token is looked up, which may be part of the data that the server lacks. */
  requireReady?(endpoint: Endpoint): void;
  /** Runs when the token is refused, and may throw another error in place of the refusal. */
  onTokenRefused?(call: Call): void;
  /**
   * Returns the rights that remain to the caller. It runs before the endpoint's access rule, and
   * again whenever the call has waited. Calls to open endpoints skip it.
   */
  restrict?(call: Call, may: AclPermissions): AclPermissions;
  /** Returns the rights by which the access rule judges the request. `may` still filters the answer. */
  rightsForRequest?(call: Call, may: AclPermissions): AclPermissions;
  /**
   * Returns the endpoint that reads for this call, so that its answer can depend on more data or on
   * less. `judge` gives the caller's present rights.
   */
  wrapRead?(
    endpoint: ReadEndpoint<unknown, unknown>,
    call: Call,
    judge: (call: Call) => AclPermissions,
  ): ReadEndpoint<unknown, unknown>;
  /** Delays a consistent read, before the leadership is verified. Undefined: it need not wait. */
  beforeConsistentRead?(call: Call): Promise<void> | undefined;
  /** Carries out a write itself, or passes it to `next`: the later rules, and then the log. */
  interceptWrite?(write: PendingWrite, next: CommitWrite): Promise<WriteResult>;
}

/** A write that is valid, and that its caller may make. */
export interface PendingWrite {
  readonly endpoint: WriteEndpoint<unknown, unknown>;
  readonly call: Call;
  /** The entry for this datacenter's log. */
  readonly command: Uint8Array;
  readonly may: AclPermissions;
  /** Checks the rights and the request on the present state. @throws RequestError */
  readonly checkAgain: () => void;
}

export interface WriteResult {
  /** The endpoint's answer, or its failure. */
  readonly answer: unknown;
  /** Added to the metadata of the answer. */
  readonly metadata?: Partial<AnswerMetadata>;
}

export type CommitWrite = (write: PendingWrite) => Promise<WriteResult>;

/** Puts the rules' interceptors around `commit`, with the first rule outermost. */
export function interceptWrites(rules: readonly CallRule[], commit: CommitWrite): CommitWrite {
  return rules.reduceRight<CommitWrite>((next, rule) => {
    const intercept = rule.interceptWrite?.bind(rule);
    return intercept === undefined ? next : (write) => intercept(write, next);
  }, commit);
}

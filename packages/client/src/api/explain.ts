import type { SidecarCounts } from './sidecars.js';

/** One reason why something does not work. */
export interface ExplanationCause {
  /** A word for the kind of cause. Later releases may add words. */
  readonly Cause: string;
  /** The server, node, service or datacenter that the cause concerns. */
  readonly Subject: string;
  /** One sentence that names the subject and the cause. */
  readonly Text: string;
  /** The steps that fix the fault, often with a command. */
  readonly Cure: string;
  /** The observations that led to the cause. */
  readonly Evidence: readonly string[];
}

/** Something that an operator should do. */
export interface VerdictStep {
  /** The advice in words. */
  readonly Text: string;
  /** A command that carries out the step; may be empty. */
  readonly Command: string;
}

/** The state of a datacenter, a service or a node, in the words of `konsul explain` and the pages. */
export interface Verdict {
  /** `datacenter`, `service` or `node`; empty if nothing has the name. */
  readonly Kind: string;
  /** `passing`, `warning`, `critical`, or `unknown` if the token may not see enough. */
  readonly Status: string;
  /** A sentence without its full stop. */
  readonly Title: string;
  /** Further sentences that explain the title; may be empty. */
  readonly Detail: string;
  /** The advice to an operator; empty if there is nothing to do. */
  readonly Steps: readonly VerdictStep[];
}

/** Everything that is wrong with a datacenter, a service or a node. */
export interface Explanation {
  /** The datacenter, service or node that was examined. */
  readonly Name: string;
  /** Which of `datacenter`, `service` and `node` have the name; empty if nothing has it. */
  readonly Kinds: readonly string[];
  /**
   * Whether callers can use it. It can be true beside `Causes`, such as one failed instance of
   * many.
   */
  readonly Working: boolean;
  /** The outcome in one sentence, without its full stop. */
  readonly Headline?: string;
  /** One verdict for each kind. */
  readonly Verdicts?: readonly Verdict[];
  /** If nothing has the name, a similar one that the token may read. */
  readonly Suggestion?: string;
  /** The faults that were found, root causes first. */
  readonly Causes: readonly ExplanationCause[];
  /** Findings that can be intended, such as an instance without a port. Missing if there are none. */
  readonly Notes?: readonly ExplanationCause[];
  /** The things that were examined; the verdicts claim no more. */
  readonly Checked?: readonly string[];
  /** The things that could not be examined, and in which a fault may hide. */
  readonly Unchecked?: readonly string[];
  /** The states of a service's sidecars. Missing if it has none. */
  readonly Sidecars?: SidecarCounts;
}

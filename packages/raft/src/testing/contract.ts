/** The default time limit of a case: shorter than that of most test runners. */
const TIMEOUT_MS = 4_000;

/**
 * The outcome of a case. `not-applicable` means that nothing was checked, because the
 * implementation under test lacks something that the case needs. A test should report this outcome,
 * for example by `context.skip(outcome.reason)`.
 */
export type ContractOutcome =
  { readonly type: 'holds' } | { readonly type: 'not-applicable'; readonly reason: string };

/** Options of {@link ContractCase.run}. */
export interface ContractRunOptions {
  /** The time that the case may take, in milliseconds. Default 4000. */
  readonly timeoutMs?: number;
}

/** A test case for one rule that every implementation must follow. */
export interface ContractCase<Subject> {
  readonly name: string;
  /**
   * Checks the rule, within a time limit. Throws when the rule is broken, or when an expected event
   * does not happen; the message names that event. If the rule cannot be checked on this subject,
   * the process also emits a warning, so that nobody mistakes the case for a pass.
   */
  readonly run: (subject: Subject, options?: ContractRunOptions) => Promise<ContractOutcome>;
}

/** Awaits `work` within the case's time limit. On a timeout, the error names `what`. */
export type Wait = <T>(what: string, work: () => Promise<T>) => Promise<T>;

/** Thrown when the implementation under test lacks something that a case needs. */
export class NotApplicable {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/**
 * Creates a test case. Its body gets a fixture (`Setting`) created from the subject, and the
 * fixture is disposed of at the end.
 */
export function contractCase<Subject, Setting>(
  name: string,
  setting: {
    readonly create: (subject: Subject, wait: Wait) => Setting;
    readonly dispose: (setting: Setting) => Promise<void>;
  },
  body: (setting: Setting, wait: Wait) => Promise<void>,
): ContractCase<Subject> {
  return {
    name,
    run: async (subject, { timeoutMs = TIMEOUT_MS } = {}): Promise<ContractOutcome> => {
      const used: Setting[] = [];
      try {
        await bounded(timeoutMs, (wait) => {
          const made = setting.create(subject, wait);
          used.push(made);
          return body(made, wait);
        });
        return { type: 'holds' };
      } catch (error) {
        if (!(error instanceof NotApplicable)) throw error;
        const { reason } = error;
        process.emitWarning(`not checked: ${name}: ${reason}`, 'ContractWarning');
        return { type: 'not-applicable', reason };
      } finally {
        // Ignore failures to close: a faulty implementation may be unable to close, and the case
        // already has its result.
        const closing = used.map((made) => setting.dispose(made));
        await bounded(timeoutMs, () => Promise.all(closing)).catch(() => undefined);
      }
    },
  };
}

async function bounded(timeoutMs: number, run: (wait: Wait) => Promise<unknown>): Promise<void> {
  const awaited = new Set<{ readonly what: string }>();
  const wait: Wait = async (what, work) => {
    const one = { what };
    awaited.add(one);
    try {
      return await work();
    } finally {
      awaited.delete(one);
    }
  };
  let timer: ReturnType<typeof setTimeout> | undefined;
  const tooLate = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      const what = [...awaited].map((one) => one.what).join(', and for ');
      reject(new Error(`waited ${timeoutMs} ms for ${what || 'the case to end'}`));
    }, timeoutMs);
  });
  try {
    await Promise.race([run(wait), tooLate]);
  } finally {
    clearTimeout(timer);
  }
}

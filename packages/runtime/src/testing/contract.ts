import { AssertionError, ok, rejects } from 'node:assert/strict';

/** One rule for all implementations of an interface. Run each case with a new subject. */
export interface ContractCase<Subject extends ContractSubject> {
  /** The rule, as the name of a test. */
  readonly name: string;
  /**
   * Checks the rule. Rejects with an AssertionError if the implementation breaks it. A failure may
   * take more than ten seconds, so give the test a longer timeout.
   */
  run(makeSubject: () => Subject | Promise<Subject>): Promise<void>;
}

/** The methods that every subject has. A subject is the object that a contract tests. */
export interface ContractSubject {
  /** Waits until the condition is met; rejects if that takes too long. */
  until(condition: () => boolean): Promise<void>;
  /** Frees everything that the subject uses. */
  close(): Promise<void>;
}

/** Makes a case that closes its subject at the end. */
export function contractCase<Subject extends ContractSubject>(
  name: string,
  body: (subject: Subject) => Promise<void>,
): ContractCase<Subject> {
  return {
    name,
    async run(makeSubject): Promise<void> {
      const subject = await makeSubject();
      const close = (): Promise<void> =>
        settled(subject, (async () => subject.close())(), 'close() of the subject resolves');
      try {
        await body(subject);
      } catch (failure) {
        // Ignore an error from closing, so that the case's own failure is reported.
        await close().catch(() => undefined);
        throw failure;
      }
      await close();
    },
  };
}

/**
 * Waits until `read` returns the expected number. On a timeout, the error names the last number.
 *
 * @param what - describes the counted things in the error text, such as `datagrams received`.
 */
export async function becomes(
  subject: ContractSubject,
  what: string,
  read: () => number,
  expected: number,
): Promise<void> {
  const explain = (): string => `${what}: ${read()} instead of ${expected}`;
  await waitFor(subject, () => read() === expected, explain);
}

/**
 * Waits until a condition is met. On a timeout, the error says that the event described by `what`
 * never happened.
 */
export async function happens(
  subject: ContractSubject,
  what: string,
  condition: () => boolean,
): Promise<void> {
  await waitFor(subject, condition, () => `this never happened: ${what}`);
}

async function waitFor(
  subject: ContractSubject,
  condition: () => boolean,
  explain: () => string,
): Promise<void> {
  try {
    await subject.until(condition);
  } catch (cause) {
    // Fail even if the condition is met by now: it came too late.
    throw Object.assign(new AssertionError({ message: explain() }), { cause });
  }
  if (!condition()) throw new AssertionError({ message: explain() });
}

/**
 * Waits for a promise, within the time limit of the subject's `until`. On a timeout, the error says
 * that the event described by `what` never happened.
 */
export async function settled<T>(
  subject: ContractSubject,
  promise: Promise<T>,
  what = 'a promise of the subject settles',
): Promise<T> {
  let isSettled = false;
  const note = (): void => {
    isSettled = true;
  };
  promise.then(note, note);
  await happens(subject, what, () => isSettled);
  return await promise;
}

/** Checks that a promise rejects with an Error with this code. */
export async function rejectsWith(
  subject: ContractSubject,
  promise: Promise<unknown>,
  code: string,
): Promise<void> {
  await rejects(settled(subject, promise), (error: unknown) => {
    ok(error instanceof Error, 'rejects with an Error');
    ok('code' in error && error.code === code, `rejects with ${code}, not: ${error.message}`);
    return true;
  });
}

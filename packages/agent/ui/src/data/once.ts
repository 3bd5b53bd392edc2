import { useEffect, useState } from 'preact/hooks';
import { reasonOf, storedToken } from './api';

/** The result of a request that does not wait for a change. Both fields are undefined until it ends. */
export interface Once<T> {
  readonly value?: T;
  readonly error?: Error;
}

/**
 * Makes one plain read, for data that a view needs in addition to its blocking query.
 *
 * @param version - the read is repeated when this changes, so it must name all that `read` depends
 * on. The old result stays until the new one is there.
 */
export function useOnce<T>(read: (signal: AbortSignal) => Promise<T>, version = ''): Once<T> {
  const [result, setResult] = useState<Once<T>>({});
  useEffect(() => {
    const end = new AbortController();
    read(end.signal).then(
      (value) => end.signal.aborted || setResult({ value }),
      (error: Error) => end.signal.aborted || setResult({ error }),
    );
    return () => end.abort();
  }, [version, storedToken()]);
  return result;
}

/**
 * A number that rises at each interval while the tab is visible. As part of the `version` of
 * {@link useOnce}, it repeats the read.
 */
export function useRound(intervalMs: number, isOn: boolean): number {
  const [round, setRound] = useState(0);
  useEffect(() => {
    if (!isOn) return;
    const timer = setInterval(() => document.hidden || setRound((count) => count + 1), intervalMs);
    return () => clearInterval(timer);
  }, [intervalMs, isOn]);
  return round;
}

const TYPING_PAUSE_MS = 250;

/** Follows a typed text, but changes only once the user has paused. */
export function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

/** A write that the user starts. */
export interface Action {
  /** Why the last attempt failed; empty if it did not fail. */
  readonly problem: string;
  readonly isBusy: boolean;
  run(work: () => Promise<unknown>): Promise<void>;
}

/** Runs writes, and keeps the reason of a failure for display. */
export function useAction(): Action {
  const [state, setState] = useState({ problem: '', isBusy: false });
  const run = async (work: () => Promise<unknown>): Promise<void> => {
    setState({ problem: '', isBusy: true });
    try {
      await work();
      setState({ problem: '', isBusy: false });
    } catch (error) {
      setState({ problem: reasonOf(error as Error), isBusy: false });
    }
  };
  return { ...state, run };
}

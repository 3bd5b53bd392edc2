import { realProcess } from './internals.js';
import { builtin } from './real-io.js';

/** Undefined if this Node lacks the module. The test has not asked for it, so it gets no warning about it. */
export function loadQuietly(path: string): object | undefined {
  const { emitWarning } = realProcess;
  realProcess.emitWarning = () => undefined;
  try {
    return builtin(path);
  } catch {
    return undefined;
  } finally {
    realProcess.emitWarning = emitWarning;
  }
}

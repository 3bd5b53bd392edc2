export type Outcome = 'passed' | 'FAILED' | 'stopped';

export interface LastRun {
  readonly passedAtMs?: number;
  readonly durationMs: number;
}

/** By command. */
export type History = Readonly<Record<string, LastRun>>;

export function longestWaitingFirst(commands: readonly string[], history: History): string[];

export function runWithinBudget(
  plan: { commands: readonly string[]; history: History; budgetMs: number },
  machine: {
    nowMs(): number;
    run(command: string, timeoutMs: number): Promise<Outcome>;
    record(command: string, run: LastRun): void;
  },
): Promise<{ command: string; outcome: Outcome; durationMs: number }[]>;

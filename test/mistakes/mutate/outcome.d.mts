export interface Run {
  readonly results: readonly { readonly test?: string; readonly failure?: string }[];
  readonly isTimedOut: boolean;
  readonly exitCode: number | null;
  readonly stderr: string;
}

export function outcomeOf(
  run: Run,
  testCount: number,
  reachingCount: number,
): { kind: 'found' | 'timeout' | 'ERROR' | 'SURVIVED'; detail: string };

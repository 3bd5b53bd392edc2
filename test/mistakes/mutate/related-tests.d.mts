export interface Probe {
  readonly durationMs: number;
  readonly reached: readonly number[];
}

export function importsOf(path: string, text: string): string[];
export function relatedTests(
  source: string,
  tests: readonly string[],
  imports: ReadonlyMap<string, readonly string[]>,
): string[];
export function testsFor(
  number: number,
  related: readonly string[],
  probes: ReadonlyMap<string, Probe>,
  limitMs: number,
): { chosen: string[]; reachingCount: number };

import type { Outcome } from './schedule.mjs';

export function runCommand(command: string, timeoutMs: number): Promise<Outcome>;

import type { PlantedBug } from '../planted/planted-bug.js';
import type { Violation } from './invariants.js';
import { runScript } from './run-simulation.js';
import { parseScript, rule, type Script } from './script.js';

/** The outcome of a script, as recorded in its scenario. */
export function outcomeText(script: Script, violation: Violation | undefined): string {
  if (violation !== undefined) return violation.message;
  return script.healMs === 0
    ? 'every invariant holds'
    : 'every invariant holds, and the group is whole again';
}

/** Runs the script of a scenario and returns the scenario with its present outcome. */
export function recordScript(text: string, plantedBug?: PlantedBug): string {
  const script = parseScript(text);
  const { violation } = runScript(script, plantedBug);
  const [reported = ''] = text.split(`\n${rule}\n`);
  return `${reported.trimEnd()}\n${rule}\n${outcomeText(script, violation)}\n`;
}

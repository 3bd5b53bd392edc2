import {
  type AssertionTest,
  type CharacterTest,
  type PatternNode,
  PatternSyntaxError,
} from './pattern-node.js';
import { parsePattern } from './pattern-parser.js';

/** Largest number of steps in a compiled pattern. This limits the work for each character of a text. */
const PATTERN_STEP_COUNT_MAX = 1_000;

/** One step of a compiled pattern. */
export type Step =
  | { readonly type: 'one'; readonly matches: CharacterTest }
  | { readonly type: 'assertion'; readonly holds: AssertionTest }
  /** Continues at all targets; the first one is preferred. */
  | { readonly type: 'fork'; readonly targets: number[] }
  /**
   * Records the current position in the text in a capture slot: even slots hold the beginnings of
   * groups, odd ones their ends.
   */
  | { readonly type: 'note'; readonly slot: number }
  | { readonly type: 'accept' };

/**
 * Compiles a pattern in RE2's syntax.
 *
 * @param notesGroups - whether the texts of groups are needed.
 * @throws PatternSyntaxError
 */
export function compileSteps(source: string, notesGroups: boolean): readonly Step[] {
  const steps: Step[] = [];
  emit(notesGroups ? parsePattern(source) : withoutGroups(parsePattern(source)), steps);
  steps.push({ type: 'accept' });
  return steps;
}

function withoutGroups(node: PatternNode): PatternNode {
  switch (node.type) {
    case 'group':
      return withoutGroups(node.part);
    case 'sequence':
    case 'choice':
      return { type: node.type, parts: node.parts.map(withoutGroups) };
    case 'repeat':
      return { ...node, part: withoutGroups(node.part) };
    default:
      return node;
  }
}

function emit(node: PatternNode, steps: Step[]): void {
  if (steps.length >= PATTERN_STEP_COUNT_MAX) {
    throw new PatternSyntaxError(`needs more than ${PATTERN_STEP_COUNT_MAX} steps`);
  }
  switch (node.type) {
    case 'one':
    case 'assertion':
      steps.push(node);
      break;
    case 'sequence':
      for (const part of node.parts) emit(part, steps);
      break;
    case 'choice':
      emitChoice(node.parts, steps);
      break;
    case 'repeat':
      emitRepeat(node, steps);
      break;
    case 'group':
      steps.push({ type: 'note', slot: 2 * node.number });
      emit(node.part, steps);
      steps.push({ type: 'note', slot: 2 * node.number + 1 });
  }
}

function emitChoice(parts: readonly PatternNode[], steps: Step[]): void {
  const [only] = parts;
  if (only !== undefined && parts.length === 1) {
    emit(only, steps);
    return;
  }
  const starts = pushFork(steps);
  const exits = parts.map((part) => {
    starts.push(steps.length);
    emit(part, steps);
    return pushFork(steps);
  });
  for (const exit of exits) exit.push(steps.length);
}

function emitRepeat(node: Extract<PatternNode, { readonly type: 'repeat' }>, steps: Step[]): void {
  const { part, countMin, countMax, isLazy } = node;
  for (let count = 0; count < countMin; count += 1) {
    const start = steps.length;
    emit(part, steps);
    // Stop repeating a part that adds no steps. Without this check, nested empty repetitions such
    // as `((){1000}){1000}` would take extremely long to compile.
    if (steps.length === start) break;
  }
  if (countMax === Number.POSITIVE_INFINITY) {
    const start = steps.length;
    const targets = pushFork(steps);
    targets.push(start + 1);
    emit(part, steps);
    pushFork(steps).push(start);
    targets.push(steps.length);
    if (isLazy) targets.reverse();
    return;
  }
  const skips: number[][] = [];
  for (let count = countMin; count < countMax; count += 1) {
    const targets = pushFork(steps);
    targets.push(steps.length);
    skips.push(targets);
    emit(part, steps);
  }
  for (const targets of skips) {
    targets.push(steps.length);
    if (isLazy) targets.reverse();
  }
}

/** Adds a fork. @returns its list of targets, to be filled in. */
function pushFork(steps: Step[]): number[] {
  const targets: number[] = [];
  steps.push({ type: 'fork', targets });
  return targets;
}

// Remembers the steps of `.ci/run` that pass. `begin` and `end` run once each, since reading the
// checkout for each step would cost a minute. `.ci/step.sh` describes the files in the folder.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { matcherOf, rootDirectory } from '../../support/checkout.js';
import { TESTS_OF_OTHER_STAGES } from '../suite.js';
import { isGitCheckout, lastBuildMs, readCheckout } from './checkout-state.js';
import { Inputs, SCRIPT } from './inputs.js';
import { PassStore } from './pass-store.js';

/** By the name of each step. A step that is missing here always runs. */
function readInputs(builtAtMs: number): Record<string, string> {
  if (!isGitCheckout) return {};
  const files = readCheckout(builtAtMs);
  const inputs = new Inputs(files);
  const paths = [...files.keys()].sort();
  const tests = paths.filter((path) => path.endsWith('.test.ts'));
  const others = TESTS_OF_OTHER_STAGES.map(matcherOf);
  const scripts = paths.filter((path) => SCRIPT.test(path));
  // One test clones the checkout, and starts the committed programs.
  const committed = execFileSync('git', ['ls-tree', 'HEAD', 'bin', 'package.json'], {
    cwd: rootDirectory,
  });
  return {
    ...Object.fromEntries(scripts.map((path) => [path, inputs.ofStep([path])])),
    docs: inputs.ofStep([]),
    coverage: inputs.ofStep(tests.filter((path) => !others.some((other) => other.test(path)))),
    published:
      inputs.ofStep(tests.filter((path) => path.startsWith('test/published/'))) + committed,
  };
}

function begin(folder: string): void {
  const [store, builtAtMs] = [new PassStore(), lastBuildMs()];
  const inputs = readInputs(builtAtMs);
  const passed = Object.entries(inputs).filter(([name, own]) => store.canSkip(name, own));
  writeFileSync(`${folder}/inputs`, JSON.stringify({ builtAtMs, inputs }));
  writeFileSync(`${folder}/passed`, passed.map(([name]) => `${name}\n`).join(''));
}

function end(folder: string): void {
  const store = new PassStore();
  const { builtAtMs, inputs } = JSON.parse(readFileSync(`${folder}/inputs`, 'utf8'));
  const later = readInputs(builtAtMs);
  for (const line of readFileSync(`${folder}/results`, 'utf8').split('\n')) {
    const [name = '', outcome] = line.split(' ');
    if (outcome === 'remembered' || inputs[name] === undefined) continue;
    if (outcome === 'ok' && later[name] === inputs[name]) store.remember(name, inputs[name]);
    else store.forget(name);
  }
}

const [, , moment, folder = ''] = process.argv;
if (moment === 'begin') begin(folder);
else end(folder);

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readText, rootDirectory } from '../support/checkout.js';
import { hasLines, stepsOf } from '../support/guide-steps.js';

// The guides install the latest releases of fast-check and Vitest, and not those that this checkout pins.
const INSTALL = /^npm install\nnpm run install-into -- \S+ (.+)\ncd \S+\n(npm install .+)\n$/;

const folder = mkdtempSync(join(tmpdir(), 'konsul-testing-guides-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function type(commands: string, cwd: string) {
  const env = {
    ...process.env,
    PATH: `${dirname(process.execPath)}${delimiter}${process.env['PATH']}`,
    NO_COLOR: '1',
    npm_config_audit: 'false',
  };
  return new Promise<{ isOk: boolean; output: string }>((resolve) => {
    execFile('bash', ['-c', commands], { cwd, env }, (error, stdout, stderr) =>
      resolve({ isOk: error === null, output: stdout + stderr }),
    );
  });
}

test.each(['test-a-protocol', 'test-an-application'])(
  '%s works with what its install lines bring',
  async (guide) => {
    const [first, ...steps] = stepsOf(readText(`docs/guides/${guide}.md`));
    const [, packages, installing = ''] =
      INSTALL.exec(first?.type === 'type' ? first.text : '') ?? [];
    expect(packages, 'the first commands of the guide').toBeDefined();
    const project = join(folder, guide);
    let last = await type(`npm run install-into -- '${project}' ${packages}`, rootDirectory);
    expect(last.isOk, last.output).toBe(true);
    last = await type(installing, project);
    expect(last.isOk, last.output).toBe(true);
    for (const step of steps) {
      if (step.type === 'file') writeFileSync(join(project, step.name), step.text);
      else if (step.type === 'type') last = await type(step.text, project);
      else if (step.type === 'output') {
        const wanted = step.text.trimEnd().split('\n');
        expect(hasLines(last.output, wanted), `${step.text}is not in\n${last.output}`).toBe(true);
      } else expect.unreachable(`this test cannot follow a step of the type ${step.type}`);
    }
  },
);

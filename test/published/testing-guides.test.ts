import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findNode } from '../../tools/executable/find-node.mjs';
import { readText, rootDirectory } from '../support/checkout.js';
import { hasLines, stepsOf } from '../support/guide-steps.js';

// npm chooses a package's version by the version of Node, so the guides get other releases of
// fast-check and Vitest than this checkout pins.
const INSTALL = /^npm install\nnpm run install-into -- \S+ (.+)\ncd \S+\n(npm install .+)\n$/;

const folder = mkdtempSync(join(tmpdir(), 'konsul-testing-guides-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function type(commands: string, cwd: string, node: string) {
  const env = {
    ...process.env,
    PATH: `${dirname(node)}${delimiter}${process.env['PATH']}`,
    NO_COLOR: '1',
    npm_config_audit: 'false',
  };
  return new Promise<{ isOk: boolean; output: string }>((resolve) => {
    execFile('bash', ['-c', commands], { cwd, env }, (error, stdout, stderr) =>
      resolve({ isOk: error === null, output: stdout + stderr }),
    );
  });
}

const THIS_NODE = ['this Node', () => process.execPath] as const;
const NODE_24 = ['Node 24', () => findNode(undefined)] as const;

// The longer guide installs the same libraries, and runs only on the Node that it recommends.
describe.each([
  ['test-a-protocol', [THIS_NODE, NODE_24]],
  ['test-an-application', [NODE_24]],
])('%s', (guide, nodes) => {
  const [first, ...steps] = stepsOf(readText(`docs/guides/${guide}.md`));
  const [, packages, installing = ''] =
    INSTALL.exec(first?.type === 'type' ? first.text : '') ?? [];
  const packed = join(folder, guide);

  beforeAll(async () => {
    expect(packages, 'the first commands of the guide').toBeDefined();
    const command = `npm run install-into -- '${packed}' ${packages}`;
    const { isOk, output } = await type(command, rootDirectory, process.execPath);
    expect(isOk, output).toBe(true);
  });

  test.concurrent.each(nodes)(
    'works on %s with what its install lines bring',
    async (name, find) => {
      const [node, project] = [find(), `${packed}-${name.replace(' ', '-')}`];
      cpSync(packed, project, { recursive: true, verbatimSymlinks: true });
      let last = await type(installing, project, node);
      expect(last.isOk, last.output).toBe(true);
      for (const step of steps) {
        if (step.type === 'file') writeFileSync(join(project, step.name), step.text);
        else if (step.type === 'type') last = await type(step.text, project, node);
        else if (step.type === 'output') {
          const wanted = step.text.trimEnd().split('\n');
          expect(hasLines(last.output, wanted), `${step.text}is not in\n${last.output}`).toBe(true);
        } else expect.unreachable(`this test cannot follow a step of the type ${step.type}`);
      }
    },
  );
});

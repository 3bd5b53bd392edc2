import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';

/** Accepts a configuration only with the variable, as `konsul validate` does for an open server. */
const STAND_IN = `#!/bin/sh
[ "$1" = validate ] && [ "$KONSUL_INSECURE" = true ] || { echo 'not secured' >&2; exit 1; }
`;

describe.each([
  { file: 'debian/postinst', install: ['configure', ''], upgrade: ['configure', '0.10.0-1'] },
  { file: 'konsul.spec', install: ['1'], upgrade: ['2'] },
])('deploy/packages/$file', ({ file, install, upgrade }) => {
  const source = readFileSync(new URL(`../../deploy/packages/${file}`, import.meta.url), 'utf8');
  const [validation = ''] = /^if .*; then\n[\s\S]*?^fi$/m.exec(source) ?? [];

  /** Runs the script's validation in a folder of its own, which must succeed. @returns its errors. */
  function errorsOf(words: readonly string[], variables?: string): string {
    const folder = mkdtempSync(join(tmpdir(), 'konsul-package-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'konsul'), STAND_IN);
    if (variables !== undefined) writeFileSync(join(folder, 'konsul.env'), variables);
    const script = validation
      .replaceAll('/etc/konsul.d/', './')
      .replace('/usr/bin/konsul', 'sh konsul');
    const env = { ...process.env, KONSUL_INSECURE: 'true' };
    const { status, stderr } = spawnSync('sh', ['-ec', script, 'sh', ...words], {
      cwd: folder,
      env,
    });
    expect(status).toBe(0);
    return String(stderr);
  }

  test.each([undefined, '# KONSUL_INSECURE=true\n', 'KONSUL_INSECURE=true\nKONSUL_INSECURE=\n'])(
    'prints the refusal at an upgrade, whatever the variables of its own shell are: %j',
    (variables) => {
      expect(errorsOf(upgrade, variables)).toMatch(/^not secured\n.*before the agent/);
    },
  );

  test.each(['KONSUL_INSECURE=true', 'NODE_OPTIONS=--a --b\n KONSUL_INSECURE="true"\r\n'])(
    'validates with konsul.env: %j',
    (variables) => {
      expect(errorsOf(upgrade, variables)).toBe('');
    },
  );

  test('validates nothing at the first installation', () => {
    expect(errorsOf(install)).toBe('');
  });
});

// Checks the systemd unit with systemd's own tools, and its configuration with `konsul validate`.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { EXECUTABLE, ROOT, run } from './containers.mjs';

/**
 * The highest accepted exposure score from systemd-analyze, out of 100. A unit without any
 * protection scores about 90. The unit forgoes the settings that hide something from script checks.
 */
const EXPOSURE_MAX = 28;

export async function checkUnit(work) {
  const folder = `${ROOT}deploy/systemd`;
  const unit = `${work}/konsul.service`;
  // systemd-analyze requires that the programs named in a unit exist.
  const text = readFileSync(`${folder}/konsul.service`, 'utf8');
  writeFileSync(unit, text.replaceAll('/usr/bin/konsul', EXECUTABLE));
  // Check the output too: for an unknown key, systemd-analyze prints a line but still exits with 0.
  const { stdout, stderr } = await run(['systemd-analyze', 'verify', unit]);
  assert.equal(stdout + stderr, '');
  await run(['systemd-analyze', 'security', '--offline=true', `--threshold=${EXPOSURE_MAX}`, unit]);
  assert.equal((await run([EXECUTABLE, 'validate', folder])).stderr, '');
}

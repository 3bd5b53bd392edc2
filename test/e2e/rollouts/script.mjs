// Helpers that ../rollout.mjs and ../skipped-upgrade.mjs share.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, ownCheckout } from '../../support/processes/agent-process.mjs';

const FEDERATION = '/v1/operator/federation';

export function log(line) {
  console.log(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${line}`);
}

/** Runs a command of this checkout with an agent. @returns its exit code and all its output. */
export function konsul(agent, ...words) {
  const program = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
  const env = { ...process.env, CONSUL_HTTP_ADDR: agent.address };
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...words], { env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, text: `${stdout}${stderr}`.trim() }),
    );
  });
}

/**
 * Creates a federation with dc1 as its primary, and lets the datacenters of the other agents join
 * it.
 */
export async function federate(primary, others) {
  await eventually('dc1 founds a federation', () => primary.put(`${FEDERATION}/found`));
  for (const agent of others) {
    await eventually(`${agent.name} joins`, () => agent.put(`${FEDERATION}/join?name=dc1`));
  }
  await eventually('all datacenters are level', async () => {
    for (const agent of others) assert.equal((await agent.get(FEDERATION)).State, 'level');
  });
}

/** Runs a test in a temporary directory, and ends the process with its result. */
export async function runScript(name, run) {
  const directory = await mkdtemp(join(tmpdir(), `konsul-${name}-`));
  try {
    await run(directory);
    await rm(directory, { recursive: true, maxRetries: 5 });
    process.exit(0);
  } catch (error) {
    console.log(`DOES NOT HOLD: ${error.message}\nlogs are in ${directory}`);
    process.exit(1);
  }
}

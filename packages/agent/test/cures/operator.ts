import type * as api from '@konsul/client/api';
import { expect } from 'vitest';
import type { Scenario } from '../federation/simulated-calls.js';
import type { AddedMachine } from '../support/added-machine.js';
import { hostAt } from '../support/agent-commands.js';

const LOOK_COUNT_MAX = 100;

/** A command of a cure, and the agent at which it is typed. */
export interface Typed {
  /** As the cure prints it. */
  readonly command: string;
  readonly at: string;
  /** Values for its words in capitals, and the further arguments that the case needs. */
  readonly values?: Readonly<Record<string, string>>;
  readonly more?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
  /** The part of the cure that comes before the command. */
  readonly before?: () => Promise<unknown>;
}

export interface Case {
  readonly cause: string;
  /** The agent that is asked, and the name that it explains. */
  readonly at: string | AddedMachine;
  readonly name: string;
  /** Words of the cure that `finish` carries out. */
  readonly says?: string;
  readonly steps?: readonly Typed[];
  /** Runs after the steps, with the output of the last one. */
  readonly finish?: (printed: string) => Promise<unknown>;
}

/**
 * Waits for a cause, and types the commands of its cure. The subject must then work without the
 * cause, also after a restart of all running agents.
 */
export async function cure(scenario: Scenario, given: Case): Promise<void> {
  const { federation } = scenario;
  const { world } = federation;
  const { cause, at, name, says = '', steps = [], finish } = given;
  const asked = typeof at === 'string' ? federation.agent(at) : at;
  let last: api.Explanation | undefined;
  const explain = async (): Promise<api.ExplanationCause | undefined> => {
    const answer = await asked
      .request('GET', `/v1/internal/explain/${name}`)
      .catch(() => undefined);
    last = answer?.status === 200 ? answer.json<api.Explanation>() : undefined;
    await federation.sleep(1000);
    return (
      last?.Causes.find(({ Cause }) => Cause === cause) ??
      last?.Notes?.find(({ Cause }) => Cause === cause)
    );
  };
  const untilSeen = async (what: string, isSeen: () => Promise<boolean>): Promise<void> => {
    for (let count = 0; !(await isSeen()); count += 1)
      if (count === LOOK_COUNT_MAX) expect.fail(`${cause} ${what}: ${JSON.stringify(last)}`);
  };
  const isCured = async (): Promise<boolean> =>
    (await explain()) === undefined && last?.Working === true;

  let text: string | undefined;
  await untilSeen('is not named', async () => {
    text = (await explain())?.Cure;
    return text !== undefined;
  });
  expect(text).toContain(says);
  let printed = '';
  for (const step of steps) {
    expect(text).toContain(step.command);
    await step.before?.();
    printed = await type(scenario, step);
  }
  await finish?.(printed);
  await untilSeen('stays', isCured);

  const names = federation.agents.map((agent) => agent.name);
  const running = [...names, ...(typeof at === 'string' ? [] : [at.address])].filter((one) =>
    world.isRunning(one),
  );
  for (const one of running) world.crash(one);
  for (const one of running) world.restart(one);
  // Conditions are raised only after some seconds.
  await federation.sleep(20_000);
  await untilSeen('has returned', isCured);
}

/** Runs a command that must succeed. @returns its output. */
export async function type({ federation }: Scenario, step: Typed): Promise<string> {
  const { command, at, values = {}, more = [], files = {} } = step;
  const words = command
    .replace(/^konsul /, '')
    .split(' ')
    .map((word) => word.replace(/[A-Z_]{2,}/, (name) => values[name] ?? name));
  const place = words.findIndex(
    (word) => word.startsWith('-') || Object.values(values).includes(word),
  );
  words.splice(place < 0 ? words.length : place, 0, ...more.filter((one) => one.startsWith('-')));
  const host = Object.assign(hostAt(federation.agent(at), federation.world.clock.wallMs()), {
    files: { ...files },
    pause: (durationMs: number) => federation.sleep(durationMs),
  });
  const { code, stdout, stderr } = await host.run(
    ...words,
    ...more.filter((one) => !one.startsWith('-')),
  );
  expect(code, `${words.join(' ')}: ${stdout}${stderr}`).toBe(0);
  return stdout;
}

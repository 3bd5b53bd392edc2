import { copyFile } from 'node:fs/promises';
import type { Fleet, Started } from './fleet.js';

/** An agent with its own copy of a security file, which it keeps until it is handed the present one. */
export interface LateAgent {
  readonly running: Started;
  /** Copies the present file to the agent's place. */
  hand(): Promise<void>;
  /** Hands the agent its file, and reloads it. */
  reload(): Promise<void>;
  stop(): Promise<void>;
  /** Starts the agent again with its data and its copy, so that it keeps no connection. */
  restart(): Promise<void>;
}

/** The agent is a server if the name of its file says so. */
export async function startLateAgent(
  fleet: Fleet,
  { name, at, file }: { readonly name: string; readonly at: number; readonly file: string },
  settings: object = {},
): Promise<LateAgent> {
  const security_file = fleet.path(`${name}-security.json`);
  const own = { security_file, data: `${name}-data`, ...settings };
  const hand = (): Promise<void> => copyFile(fleet.path(file), security_file);
  const start = (): Promise<Started> =>
    file.includes('server') ? fleet.server(name, at, own) : fleet.start(name, at, own);
  await hand();
  let running = await start();
  return {
    get running() {
      return running;
    },
    hand,
    async reload() {
      await hand();
      await running.reload();
    },
    stop: () => running.agent.stop(),
    async restart() {
      await running.agent.stop();
      running = await start();
    },
  };
}

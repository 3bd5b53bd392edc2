import type { CommandContext } from '../../command.js';
import { jsonText } from '../../json-output.js';
import { ANSWERS, type CapturedAnswer, type CaptureTarget } from './capture-targets.js';

/** Maximum size of the captured log. Further lines are only counted. */
const LOG_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Long pauses are split into steps of this length, so that the command ends soon after a signal.
 */
const STEP_MS_MAX = 500;

export interface CaptureOptions {
  readonly targets: readonly CaptureTarget[];
  readonly durationMs: number;
  readonly intervalMs: number;
}

/**
 * Collects data from an agent. Failed requests are reported, and their files are missing in the
 * result.
 */
export class Capture {
  readonly #context: CommandContext;
  readonly #options: CaptureOptions;
  readonly #files = new Map<string, string>();
  readonly #ended = new AbortController();

  constructor(context: CommandContext, options: CaptureOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Collects the data. @returns the files by name. Rejects if the agent does not answer at all. */
  async run(): Promise<ReadonlyMap<string, string>> {
    const { client, host } = this.#context;
    const { targets, durationMs, intervalMs } = this.#options;
    const self = await client.call('GET /v1/agent/self');
    const stopListening = host.onSignal(() => this.#ended.abort());
    host.progress?.describe(`Collecting data for ${durationMs / 1000}s`);
    const index = { Version: 1, AgentVersion: self.Config.Version };
    const times = { Interval: `${intervalMs / 1000}s`, Duration: `${durationMs / 1000}s` };
    this.#files.set('index.json', jsonFile({ ...index, ...times, Targets: targets }));
    try {
      for (const target of targets)
        for (const answer of ANSWERS[target] ?? []) await this.#ask(answer);
      const log = targets.includes('logs') ? this.#followLog() : undefined;
      await this.#measure();
      this.#ended.abort();
      await log;
    } finally {
      stopListening();
    }
    return this.#files;
  }

  async #ask({ file, read }: CapturedAnswer): Promise<void> {
    await this.#orReport(file, async () => {
      this.#files.set(file, jsonFile(await read(this.#context.client)));
    });
  }

  /** Writes a line with the metrics of each interval, until the time is over. */
  async #measure(): Promise<void> {
    const { targets, durationMs, intervalMs } = this.#options;
    for (let leftMs = durationMs; leftMs > 0 && !this.#ended.signal.aborted; leftMs -= intervalMs) {
      if (targets.includes('metrics')) {
        await this.#orReport('metrics.json', async () => {
          const measured = await this.#context.client.call('GET /v1/agent/metrics');
          const before = this.#files.get('metrics.json') ?? '';
          this.#files.set('metrics.json', `${before}${JSON.stringify(measured)}\n`);
        });
      }
      await this.#pause(Math.min(leftMs, intervalMs));
    }
  }

  async #pause(durationMs: number): Promise<void> {
    for (
      let leftMs = durationMs;
      leftMs > 0 && !this.#ended.signal.aborted;
      leftMs -= STEP_MS_MAX
    ) {
      await this.#context.host.pause(Math.min(leftMs, STEP_MS_MAX));
    }
  }

  async #followLog(): Promise<void> {
    const { signal } = this.#ended;
    const chunks: Uint8Array[] = [];
    let keptBytes = 0;
    let droppedBytes = 0;
    const onData = (bytes: Uint8Array): void => {
      if (keptBytes + bytes.length > LOG_BYTES_MAX) {
        droppedBytes += bytes.length;
        return;
      }
      keptBytes += bytes.length;
      chunks.push(bytes);
    };
    await this.#orReport('konsul.log', async () => {
      const query = { loglevel: 'trace' };
      await this.#context.client.request('GET /v1/agent/monitor', { query, onData, signal });
    });
    const rest = droppedBytes === 0 ? '' : `... and ${droppedBytes} bytes more\n`;
    this.#files.set('konsul.log', Buffer.concat(chunks).toString() + rest);
  }

  async #orReport(file: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (this.#ended.signal.aborted) return;
      const reason = error instanceof Error ? error.message : String(error);
      this.#context.complain(`${file} is not whole: ${reason}`);
    }
  }
}

function jsonFile(value: unknown): string {
  return `${jsonText(value, 4)}\n`;
}

import type { Clock } from '@konsul/runtime';
import type { CliHost, Progress } from './command.js';
import type { HttpRequest, HttpResponse } from './http-transport.js';
import { ProgressLine, type ProgressTerminal } from './progress-line.js';

const NEWLINE = 0x0a;

/** The surroundings in which progress is shown. */
export interface ProgressOptions {
  /** The terminal of standard error. */
  readonly terminal: ProgressTerminal;
  /** Whether standard output goes to the terminal, too. */
  readonly isOutputShown: boolean;
  readonly clock: Clock;
}

/**
 * Runs a command, and shows a progress line whenever the command has printed nothing for two
 * seconds.
 *
 * Commands need no code for this: the line is erased before their output and their prompts. The
 * line is turned off when a command starts another program or listens for signals, since such a
 * command runs until it is stopped. `host.progress` lets a command describe its work, or turn the
 * line off.
 */
export async function withProgress(
  host: CliHost,
  options: ProgressOptions,
  run: (host: CliHost) => Promise<number>,
): Promise<number> {
  const progress = new CommandProgress(options);
  const { ask } = host;
  try {
    return await run({
      ...host,
      progress,
      stdout: (text) =>
        options.isOutputShown ? progress.print(text, host.stdout) : host.stdout(text),
      stderr: (text) => progress.print(text, host.stderr),
      http: (request) => progress.send(request, host.http),
      readStdin: () => progress.whileReading(host.readStdin),
      ...(ask && { ask: (question) => progress.whileReading(() => ask(question)) }),
      onSignal: progress.endingAt(host.onSignal),
      runProgram: progress.endingAt(host.runProgram),
      startAgent: progress.endingAt(host.startAgent),
    });
  } finally {
    progress.end();
  }
}

class CommandProgress implements Progress {
  readonly #line: ProgressLine;
  #isEnded = false;
  #isReading = false;
  /**
   * Whether the last output ended in the middle of a line. Erasing the progress line would then
   * destroy that output.
   */
  #isInLine = false;
  #work: string | undefined;
  #address: string | undefined;
  #answerCount = 0;

  constructor({ terminal, clock }: ProgressOptions) {
    this.#line = new ProgressLine(terminal, clock, () => this.#text());
    this.#update();
  }

  describe(work: string): void {
    this.#work = work;
    this.#isEnded = false;
    this.#update();
  }

  end(): void {
    this.#isEnded = true;
    this.#update();
  }

  print<Text extends string | Uint8Array>(text: Text, write: (text: Text) => void): void {
    this.#line.hide();
    write(text);
    if (text.length > 0) this.#isInLine = text.at(-1) !== '\n' && text.at(-1) !== NEWLINE;
    this.#update();
  }

  async send(request: HttpRequest, http: CliHost['http']): Promise<HttpResponse> {
    this.#address = request.socketPath ?? request.url.host;
    const response = await http(request);
    this.#answerCount += 1;
    return response;
  }

  /** Hides the line while the user may be typing. */
  async whileReading<Input>(read: () => Promise<Input>): Promise<Input> {
    this.#isReading = true;
    this.#update();
    try {
      return await read();
    } finally {
      this.#isReading = false;
      this.#update();
    }
  }

  /** Wraps a function of the host, so that calling it turns the progress line off. */
  endingAt<Given extends readonly unknown[], Result>(
    call: (...given: Given) => Result,
  ): (...given: Given) => Result {
    return (...given) => {
      this.end();
      return call(...given);
    };
  }

  #update(): void {
    if (this.#isEnded || this.#isReading || this.#isInLine) this.#line.hide();
    else this.#line.showSoon();
  }

  #text(): string {
    if (this.#work !== undefined) return this.#work;
    if (this.#address === undefined) return 'Working';
    const done = this.#answerCount > 1 ? ` (${this.#answerCount} requests done)` : '';
    return `Waiting for the agent at ${this.#address}${done}`;
  }
}

import { Buffer } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { systemReason } from '@konsul/runtime/internal';
import { OutputTail } from '../../outgoing/program-output.js';
import { type Probe, programOutput, programStatus } from '../../probes/probe.js';
import { callDocker, type DockerCall, dockerEndpoint } from './docker-client.js';
import { DockerOutput } from './docker-output.js';

/** Maximum length of Docker's answers about a program. */
const ANSWER_BYTES_MAX = 1024 * 1024;

/** The program that a check runs in a container. */
export interface DockerTarget {
  /** Name or id of the container. */
  readonly container: string;
  readonly command: readonly string[];
  readonly outputBytesMax: number;
  /** Environment variables, such as `DOCKER_HOST`. */
  readonly env: Readonly<Record<string, string | undefined>>;
}

/**
 * Runs a program in a container: passing if it exits with 0, warning with 1, critical with anything
 * else. Docker cannot end a program in a container, so a program that takes too long continues to
 * run, and its result is ignored.
 *
 * Source: Docker Engine API, "Exec".
 */
export function createDockerProbe({
  container,
  command,
  outputBytesMax,
  env,
}: DockerTarget): Probe {
  return async (signal) => {
    const ask = async (call: Omit<DockerCall, 'signal'>, aim: string): Promise<IncomingMessage> => {
      const answer = await callDocker(dockerEndpoint(env), { ...call, signal }).catch((error) => {
        throw new Error(`Docker: cannot ${aim}: ${systemReason(error)}`, { cause: error });
      });
      const { statusCode = 0 } = answer;
      if (statusCode >= 200 && statusCode <= 299) return answer;
      throw new Error(`Docker: cannot ${aim}: ${statusCode} ${await refusalOf(answer)}`);
    };
    const created = await ask(
      {
        method: 'POST',
        path: `/containers/${encodeURIComponent(container)}/exec`,
        body: { AttachStdout: true, AttachStderr: true, Cmd: command },
      },
      `run a program in container ${container}`,
    );
    const id = encodeURIComponent(String(await fieldOf(created, 'Id')));
    const running = await ask(
      { method: 'POST', path: `/exec/${id}/start`, body: { Detach: false, Tty: false } },
      `start the program in container ${container}`,
    );
    const tail = new OutputTail(outputBytesMax);
    const output = new DockerOutput((bytes) => tail.add(bytes));
    for await (const chunk of running) output.take(chunk as Uint8Array);
    const ended = await ask({ method: 'GET', path: `/exec/${id}/json` }, 'read the exit code');
    const exitCode = await fieldOf(ended, 'ExitCode');
    return {
      status: programStatus(typeof exitCode === 'number' ? exitCode : null),
      output: programOutput(tail, outputBytesMax),
    };
  };
}

async function textOf(answer: IncomingMessage): Promise<string> {
  const chunks: Uint8Array[] = [];
  let byteCount = 0;
  for await (const chunk of answer) {
    byteCount += (chunk as Uint8Array).length;
    if (byteCount > ANSWER_BYTES_MAX) throw new Error('Docker: the answer is too long');
    chunks.push(chunk as Uint8Array);
  }
  return Buffer.concat(chunks).toString();
}

async function fieldOf(answer: IncomingMessage, name: string): Promise<unknown> {
  const text = await textOf(answer);
  try {
    return (JSON.parse(text) as Record<string, unknown>)[name];
  } catch (cause) {
    throw new Error('Docker: the answer is not JSON', { cause });
  }
}

/** Reads the error message from the body of Docker's error response. */
async function refusalOf(answer: IncomingMessage): Promise<string> {
  const text = await textOf(answer);
  try {
    return String((JSON.parse(text) as { readonly message?: unknown }).message ?? text);
  } catch {
    return text;
  }
}

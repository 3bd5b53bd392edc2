import type { CommandClient } from '../../http-client.js';

/** The kinds of data that `konsul debug` can capture. */
export const CAPTURE_TARGETS = ['agent', 'host', 'members', 'metrics', 'logs'] as const;

export type CaptureTarget = (typeof CAPTURE_TARGETS)[number];

/** A file in the capture, and the call whose answer it contains. */
export interface CapturedAnswer {
  readonly file: string;
  readonly read: (client: CommandClient) => Promise<unknown>;
}

/** The API requests that are sent once. */
export const ANSWERS: Readonly<Partial<Record<CaptureTarget, readonly CapturedAnswer[]>>> = {
  agent: [{ file: 'agent.json', read: (client) => client.call('GET /v1/agent/self') }],
  host: [{ file: 'host.json', read: (client) => client.call('GET /v1/agent/host') }],
  members: [
    {
      file: 'members.json',
      read: (client) => client.call('GET /v1/agent/members', { query: { wan: true } }),
    },
    {
      file: 'members-lan.json',
      read: (client) => client.call('GET /v1/agent/members', { query: { segment: '_all' } }),
    },
    { file: 'raft.json', read: (client) => client.call('GET /v1/operator/raft/configuration') },
  ],
};

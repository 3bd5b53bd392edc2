/** The kinds of data that `konsul debug` can capture. */
export const CAPTURE_TARGETS = ['agent', 'host', 'members', 'metrics', 'logs'] as const;

export type CaptureTarget = (typeof CAPTURE_TARGETS)[number];

/** A file in the capture, and the API path whose answer it contains. */
export interface CapturedAnswer {
  readonly file: string;
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
}

/** The API requests that are sent once. */
export const ANSWERS: Readonly<Partial<Record<CaptureTarget, readonly CapturedAnswer[]>>> = {
  agent: [{ file: 'agent.json', path: 'agent/self' }],
  host: [{ file: 'host.json', path: 'agent/host' }],
  members: [
    { file: 'members.json', path: 'agent/members', query: { wan: '1' } },
    { file: 'members-lan.json', path: 'agent/members', query: { segment: '_all' } },
    { file: 'raft.json', path: 'operator/raft/configuration' },
  ],
};

import { AgentError } from '../errors.js';

/** The system's codes for an address at which nothing listens, or that leads to no machine. */
const NOBODY_THERE = /^E(CONNREFUSED|NOENT|NOTFOUND|AI_AGAIN|HOSTUNREACH|NETUNREACH)$/;

/** The error for a request that could not connect to the agent's address. */
export class NoAgentError extends AgentError {
  /** The host and port, or the path of the socket. */
  readonly address: string;

  constructor(address: string, detail: string, options: ErrorOptions) {
    super('UNREACHABLE', detail, options);
    this.address = address;
  }
}

/** Whether an error of the system means that nothing listens at the address. */
export function isNobodyThere({ code = '', path }: NodeJS.ErrnoException): boolean {
  // Only errors of files have a path, such as that of a missing certificate.
  return path === undefined && NOBODY_THERE.test(code);
}

/** Says in plain words that no agent answers at an address, and what to do. */
export function noAgentAdvice(address: string): string {
  return `
No agent answers at ${address}.
  To start one for trying things out:  konsul agent -dev
  To use one that runs elsewhere:      add -http-addr=HOST:PORT, or set KONSUL_HTTP_ADDR
`;
}

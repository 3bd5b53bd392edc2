const LOOPBACK = /^(?:127(?:\.\d+){3}|::1|localhost\.?)$/i;

/** Whether an address leads each machine to itself. */
export function isLoopback(address: string): boolean {
  return LOOPBACK.test(address);
}

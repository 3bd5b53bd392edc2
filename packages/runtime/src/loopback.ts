const LOOPBACK = /^(localhost|::1|(::ffff:)?127(\.\d+){3})$/i;

/** Whether only this machine can reach a socket that is bound to the host. */
export function isLoopbackHost(host: string): boolean {
  return LOOPBACK.test(host);
}

/**
 * How many connections may wait until the listener accepts them. After a server's restart all
 * clients connect at once. With Node's default of 511, the clients that do not fit would only try
 * again after seconds. Linux limits the number to `net.core.somaxconn`, whose default is also 4096.
 */
export const LISTEN_BACKLOG = 4096;

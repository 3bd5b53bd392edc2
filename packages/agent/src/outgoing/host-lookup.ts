// A file of its own, so that a command that calls an IP address does not load the resolver.
export { lookUpHost } from '@konsul/runtime/internal';

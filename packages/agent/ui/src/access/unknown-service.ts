import { nearestWord } from '@konsul/runtime/core/internal';

/** A warning if an intention names none of the visible services; otherwise undefined. */
export function unknownServiceText(name: string, services: readonly string[]): string | undefined {
  if (name === '' || name === '*' || services.includes(name)) return undefined;
  const nearest = nearestWord(name, services);
  const advice =
    nearest === undefined
      ? 'The intention applies once it is registered.'
      : `Did you mean ${nearest}?`;
  return `No service named ${name} is visible in this datacenter. ${advice}`;
}

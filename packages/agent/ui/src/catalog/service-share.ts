import type * as api from '@konsul/client/api';

/** The start of the titles of verdicts that name a way by which callers find no instance. */
const NO_ADDRESS = 'Callers get no address';

function warningOf({ Title, Detail }: api.Verdict): string {
  return Title.startsWith(NO_ADDRESS) ? `${Title}.` : Detail;
}

/**
 * The working instances of a service, short enough for a table. If its proxies or its resolver are
 * the reason why it is down, the number would mislead.
 */
export function shareOf(
  { Verdict, InstanceCount, InstancesCritical, InstancesUsable, InstancesHidden }: api.UiService,
  write: (usable: string, all: string) => string,
): string {
  const usable = InstancesUsable ?? InstanceCount - InstancesCritical;
  if (usable > 0 && Verdict.Status === 'critical')
    return Verdict.Title.startsWith(NO_ADDRESS) ? 'no address by DNS' : 'no proxy works';
  const share = write(usable.toLocaleString('en'), InstanceCount.toLocaleString('en'));
  return InstancesHidden ? `${share}, ${InstancesHidden.toLocaleString('en')} hidden` : share;
}

/** The health of a service in the list of services. */
export function healthTextOf(service: api.UiService): string {
  const { Verdict } = service;
  const write = (usable: string, all: string): string => `${usable} of ${all} working`;
  if (Verdict.Status !== 'warning' || Verdict.Detail === '') return shareOf(service, write);
  const warning = warningOf(Verdict);
  // The verdict's detail counts the hidden instances already.
  const counted = warning === Verdict.Detail ? { ...service, InstancesHidden: 0 } : service;
  return `${shareOf(counted, write)}. ${warning}`;
}

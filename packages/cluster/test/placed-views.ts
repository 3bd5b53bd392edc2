import { viewOf } from './views.js';

/**
 * As `viewOf`, with the places of `a`, `b`, `c` and so on in a text: `eu1` is zone 1 of the region eu,
 * `eu` and `1` name only one of the two, and `-` none.
 */
export function placedView(text, { home = undefined, servers = {}, reports = {}, ...rest } = {}) {
  const names = text.split(' ');
  const ids = [...'abcdefghi'].slice(0, names.length);
  const reportOf = (id, at) => {
    const [region, zone] = [/[a-z]+/, /\d/].map((part) => part.exec(names[at])?.[0]);
    const place = names[at] === '-' ? undefined : { region, zone, home: home?.split(',') };
    return reports[id] === null
      ? null
      : { place, differs: false, heardVoters: ids, ...reports[id] };
  };
  const expect = rest.voters?.length ?? 3;
  return viewOf({
    servers: Object.fromEntries(ids.map((id) => [id, { expect, ...servers[id] }])),
    reports: Object.fromEntries(ids.map((id, at) => [id, reportOf(id, at)])),
    ...rest,
  });
}

export const silent = (ms) => ({ lastContactMs: ms, lastProgressMs: ms });
export const COPY = { expect: 0 };

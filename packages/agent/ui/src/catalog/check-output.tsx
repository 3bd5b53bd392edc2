import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { momentOf } from '../data/words';

/** The result of a check on a node. */
export interface Report {
  readonly Node: string;
  readonly Name: string;
  readonly Status: string;
  readonly Output: string;
}

/**
 * Says when an output was reported. The catalog has no such time, so it is known only for the output
 * that came with a change of the status.
 *
 * @param history - the latest changes, the newest first.
 */
export function ageText(report: Report, history: readonly api.UiChange[]): string {
  const change = history.find(
    ({ Kind, Node, Subject }) =>
      Kind === 'check' && Node === report.Node && Subject === report.Name,
  );
  const isSame =
    change?.After === report.Status &&
    change.Detail !== '' &&
    report.Output.startsWith(change.Detail);
  const when = isSame ? `at ${momentOf(change.Time)}` : 'at an unknown time';
  return `Reported on ${report.Node} ${when}. A newer output with the same status can arrive minutes late.`;
}

/** The output of a check. That of a failing one comes with its age. */
export function CheckOutput({
  report,
  history,
}: {
  readonly report: Report;
  readonly history: readonly api.UiChange[];
}): JSX.Element | null {
  if (report.Output === '') return null;
  return (
    <>
      <pre>{report.Output}</pre>
      {report.Status !== 'passing' && <p class="small">{ageText(report, history)}</p>}
    </>
  );
}

import { labelPoll } from '@konsul/runtime/internal';
import type { Contact, GroupView, Report } from '../../core/group-view.js';
import { isAlive, type Member } from '../../core/member.js';
import { cutLinksAmong } from '../../core/placement/cut-links.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import type { Host } from '../host.js';
import type { GroupLinks } from '../links.js';

/** The request is the caller's report, or empty. The answer is the callee's. */
const REPORT_METHOD = `${OWN_PREFIX}report`;
/** Answers with the server's group, or with its id while it has none. */
export const SERVER_METHOD: string = `${OWN_PREFIX}server`;
/** The leader answers with the reason why not all voters are present; with nothing if they are. */
export const VOTERS_METHOD: string = `${OWN_PREFIX}voters`;

const NOTHING = new Uint8Array(0);
const ATTEMPT = { timeoutMs: 2_000 };
const LEADER_PAUSE_MS = 400;
const OTHERS_PAUSE_MS = 900;
const VOTERS_PAUSE_MS = 1_900;
/** An election ends sooner, and should not compete with calls from every server to every other. */
const SURVEY_AFTER_MS = 3_000;
/** A report can come before gossip shows its sender. */
const UNLISTED_MS = 10_000;

interface Heard {
  readonly report: Report;
  readonly atMs: number;
  readonly closingAtMs: number | undefined;
}

/**
 * Exchanges reports: with the leader twice a second, and with all servers while this one closes,
 * has no leader, or cannot apply a command. Voters also try the links that their next election needs.
 * A quiet group does only that, and from one end of each link.
 */
export class Reports {
  readonly #links: GroupLinks;
  readonly #host: Host;
  /** By the member's run, as are the others. */
  readonly #heard = new Map<string, Heard>();
  readonly #askedAtMs = new Map<string, number>();
  #ownReport: (() => Report) | undefined;

  constructor({ links, host }: { readonly links: GroupLinks; readonly host: Host }) {
    this.#links = links;
    this.#host = host;
  }

  /** Begins to answer. `ownReport` throws once the server has stopped. */
  open(ownReport: () => Report): void {
    this.#ownReport = ownReport;
    this.#links.handle(REPORT_METHOD, async (_, body) => {
      if (body.length > 0) this.#note(decode(body), this.#host.clock.nowMs());
      return encode(ownReport());
    });
  }

  contactOf({ run }: Member, ageMsMax: number = Number.POSITIVE_INFINITY): Contact | undefined {
    const heard = this.#heard.get(run);
    if (heard === undefined) return undefined;
    const nowMs = this.#host.clock.nowMs();
    const { report, atMs, closingAtMs = nowMs } = heard;
    return { report, ageMs: Math.min(nowMs - atMs, ageMsMax), closingMs: nowMs - closingAtMs };
  }

  /** Begins the exchanges that are due. */
  refresh(view: GroupView): void {
    const { own, servers, log, leaderlessMs } = view;
    const { isClosing, failedAt } = view.contacts.get(own.id)?.report ?? {};
    const asksAll = isClosing === true || failedAt !== undefined || leaderlessMs >= SURVEY_AFTER_MS;
    const asksVoters = (log.leaderId ?? own.id) !== own.id && log.voters.includes(own.id);
    const triesLink = (id: string): boolean =>
      (asksVoters && log.voters.includes(id)) || cutLinksAmong(view, [own.id, id]).length > 0;
    for (const [id, member] of servers) {
      if (id === own.id) continue;
      if (log.isQuiet && (view.contacts.get(id)?.ageMs ?? Infinity) < VOTERS_PAUSE_MS) continue;
      if (id === log.leaderId) this.askEvery(LEADER_PAUSE_MS, member);
      else if (asksAll && isAlive(member)) this.askEvery(OTHERS_PAUSE_MS, member);
      else if (isAlive(member) && triesLink(id)) this.askEvery(VOTERS_PAUSE_MS, member);
    }
  }

  askEvery(pauseMs: number, member: Member): void {
    const askedAtMs = this.#askedAtMs.get(member.run) ?? Number.NEGATIVE_INFINITY;
    if (this.#host.clock.nowMs() - askedAtMs >= pauseMs) void this.ask(member);
  }

  /** @returns undefined if no server answers there. */
  async ask(member: Member): Promise<Report | undefined> {
    const atMs = this.#host.clock.nowMs();
    this.#askedAtMs.set(member.run, atMs);
    try {
      const body = this.#ownReport === undefined ? NOTHING : encode(this.#ownReport());
      labelPoll(body);
      const report = decode(await this.#links.call(member, REPORT_METHOD, body, ATTEMPT));
      this.#note(report, atMs);
      return report;
    } catch {
      return undefined;
    }
  }

  /** Drops what was heard from processes that gossip has forgotten. */
  forgetAllBut(members: readonly Member[]): void {
    const runs = new Set(members.map(({ run }) => run));
    const limitMs = this.#host.clock.nowMs() - UNLISTED_MS;
    for (const [run, { atMs }] of this.#heard)
      if (!runs.has(run) && atMs < limitMs) this.#heard.delete(run);
    for (const run of this.#askedAtMs.keys()) if (!runs.has(run)) this.#askedAtMs.delete(run);
  }

  #note(report: Report, atMs: number): void {
    const before = this.#heard.get(report.run);
    // Calls in the two directions can overtake each other, and closing is for good.
    if (report.isClosing)
      this.#heard.set(report.run, { report, atMs, closingAtMs: before?.closingAtMs ?? atMs });
    else if (before === undefined || (before.atMs <= atMs && before.closingAtMs === undefined))
      this.#heard.set(report.run, { report, atMs, closingAtMs: undefined });
  }
}

function encode(report: Report): Uint8Array {
  return Buffer.from(JSON.stringify(report));
}

function decode(bytes: Uint8Array): Report {
  return JSON.parse(textOfBytes(bytes)) as Report;
}

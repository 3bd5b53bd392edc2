import { label } from './checks.js';

/** A process that has run this long is within reach of all members that are connected to it. */
const KNOWN_AFTER_MS = 5_000;

/** The value of `recover` that a message advises, other than one that accepts a replay. */
export const recoverValueIn = (text) => /recover: '(?!accept-)(.+?)'/.exec(text ?? '')?.[1];

export const acceptValueIn = (text) => /recover: '(accept-.+?)'/.exec(text ?? '')?.[1];

export const advisesEmptying = (text) => /empty (\w+ )?director/i.test(text ?? '');

/** Advice to keep the old directory loses nothing. */
const advisesDeleting = (text) =>
  advisesEmptying(text) && !/aside|keep a copy|save the data/i.test(text);

/** Checks that a person who follows a status, a log line or an error loses no command within reach. */
export class Advice {
  #sim;
  #truth;
  #report;
  #heard = [];
  #readLineCount = 0;

  constructor({ sim, truth, report }) {
    this.#sim = sim;
    this.#truth = truth;
    this.#report = report;
  }

  hear = (process, text) => {
    if (recoverValueIn(text) !== undefined || advisesDeleting(text))
      this.#heard.push({ process, text });
  };

  /** Judges all that was said since the last call. */
  judge(acknowledged) {
    const { log, at } = this.#sim;
    for (const { node, level, ...fields } of log.slice(this.#readLineCount))
      if (level !== 'signals') this.hear(at(node), Object.values(fields).join(' '));
    this.#readLineCount = log.length;
    const running = this.#sim.running().filter(({ cluster }) => cluster !== undefined);
    const heard = this.#heard.splice(0).filter(({ process }) => running.includes(process));
    const deleting = heard.filter(({ text }) => advisesDeleting(text));
    const kept = running.filter((one) => !deleting.some(({ process }) => process === one));
    for (const { process, text } of deleting) {
      const lost = this.#lostItem(acknowledged, [process], kept);
      if (lost === undefined) continue;
      const detail = `${lost} would be lost, but ${label(process)} says: ${text}`;
      this.#report('all holders of a command are told to empty their directories', detail);
    }
    for (const { process, text } of heard)
      if (recoverValueIn(text) !== undefined) this.#judgeRecover(acknowledged, process, text);
  }

  #judgeRecover(acknowledged, process, text) {
    const truth = this.#truth;
    if (!truth.isConnected) return;
    const isKnown = (one) =>
      !one.isClosing && !one.isOutsider && truth.nowMs - one.startMs > KNOWN_AFTER_MS;
    const reached = truth.awake().filter(isKnown);
    const said = `${label(process)} says: ${text}`;
    const lost = this.#lostItem(acknowledged, reached, [process]);
    if (lost !== undefined)
      this.#report('recover is advised on a log that lacks a command in reach', `${lost}; ${said}`);
    if (truth.isMajority(reached.filter((one) => truth.ownFaultOf(one) === undefined)))
      this.#report('recover is advised while a majority of the voters runs', said);
  }

  /** An acknowledged command that one of `holders` has, and none of `kept`. */
  #lostItem(acknowledged, holders, kept) {
    const itemsOf = (processes) => processes.flatMap((one) => [...this.#truth.itemsOf(one)]);
    const safe = new Set(itemsOf(kept));
    return itemsOf(holders).find((item) => acknowledged.has(item) && !safe.has(item));
  }
}

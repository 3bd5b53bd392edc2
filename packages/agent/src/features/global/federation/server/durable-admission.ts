import type { Clock } from '@konsul/runtime';
import { RequestError } from '../../../../request/request-error.js';
import type { GlobalWriteResult } from '../messages.js';
import { type Release, WriteWindow } from './write-window.js';

/** Requests up to this size have a window of their own, so they never wait behind large values. */
const SMALL_BYTES_MAX = 4096;
/** How long a request waits for its turn. */
const TURN_MS_MAX = 10_000;
/** How long a write still counts after its caller was told that a majority lacks it. */
const LACKED_MS_MAX = 60_000;

/** A request about global data, as far as its admission depends on it. */
export interface AdmittedRequest {
  readonly bytes: number;
  /** Whether it must not wait: it can revoke access, or repeats a request that is stored already. */
  isExempt(): boolean;
}

export interface DurableAdmissionOptions {
  readonly clock: Clock;
  /** Whether a majority holds the primary's present data within the time. Never rejects. */
  readonly whenHeld: (timeoutMs: number) => Promise<boolean>;
}

/** Lets in only as many durable writes as the primary can bring to a majority while their callers wait. */
export class DurableAdmission {
  readonly #whenHeld: DurableAdmissionOptions['whenHeld'];
  readonly #small: WriteWindow;
  readonly #large: WriteWindow;

  constructor({ clock, whenHeld }: DurableAdmissionOptions) {
    this.#whenHeld = whenHeld;
    this.#small = new WriteWindow(clock);
    this.#large = new WriteWindow(clock);
  }

  /** @throws RequestError `RATE_LIMITED` if the request's turn does not come. `write` has then not run. */
  async run(
    request: AdmittedRequest,
    write: () => Promise<GlobalWriteResult>,
  ): Promise<GlobalWriteResult> {
    const window = request.bytes <= SMALL_BYTES_MAX ? this.#small : this.#large;
    const entered = window.tryEnter(request.bytes);
    if (entered === undefined && request.isExempt()) return await write();
    const release: Release | undefined =
      entered ?? (await window.enter(request.bytes, TURN_MS_MAX));
    if (release === undefined) {
      const text =
        'the write was not stored, because a majority of the datacenters still lacks earlier ones; try again later';
      throw new RequestError('RATE_LIMITED', text);
    }
    let result: GlobalWriteResult | undefined;
    try {
      result = await write();
      return result;
    } finally {
      if (result?.notDurableBecause === undefined) release(result?.isDurable === true);
      // A write that took so long says nothing about the bytes of one second.
      else void this.#whenHeld(LACKED_MS_MAX).then(() => release(false));
    }
  }
}

import type { TlsCredentials } from '@konsul/rpc';
import type { Cancel } from '@konsul/runtime';
import { type Chain, chainFault, chainOf, expiryNotice } from './certificate-chain.js';
import type { Host } from './host.js';

/** The time of day can jump, so no timer is set for the expiry itself. */
const CHECK_MS = 60_000;
const REPEAT_MS = 86_400_000;

/**
 * Warns while this member's certificate is unusable or expires soon. Open connections outlive a
 * certificate, so the fault would otherwise show only at the next restart of a member.
 */
export class CertificateWatch {
  readonly #host: Pick<Host, 'clock' | 'logger'>;
  readonly #stopReloading: Cancel;
  #chain: Chain;
  #cancelTimer: Cancel | undefined;
  #logged: { readonly warning: string; readonly atMs: number } | undefined;

  constructor(tls: TlsCredentials, host: Pick<Host, 'clock' | 'logger'>) {
    this.#host = host;
    this.#chain = chainIn(tls);
    this.#stopReloading = tls.onReload(() => {
      this.#chain = chainIn(tls);
      this.#check();
    });
    this.#check();
  }

  fault(): string | undefined {
    return chainFault(this.#chain, this.#host.clock.wallMs());
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#stopReloading();
  }

  #check(): void {
    const { clock, logger } = this.#host;
    const nowMs = clock.nowMs();
    this.#cancelTimer?.();
    this.#cancelTimer = clock.schedule(nowMs + CHECK_MS, () => this.#check());
    const warning = this.fault() ?? expiryNotice(this.#chain, clock.wallMs());
    if (warning === undefined) {
      if (this.#logged !== undefined) logger.info("this member's certificate is valid");
      this.#logged = undefined;
    } else if (warning !== this.#logged?.warning || nowMs - this.#logged.atMs >= REPEAT_MS) {
      this.#logged = { warning, atMs: nowMs };
      logger.warn(warning);
    }
  }
}

export function chainIn(tls: TlsCredentials): Chain {
  const { cert = '', ca = '' } = tls.acceptOptions();
  return chainOf(String(cert), String(ca));
}

import type { Logger } from '@konsul/runtime';
import type { Keyring } from '@konsul/swim';
import type { KeyringSavedInput } from '../core/input.js';
import type { SerfOptions } from '../serf.js';

export interface KeyringSaverParts {
  readonly keyring: Keyring | undefined;
  readonly onKeyringChange: SerfOptions['onKeyringChange'];
  readonly logger: Logger;
  readonly input: (input: KeyringSavedInput) => void;
}

/** Saves one keyring change at a time, so that an older keyring never overwrites a newer one. */
export class KeyringSaver {
  readonly #parts: KeyringSaverParts;
  #saving: Promise<void> = Promise.resolve();

  constructor(parts: KeyringSaverParts) {
    this.#parts = parts;
  }

  /** Resolves when all changes so far are saved, or have failed. */
  settled(): Promise<void> {
    return this.#saving;
  }

  save(changeId: number): void {
    const { keyring, onKeyringChange, logger, input } = this.#parts;
    // Without either of them, the member refuses all changes.
    if (keyring === undefined || onKeyringChange === undefined) return;
    const saving = this.#saving.then(() => onKeyringChange(keyring));
    this.#saving = saving.then(
      () => input({ type: 'keyring-saved', changeId }),
      (error: unknown) => {
        logger.error('keyring was changed, but not saved', { error });
        const failure = error instanceof Error ? error.message : String(error);
        input({ type: 'keyring-saved', changeId, failure });
      },
    );
  }
}
